package io.ringmq.chaos.workload;

import io.ringmq.client.consumer.StartPosition;
import io.ringmq.client.reader.Reader;
import io.ringmq.client.route.ClientException;
import io.ringmq.client.table.Tables;
import io.ringmq.examples.ExactCounter;
import io.ringmq.remoting.body.MessageQueue;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/** Runs the {@link ExactCounter} of the examples until it is killed, or its parent ends. */
public final class CounterProcess {
    static final String KEY = "messages";

    private static final Duration WAIT = Duration.ofMillis(50);

    private CounterProcess() {}

    /** The arguments are nameservers, table, topic, ring and number of queues. */
    public static void main(String[] args) {
        ProcessHandle parent = ProcessHandle.current().parent().orElseThrow();
        List<MessageQueue> queues = IntStream.range(0, Integer.parseInt(args[4]))
                .mapToObj(queue -> new MessageQueue(args[2], args[3], queue))
                .toList();
        try (Tables tables = Tables.builder().nameservers(args[0]).open();
                Reader reader = Reader.builder()
                        .nameservers(args[0])
                        .group(args[1])
                        .queues(queues)
                        .startAt(StartPosition.EARLIEST)
                        .open()) {
            ExactCounter counter = new ExactCounter(tables, tables.table(args[1]), KEY);
            while (parent.isAlive()) {
                try {
                    counter.countNext(reader, WAIT);
                } catch (ClientException e) {
                    System.out.println(e.getMessage());
                }
                LockSupport.parkNanos(WAIT.toNanos());
            }
        }
    }
}
