package io.ringmq.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class GroupExecutorTest {
    private static final String LOOP = "the event loop";

    @Test
    void wakeUpsRunOnTheEventLoop() throws Exception {
        assertEquals(LOOP, ranOn("JRaft-NodeImpl-Disruptor-0", loop()));
    }

    @Test
    void otherTasksRunInThePool() throws Exception {
        assertTrue(ranOn("JRaft-FSMCaller-Disruptor-0", loop()).startsWith("raft-group"));
    }

    @Test
    void aWakeUpIsNotLostWhenTheEventLoopsAreClosed() throws Exception {
        Executor closed = task -> {
            throw new RejectedExecutionException("closed");
        };
        assertTrue(ranOn("JRaft-NodeImpl-Disruptor-0", closed).startsWith("raft-group"));
    }

    private static Executor loop() {
        return task -> new Thread(task, LOOP).start();
    }

    /** Returns the name of the thread that runs a task submitted by a thread with the given name. */
    private static String ranOn(String caller, Executor eventLoops)
            throws InterruptedException, ExecutionException, TimeoutException {
        GroupExecutor pool = new GroupExecutor("group", eventLoops);
        CompletableFuture<String> ranOn = new CompletableFuture<>();
        Runnable task = () -> ranOn.complete(Thread.currentThread().getName());
        try {
            new Thread(() -> pool.execute(task), caller).start();
            return ranOn.get(90, TimeUnit.SECONDS);
        } finally {
            pool.shutdown();
        }
    }
}
