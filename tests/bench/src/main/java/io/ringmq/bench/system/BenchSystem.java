package io.ringmq.bench.system;

import java.util.List;
import java.util.Map;

/**
 * A system under test: processes on loopback, on free ports, that live until {@link #close}. Started by
 * {@link SystemKind#start}. Not thread-safe.
 */
public interface BenchSystem extends Replicas, AutoCloseable {
    /** Kind and flush mode, such as {@code kafka-async}. */
    String name();

    /**
     * Where clients connect.
     *
     * <pre>
     * RingMQ, RocketMQ   HOST:PORT of the nameserver
     * with gRPC          HOST:PORT of a follower, or of the proxy
     * Kafka              HOST:PORT,HOST:PORT,HOST:PORT (bootstrap.servers)
     * NATS               nats://HOST:PORT,nats://HOST:PORT,nats://HOST:PORT
     * etcd               http://HOST:PORT of the leader
     * </pre>
     */
    String address();

    /** What the load generator needs beside the address to be let in. */
    default List<String> accessArguments() {
        return List.of();
    }

    /** What a reader needs to judge or repeat a measurement: versions, JVM options, acknowledgement and flush mode. */
    Map<String, String> facts();

    /**
     * Creates a topic that has three replicas, and returns once clients can use it.
     *
     * <p>NATS has no topics: there, queue {@code q} is the file stream {@code TOPIC-q} with the one subject
     * {@code TOPIC.q}.
     *
     * @param topic letters, digits, underscores and hyphens
     */
    void createTopic(String topic, int queues);

    /** Creates what the workloads of tables take for their topic. */
    default void createTable(String name) {
        createTopic(name, 1);
    }

    /** Stops every process (SIGSTOP), so that it costs nothing while another system is measured. */
    void pause();

    /** Whether {@link #pause} leaves it running. */
    default boolean keepsRunning() {
        return false;
    }

    /**
     * Lets every process go on (SIGCONT) and waits until the system has been whole for some seconds.
     *
     * @throws io.ringmq.cluster.process.AwaitException if that takes longer than two minutes
     */
    void resume();

    /** Kills every process and deletes the data; configuration and output stay. Idempotent. */
    @Override
    void close();
}
