package io.ringmq.console.api;

import io.ringmq.console.cluster.ApiException;
import io.ringmq.console.cluster.RequestScopedClient;
import io.ringmq.remoting.body.QuotaBody;
import io.ringmq.remoting.cluster.QuotaRules;
import io.ringmq.remoting.cluster.QuotaRules.Kind;
import io.ringmq.remoting.cluster.QuotaRules.Rate;
import io.ringmq.remoting.cluster.Reply;
import io.ringmq.server.value.Limits;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The endpoints for quotas, which each ring stores and enforces separately. */
final class QuotaEndpoints {
    private static final int MAX_OFFSET = 50_000;

    /** The field of a refusal that is about the rates together. */
    private static final String LIMITS = "limits";

    private QuotaEndpoints() {}

    /** A quota in one ring, with its use at the leader. */
    record RingQuota(String ring, QuotaBody quota) {
        /** Returns the quota without its use. */
        List<String> limits() {
            return Stream.concat(
                            Stream.of(ring, quota.kind(), quota.name()),
                            Stream.of(quota.messagesIn(), quota.bytesIn(), quota.messagesOut(), quota.bytesOut())
                                    .map(rate -> String.valueOf(rate.limit())))
                    .toList();
        }
    }

    static ResultPage<RingQuota> list(RequestScopedClient client, Parameters params) {
        String search = params.text("search", "").toLowerCase(Locale.ROOT);
        int offset = params.integer("offset", 0, MAX_OFFSET, 0);
        List<RingQuota> all =
                client
                        .queryLeaders(client.ringNames(), ring -> QuotaRules.list(), QuotaBody::decodeList)
                        .entrySet()
                        .stream()
                        .flatMap(ring -> ring.getValue().stream().map(quota -> new RingQuota(ring.getKey(), quota)))
                        .filter(item ->
                                item.quota.name().toLowerCase(Locale.ROOT).contains(search))
                        .filter(item -> item.quota.kind().equals(params.text("kind", item.quota.kind()))
                                && item.quota.name().equals(params.text("name", item.quota.name())))
                        .sorted(Comparator.comparing((RingQuota item) -> Kind.of(item.quota.kind()))
                                .thenComparing(item -> item.quota.name()))
                        .toList();
        return ResultPage.of(
                all.stream().skip(offset).limit(params.limit()).toList(), offset, all.size(), client.isComplete());
    }

    static ClusterChange set(RequestScopedClient client, Parameters params) {
        Map<Rate, Long> limits = new EnumMap<>(Rate.class);
        for (Rate rate : Rate.values()) {
            if (params.has(rate.field())) {
                limits.put(rate, params.converted(rate.field(), text -> Limits.quota(text, rate.isBytes())));
            }
        }
        return apply(client, params, change(deletion(params), limits));
    }

    /** Checks the limits apart from the name, so that a refusal does not blame that. */
    private static QuotaRules.Change change(QuotaRules.Change owner, Map<Rate, Long> limits) {
        try {
            return new QuotaRules.Change(owner.kind(), owner.name(), limits);
        } catch (IllegalArgumentException e) {
            String rates = Stream.of(Rate.values()).map(Rate::field).collect(Collectors.joining(", "));
            throw ApiException.badParameter(rates, String.valueOf(e.getMessage()))
                    .about(LIMITS);
        }
    }

    static ClusterChange delete(RequestScopedClient client, Parameters params) {
        return apply(client, params, deletion(params));
    }

    private static QuotaRules.Change deletion(Parameters params) {
        Kind kind = params.converted("kind", Kind::of);
        return params.converted("name", name -> QuotaRules.Change.deletion(kind, name));
    }

    /** Applies a change in the rings that have the quota's owner. */
    private static ClusterChange apply(RequestScopedClient client, Parameters params, QuotaRules.Change change) {
        Map<String, Reply> replies = ClusterChange.sendToTargets(client, params, change.toRequest());
        replies.values().removeIf(Reply::isNotFound);
        return ClusterChange.requireAnySuccess(
                client.requireFound(replies, change.kind().label(), change.name()));
    }
}
