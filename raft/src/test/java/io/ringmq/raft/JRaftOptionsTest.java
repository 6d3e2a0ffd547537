package io.ringmq.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.alipay.sofa.jraft.util.ByteBufferCollector;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class JRaftOptionsTest {
    @BeforeAll
    static void applyProcessWideOptions() throws ClassNotFoundException {
        Class.forName(RaftHost.class.getName());
    }

    /** JRaft reads these properties when it creates its process-wide pools. */
    @Test
    void noPoolRejectsAHeartbeatWhileOthersWait() {
        for (String pool : List.of("rpc.closure", "closure", "internal.closure")) {
            assertEquals(Integer.MAX_VALUE, Integer.getInteger("jraft." + pool + ".threadpool.size.max"));
        }
    }

    /** The replicator makes these calls for each request to a follower. */
    @Test
    void theBufferOfALargeRequestIsNotKeptForLaterRequests() {
        ByteBufferCollector.allocateByRecyclers(1 << 20).recycle();

        assertEquals(100, ByteBufferCollector.allocateByRecyclers(100).capacity());
    }
}
