package io.ringmq.client.admin;

import io.ringmq.remoting.body.QuotaBody;
import io.ringmq.remoting.cluster.QuotaRules;
import io.ringmq.remoting.protocol.Command;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The operations on quotas, which limit the messages and bytes per second of a user, a topic or a group. Each ring
 * enforces its quotas by itself. Calls behave as {@link Admin} describes. This class is thread-safe.
 */
public final class Quotas {
    private final RingExecutor cluster;

    Quotas(RingExecutor cluster) {
        this.cluster = cluster;
    }

    /** Returns the quotas of all rings, sorted by kind, name and ring. */
    public List<Quota> list() {
        return cluster.each(Quotas::list).all().values().stream()
                .flatMap(List::stream)
                .sorted(Comparator.comparing((Quota quota) -> quota.owner().kind())
                        .thenComparing(quota -> quota.owner().name()))
                .toList();
    }

    private static List<Quota> list(RingAdminClient ring) {
        return QuotaBody.decodeList(RingAdminClient.successful(ring.query(QuotaRules.list()))
                        .body())
                .stream()
                .map(body -> new Quota(
                        new QuotaOwner(
                                QuotaOwner.Kind.valueOf(
                                        QuotaRules.Kind.of(body.kind()).name()),
                                body.name()),
                        ring.name(),
                        usage(body.messagesIn()),
                        usage(body.bytesIn()),
                        usage(body.messagesOut()),
                        usage(body.bytesOut()),
                        body.delayed(),
                        body.refused()))
                .toList();
    }

    private static Quota.Usage usage(QuotaBody.Usage usage) {
        Long limit = usage.limit();
        return new Quota.Usage(limit == null ? OptionalLong.empty() : OptionalLong.of(limit), usage.used());
    }

    /**
     * Creates or changes a quota in every ring that has its owner. The change applies immediately.
     *
     * @return the sorted names of those rings
     * @throws AdminException with {@link AdminException.Reason#NOT_FOUND} if no ring has the owner
     * @throws IllegalArgumentException if no limit is given, or if a group is given a limit for sends
     */
    public List<String> set(QuotaOwner owner, QuotaLimits limits) {
        Command request = new QuotaRules.Change(kindOf(owner), owner.name(), limits.byRate()).toRequest();
        RingResults<Boolean> results = cluster.each(ring -> changeIfFound(ring, request));
        List<String> rings = results.changed().entrySet().stream()
                .filter(Map.Entry::getValue)
                .map(ring -> ring.getKey().name())
                .toList();
        if (rings.isEmpty()) {
            throw results.notFound(kindOf(owner).label(), owner.name());
        }
        return rings;
    }

    /**
     * Deletes a quota. Deleting its owner does so too.
     *
     * @return false if no ring had the quota
     */
    public boolean delete(QuotaOwner owner) {
        Command request =
                QuotaRules.Change.deletion(kindOf(owner), owner.name()).toRequest();
        return RingResults.deleted(cluster.each(ring -> {
            boolean exists = list(ring).stream().anyMatch(quota -> quota.owner().equals(owner));
            // The list may come from a replica that is behind, so the deletion does not depend on it.
            var unused = changeIfFound(ring, request);
            return exists;
        }));
    }

    private static boolean changeIfFound(RingAdminClient ring, Command request) {
        try {
            ring.change(request);
            return true;
        } catch (AdminException e) {
            if (e.reason() != AdminException.Reason.NOT_FOUND) {
                throw e;
            }
            return false;
        }
    }

    private static QuotaRules.Kind kindOf(QuotaOwner owner) {
        return QuotaRules.Kind.valueOf(owner.kind().name());
    }
}
