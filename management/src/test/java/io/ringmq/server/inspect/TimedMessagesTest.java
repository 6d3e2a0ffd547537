package io.ringmq.server.inspect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.remoting.cluster.ClusterClient;
import io.ringmq.remoting.cluster.ClusterException;
import io.ringmq.remoting.cluster.Rings;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.server.inspect.Queries.WaitingSearch;
import io.ringmq.server.inspect.QueryResults.Matches;
import io.ringmq.server.inspect.QueryResults.Waiting;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The rings here respond as those of release 0.4.0, which continue a search only at a time. */
class TimedMessagesTest {
    private final Map<String, long[]> dueTimes = new TreeMap<>();

    @Test
    void theRingsAreMergedWithoutRepeatingAMessage() {
        dueTimes.put("a", LongStream.range(0, 600).map(n -> 10 + n / 7 * 2).toArray());
        dueTimes.put("b", LongStream.range(0, 300).map(n -> 11 + n).toArray());
        TimedMessages timed = timed(ring("a"), ring("b"), ring("without-the-topic"));

        List<Waiting> all = timed.list().toList();

        assertEquals(900, all.size());
        assertEquals(900, all.stream().distinct().count());
        assertEquals(
                all.stream().map(Waiting::dueAt).sorted().toList(),
                all.stream().map(Waiting::dueAt).toList());
        assertEquals(new TimedMessages.Count(900, true), timed.count(Long.MAX_VALUE));
        assertEquals(new TimedMessages.Count(396, false), timed.count(1));
    }

    @Test
    void aSearchThatCannotBeCompleteFails() {
        dueTimes.put("a", LongStream.generate(() -> 10).limit(201).toArray());
        dueTimes.put("b", new long[] {10});

        assertFails(timed(ring("a")), "upgrade its nodes");
        assertFails(timed(ring("b"), new Rings.Ring("c", null, List.of())), "no leader");
        assertFails(timed(ring("without-the-topic")), "no ring has 't'");
    }

    private static void assertFails(TimedMessages timed, String cause) {
        String message = String.valueOf(assertThrows(ClusterException.class, () -> timed.count(Long.MAX_VALUE))
                .getMessage());
        assertTrue(message.contains(cause), message);
    }

    private static Rings.Ring ring(String name) {
        return new Rings.Ring(name, name, List.of(name));
    }

    private TimedMessages timed(Rings.Ring... rings) {
        ClusterClient client = new ClusterClient(
                List.of(), (ring, request, _) -> CompletableFuture.completedFuture(respond(ring, request)), 1);
        return new TimedMessages(new Rings(client, List.of(rings)), "t", "");
    }

    private Command respond(String ring, Command request) {
        long[] due = dueTimes.get(ring);
        if (due == null) {
            return request.reply(ResponseCode.TOPIC_NOT_EXIST, "no such topic");
        }
        WaitingSearch search = RecordJson.query(request, WaitingSearch.class);
        List<Waiting> rest = LongStream.range(0, due.length)
                .mapToObj(n -> new Waiting(ring, n, "t", "id", 0, 1, due[(int) n], null, null, true))
                .filter(item -> item.dueAt() >= search.fromMs())
                .toList();
        return RecordJson.reply(
                request,
                rest.size() > search.limit()
                        ? new Matches(
                                rest.subList(0, search.limit()),
                                rest.get(search.limit()).dueAt())
                        : new Matches(rest, null));
    }
}
