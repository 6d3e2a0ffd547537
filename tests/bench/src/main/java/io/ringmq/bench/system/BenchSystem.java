package io.ringmq.bench.system;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * A system under test: processes on loopback, on free ports, that live until {@link #close}. Started by
 * {@link SystemKind#start}. Not thread-safe.
 */
public interface BenchSystem extends Replicas, AutoCloseable {
    /** A system that was stopped may look healthy for a moment, until its nodes notice that time has passed. */
    Duration STEADY = Duration.ofSeconds(3);

    /** Kind and flush mode, such as {@code kafka-async}. */
    String name();

    /**
     * Returns the address for clients.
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

    /** Returns the arguments that the load generator needs, besides the address, to be admitted. */
    default List<String> accessArguments() {
        return List.of();
    }

    /**
     * Returns what a reader needs to judge or repeat a measurement: versions, JVM options, acknowledgement and flush
     * mode.
     */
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

    /** Creates the table that the table workloads use as their topic. */
    default void createTable(String name) {
        createTopic(name, 1);
    }

    /** Stops every process (SIGSTOP), so that it costs nothing while another system is measured. */
    void pause();

    /** Returns whether {@link #pause} leaves the system running. */
    default boolean keepsRunning() {
        return false;
    }

    /** Resumes the system, and waits until it has been healthy for a few seconds. */
    default void resume() {
        resume(STEADY);
    }

    /**
     * Resumes every process (SIGCONT) and waits until the system has been healthy for a time.
     *
     * @throws io.ringmq.cluster.process.AwaitException if that takes longer than two minutes
     */
    void resume(Duration steady);

    /** Kills every process and deletes the data; configuration and output stay. Idempotent. */
    @Override
    void close();
}
