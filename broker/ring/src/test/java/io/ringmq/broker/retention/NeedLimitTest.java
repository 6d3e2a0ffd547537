package io.ringmq.broker.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.remoting.body.Holder.Kind;
import io.ringmq.remoting.body.LossBody;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests that merged needs keep the same messages, with bounded work. */
class NeedLimitTest {
    private static final long FIRST = 10;
    private static final long END = 100_000;

    private long lookups;

    @Test
    void needsWithinTheLimitStayAsTheyAre() {
        List<Need> needs = groupsWithOneOffset(1_000);

        assertSame(needs, limited(needs, 1_000));
    }

    @Test
    void theWorkDoesNotGrowWithGroupsTimesQueues() {
        int queues = 65_536;
        List<Need> needs = groupsWithOneOffset(20_000);
        IntToLongFunction young = counted(_ -> END);
        IntStream.range(0, 20_000).forEach(i -> needs.add(new Need("screen" + i, Kind.BROADCASTING, young)));

        List<Need> limited = limited(needs, queues);

        assertEquals(FIRST, starts(limited, Kind.STOPPED, queues).getLast());
        assertEquals(END, starts(limited, Kind.BROADCASTING, queues).getLast());
        assertTrue(lookups < 2L * NeedLimit.MAX_PAIRS, lookups + " lookups");
    }

    @Test
    void eachKindKeepsItsMessagesAndTheGroupFurthestBehindItsName() {
        int queues = 2_000;
        Random random = new Random(1);
        List<Need> needs = new ArrayList<>();
        for (int i = 0; i < 600; i++) {
            long[] offsets = random.longs(queues, FIRST + 1, END).toArray();
            needs.add(new Need("g" + i, i % 3 == 0 ? Kind.EXPIRED : Kind.STOPPED, queueId -> offsets[queueId]));
        }
        needs.add(new Need("slowest", Kind.CONNECTED, queueId -> queueId == 7 ? FIRST : END));

        List<Need> limited = limited(needs, queues);

        assertEquals("slowest", limited.getFirst().group());
        assertEquals(LossBody.OTHERS, limited.getLast().group());
        for (Kind kind : List.of(Kind.CONNECTED, Kind.STOPPED, Kind.EXPIRED)) {
            assertEquals(starts(needs, kind, queues), starts(limited, kind, queues));
        }
    }

    private static List<Long> starts(List<Need> needs, Kind kind, int queues) {
        List<Need> ofKind = needs.stream().filter(need -> need.kind() == kind).toList();
        return Arrays.stream(ids(queues))
                .mapToObj(queueId -> ofKind.stream()
                        .mapToLong(need -> need.from().applyAsLong(queueId))
                        .min()
                        .orElseThrow())
                .toList();
    }

    private List<Need> groupsWithOneOffset(int count) {
        List<Need> needs = new ArrayList<>();
        IntStream.range(0, count)
                .forEach(i ->
                        needs.add(new Need("g" + i, Kind.STOPPED, counted(queueId -> queueId == 0 ? END : FIRST))));
        return needs;
    }

    private IntToLongFunction counted(IntToLongFunction from) {
        return queueId -> {
            lookups++;
            return from.applyAsLong(queueId);
        };
    }

    private static List<Need> limited(List<Need> needs, int queues) {
        return NeedLimit.apply(needs, ids(queues), _ -> FIRST, _ -> END);
    }

    private static int[] ids(int queues) {
        return IntStream.range(0, queues).toArray();
    }
}
