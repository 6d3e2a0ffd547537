package io.ringmq.client.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ringmq.client.fake.FakeNameserver;
import io.ringmq.client.fake.FakeNode;
import io.ringmq.remoting.body.MessageQueue;
import io.ringmq.remoting.header.EpochFields;
import io.ringmq.remoting.header.LeaderFields;
import io.ringmq.remoting.header.PullHeaders.PullMessageResponseHeader;
import io.ringmq.remoting.header.ZoneFields;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.HandlerTable;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ZonePullsTest {
    private static final CallLimits LIMITS = new CallLimits(20_000, 20_000, LeaderCalls.UNAVAILABLE);

    private final FakeNameserver nameserver = new FakeNameserver();
    private final FakeNode leader = new FakeNode();
    private final FakeNode follower = new FakeNode();
    private final AtomicLong nowMs = new AtomicLong();
    private final ClientNetwork network =
            new ClientNetwork("test", List.of(nameserver.address()), HandlerTable.EMPTY, nowMs::get, () -> 1);
    private final ZonePulls pulls = new ZonePulls(network.calls(), "b");

    @BeforeEach
    void route() {
        nameserver.route("T", "r0", 1, leader.address(), follower.address());
        responses(leader, ResponseCode.PULL_NOT_FOUND, 1, true);
        responses(follower, ResponseCode.PULL_NOT_FOUND, 1, true);
    }

    @AfterEach
    void stop() {
        network.close();
        leader.close();
        follower.close();
        nameserver.close();
    }

    private void responses(FakeNode node, int code, long suggested, boolean byZone) {
        String name = node.equals(leader) ? "L" : "F";
        node.on(RequestCode.PULL_MESSAGE, (request, responder) -> {
            Command response = request.reply(code, name).withHeader(new PullMessageResponseHeader(suggested, 0, 0, 0));
            responder.reply(byZone ? ZoneFields.suggestedByZone(response) : response);
        });
    }

    /** Sends the given number of pulls, and returns the nodes that served them. */
    private String pull(int count) {
        StringBuilder names = new StringBuilder();
        for (int i = 0; i < count; i++) {
            Command request = Command.request(RequestCode.PULL_MESSAGE, Map.of());
            names.append(pulls.pull(LIMITS, new MessageQueue("T", "r0", 0), request)
                    .join()
                    .remark());
        }
        return names.toString();
    }

    @Test
    void followsTheSuggestionForItsZone() {
        assertEquals("LFF", pull(3));
        assertEquals(
                "b",
                ZoneFields.clientZone(
                        follower.requests(RequestCode.PULL_MESSAGE).get(0)));
        responses(follower, ResponseCode.PULL_NOT_FOUND, 0, true);
        assertEquals("FL", pull(2));
    }

    @Test
    void namesTheEpochThatItHasSeen() {
        AtomicLong epoch = new AtomicLong(7);
        leader.on(
                RequestCode.PULL_MESSAGE,
                (request, responder) -> responder.reply(
                        EpochFields.withSeenEpoch(request.reply(ResponseCode.PULL_NOT_FOUND, "L"), epoch.get())));
        MessageQueue queue = new MessageQueue("T", "r0", 0);
        Command offset =
                Command.request(RequestCode.QUERY_CONSUMER_OFFSET, Map.of()).reply(ResponseCode.SUCCESS, null);
        pulls.offsetQueried(queue, EpochFields.withEpoch(offset, 5));
        pull(1);
        // A late response changes nothing, but a ring that has started over does.
        pulls.offsetQueried(queue, EpochFields.withEpoch(offset, 5));
        epoch.set(2);
        pull(2);

        assertEquals(
                List.of(5L, 7L, 2L),
                leader.requests(RequestCode.PULL_MESSAGE).stream()
                        .map(EpochFields::seenEpoch)
                        .toList());
    }

    @Test
    void staysWithTheLeaderAfterOtherSuggestionsAndUnknownIds() {
        responses(leader, ResponseCode.PULL_NOT_FOUND, 1, false);
        assertEquals("LL", pull(2));
        responses(leader, ResponseCode.PULL_NOT_FOUND, 4711, true);
        assertEquals("LL", pull(2));
    }

    /** A route lists the former leader only under id 0, so it lacks the id that the node has as a follower. */
    @Test
    void findsTheFormerLeaderInAnOldRoute() {
        nameserver.route("T", "r0", 1, follower.address(), leader.address());
        network.calls().routes().learnLeader("r0", leader.address());
        responses(leader, ResponseCode.PULL_NOT_FOUND, 4711, true);
        responses(follower, ResponseCode.PULL_NOT_FOUND, 4711, true);
        assertEquals("LFF", pull(3));
    }

    /** A follower serves pulls, so no refusal corrects a client that mistakes it for the leader. */
    @Test
    void stopsMistakingAFollowerForTheLeader() {
        network.calls().routes().learnLeader("r0", follower.address());
        responses(leader, ResponseCode.PULL_NOT_FOUND, 0, true);
        follower.on(
                RequestCode.PULL_MESSAGE,
                (request, responder) ->
                        responder.reply(ZoneFields.suggestedByZone(request.reply(ResponseCode.PULL_NOT_FOUND, "F")
                                .withHeader(new PullMessageResponseHeader(0, 0, 0, 0))
                                .withField(LeaderFields.ADDRESS, leader.address()))));
        assertEquals("FLL", pull(3));
        assertNull(network.calls().routes().learnedLeader("r0"));
    }

    @Test
    void triesAFailingSuggestedLeaderOnlyOnce() {
        responses(leader, ResponseCode.PULL_NOT_FOUND, 4711, true);
        assertEquals("L", pull(1));
        responses(leader, ResponseCode.SYSTEM_BUSY, 0, false);
        assertEquals("F", pull(1));
        assertEquals(2, leader.requests(RequestCode.PULL_MESSAGE).size());
    }

    @Test
    void avoidsAReplicaThatHasFailed() {
        responses(follower, ResponseCode.SYSTEM_BUSY, 1, true);
        assertEquals("LLL", pull(3));
        assertEquals(1, follower.requests(RequestCode.PULL_MESSAGE).size());
        responses(follower, ResponseCode.PULL_NOT_FOUND, 1, true);
        nowMs.addAndGet(ZonePulls.AVOIDED_MS);
        assertEquals("F", pull(1));
        follower.close();
        assertEquals("LL", pull(2));
    }

    @Test
    void retriesARefusedPullAtTheLeader() {
        responses(follower, ResponseCode.TOPIC_NOT_EXIST, 1, false);
        assertEquals("LL", pull(2));
    }

    @Test
    void rejectsAnInvalidZoneName() {
        for (String zone : List.of("", " a", "a\n", "z".repeat(256))) {
            assertThrows(IllegalArgumentException.class, () -> new ClientBootstrap().zone(zone));
        }
    }
}
