package io.ringmq.bench.system;

import io.ringmq.cluster.Placement;
import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.Distribution;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Every system that can be measured. */
public enum SystemKind {
    RINGMQ,
    ROCKETMQ_DLEDGER,
    ROCKETMQ_CONTROLLER,
    ROCKETMQ_PROXY,
    KAFKA,
    /** Kafka as its manual advises: it never forces its logs, and its producers batch and compress. */
    KAFKA_RECOMMENDED,
    NATS,
    ETCD;

    /** Returns the name in options and results, such as {@code rocketmq-dledger}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /**
     * The kind with a label.
     *
     * @throws IllegalArgumentException if there is none; the message lists them
     */
    public static SystemKind forLabel(String label) {
        return Arrays.stream(values())
                .filter(kind -> kind.label().equals(label))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("'" + label + "' is not a known system; choose one of "
                        + Arrays.stream(values()).map(SystemKind::label).collect(Collectors.joining(", "))));
    }

    /** Returns whether this system supports the flush mode. */
    public boolean supports(FlushMode flush) {
        return flush == FlushMode.ASYNC
                ? this != ETCD
                : this != ROCKETMQ_DLEDGER && this != KAFKA_RECOMMENDED && this != NATS;
    }

    /**
     * Requires that the system can be measured with TLS and access control.
     *
     * @throws IllegalArgumentException if it cannot
     */
    public void requireSecurable() {
        if (this != RINGMQ && this != ROCKETMQ_CONTROLLER && this != KAFKA && this != KAFKA_RECOMMENDED) {
            throw new IllegalArgumentException(
                    "--secure is for ringmq, rocketmq-controller and kafka, as is --deployed; leave it out for "
                            + label());
        }
    }

    /**
     * Starts the system on free ports, with 1 GiB of heap per broker if it is a JVM, and waits until it is healthy. Its
     * processes are killed at the latest when this JVM ends.
     *
     * @param dir the parent of the system's new directory, which is named after the system and the time
     * @param secure whether it has TLS and access control
     * @param placement the placement of a system that can be secured; the others run on loopback
     * @param killsNodes whether a measurement will kill its nodes, so that Kafka needs its liveness timeouts
     * @throws IllegalArgumentException if the system does not have the flush mode, or cannot be secured
     * @throws IllegalStateException if its software is not installed; the message says how to get it
     * @throws io.ringmq.cluster.process.AwaitException with the end of a log if it does not start
     */
    public BenchSystem start(
            Path dir, FlushMode flush, boolean secure, Placement placement, boolean killsNodes, Await await) {
        if (secure) {
            requireSecurable();
        }
        if (!supports(flush)) {
            throw new IllegalArgumentException(
                    label() + " has no mode like --flush " + flush.label() + "; name the other one");
        }
        Path systemDir = dir.resolve(
                        label() + "-" + flush.label() + "-" + await.clock().millis())
                .toAbsolutePath();
        Distribution build = Distribution.fromSystemProperty();
        Function<Peer, BenchSystem> start = peer -> PeerSystem.start(peer, systemDir, flush, placement, await);
        return switch (this) {
            case RINGMQ ->
                RingSystem.start(RingSystem.spec(systemDir, flush, secure).withPlacement(placement), await);
            case ROCKETMQ_DLEDGER, ROCKETMQ_CONTROLLER, ROCKETMQ_PROXY ->
                start.apply(new RocketMqPeer(this, systemDir, flush, secure, placement, build));
            case KAFKA, KAFKA_RECOMMENDED ->
                start.apply(new KafkaPeer(
                        this, KafkaConfig.onFreePorts(systemDir, flush, placement, killsNodes), secure, build, await));
            case ETCD -> start.apply(new EtcdPeer(systemDir));
            case NATS -> start.apply(new NatsPeer(systemDir, build, await));
        };
    }
}
