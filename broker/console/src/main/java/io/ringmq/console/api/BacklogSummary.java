package io.ringmq.console.api;

import io.ringmq.console.api.ClusterChange.RingResult;
import io.ringmq.console.cluster.RequestScopedClient;
import io.ringmq.remoting.body.BacklogBody;
import io.ringmq.remoting.cluster.BacklogRisk;
import io.ringmq.remoting.cluster.BacklogRules;
import io.ringmq.remoting.cluster.BacklogRules.Total;
import io.ringmq.remoting.cluster.Reply;
import io.ringmq.remoting.header.OffsetHeaders.ListBacklogsHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.server.inspect.Queries;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * The unconsumed messages that a deletion or change drops, by the {@link BacklogRules}.
 *
 * @param items the largest backlogs
 * @param total the number of backlogs
 * @param unknownRings the rings that did not list all their backlogs, for whatever reason
 * @param byAge whether the change may shorten a retention, and so also deletes older messages that nobody needs
 */
record BacklogSummary(List<Item> items, int total, List<String> unknownRings, boolean byAge) {
    /** The most bytes that one request reads from the rings. A ring with more counts as unknown. */
    private static final long MAX_BYTES = 4 << 20;

    record Item(String topic, String group, String state, long messages) {}

    /** A {@link ClusterChange} with the backlogs that the rings had just before it. */
    record Change(boolean done, List<RingResult> rings, BacklogSummary lost) implements AuditedResult {
        @Override
        public boolean hadEffect() {
            return true;
        }

        @Override
        public String outcome() {
            return new ClusterChange(done, rings).outcome();
        }
    }

    Change droppedBy(ClusterChange change) {
        return new Change(change.done(), change.rings(), this);
    }

    static BacklogSummary ofTopic(RequestScopedClient client, Collection<String> rings, String topic) {
        return read(client, rings, ring -> List.of(BacklogRules.ofTopic(topic)));
    }

    static BacklogSummary ofRings(RequestScopedClient client, Collection<String> rings) {
        return read(client, rings, ring -> List.of(BacklogRules.ALL));
    }

    static BacklogSummary read(
            RequestScopedClient client, Collection<String> rings, Function<String, List<ListBacklogsHeader>> queries) {
        return read(client, rings, queries, BacklogRisk.ALL);
    }

    /** Returns only the backlogs that a risk covers. */
    static BacklogSummary read(
            RequestScopedClient client,
            Collection<String> rings,
            Function<String, List<ListBacklogsHeader>> queries,
            BacklogRisk risk) {
        List<List<BacklogBody>> rows = new ArrayList<>();
        List<String> unknown = new ArrayList<>();
        AtomicLong bytes = new AtomicLong();
        for (String ring : rings) {
            UnaryOperator<Command> leader = request -> {
                Reply reply = client.sendToLeader(ring, request).join();
                if (reply.code() == ResponseCode.SERVICE_NOT_AVAILABLE) {
                    client.markMissing(ring, reply.remark());
                }
                int code =
                        bytes.addAndGet(reply.body().remaining()) > MAX_BYTES ? ResponseCode.SYSTEM_BUSY : reply.code();
                return request.reply(code, null).withFields(reply.fields()).withBody(reply.body());
            };
            BacklogRules.Listing listed = BacklogRules.read(queries.apply(ring), leader);
            rows.add(listed.rows());
            if (!listed.isComplete()) {
                unknown.add(ring);
            }
        }
        List<Total> totals = BacklogRules.totals(rows).stream()
                .filter(total -> risk.covers(total.topic(), total.state().label()))
                .toList();
        List<Item> largest = totals.stream()
                .sorted(Comparator.comparingLong(Total::messages).reversed())
                .limit(Queries.MAX_ITEMS)
                .map(total ->
                        new Item(total.topic(), total.group(), total.state().label(), total.messages()))
                .toList();
        boolean byAge = rings.stream()
                .flatMap(ring -> queries.apply(ring).stream())
                .anyMatch(query -> query.keptMs() != null || query.byDefault());
        return new BacklogSummary(largest, totals.size(), unknown, byAge);
    }
}
