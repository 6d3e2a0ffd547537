package io.ringmq.bench.compare;

import io.ringmq.bench.system.SystemKind;
import java.util.EnumSet;
import java.util.Locale;

/** The client library that a load generator sends with. */
public enum LoadClientKind {
    /** The stock client of RocketMQ. */
    STOCK("rocketmq", "tests/system-tests/stock-client-5.5"),
    /** RocketMQ's client for gRPC. */
    GRPC("grpc", "tests/system-tests/stock-client-grpc-5.2"),
    /** The RingMQ SDK. */
    SDK("ringmq", "tests/bench/client-ringmq"),
    /** The RingMQ SDK with idempotent producers. */
    SDK_IDEMPOTENT("ringmq_idempotent", "tests/bench/client-ringmq"),
    /** The RingMQ SDK with producers that compress their batches in transit. */
    SDK_COMPRESSING("ringmq_compressing", "tests/bench/client-ringmq"),
    KAFKA("kafka", "tests/bench/client-kafka"),
    /** Kafka's client with its default batching and with compression. */
    KAFKA_RECOMMENDED("kafka_recommended", "tests/bench/client-kafka"),
    NATS("nats", "tests/bench/client-nats"),
    ETCD("etcd", "tests/bench/peers/etcd-client");

    private final String option;
    private final String module;

    LoadClientKind(String option, String module) {
        this.option = option;
        this.module = module;
    }

    /** Returns the client's name in the load generator's options. */
    String option() {
        return option;
    }

    /** The module that resolves its class path. */
    String module() {
        return module;
    }

    /** Returns the client's name in options and results. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /**
     * Returns the client of a system that has only one. For RingMQ, returns the one that is compared with the given
     * peer.
     */
    static LoadClientKind of(SystemKind system, SystemKind peer) {
        return switch (system) {
            case ROCKETMQ_DLEDGER, ROCKETMQ_CONTROLLER -> STOCK;
            case ROCKETMQ_PROXY -> GRPC;
            case KAFKA -> KAFKA;
            case KAFKA_RECOMMENDED -> KAFKA_RECOMMENDED;
            case NATS -> NATS;
            case ETCD -> ETCD;
            case RINGMQ ->
                switch (peer) {
                    case KAFKA, KAFKA_RECOMMENDED, NATS, ETCD -> SDK;
                    case ROCKETMQ_PROXY -> GRPC;
                    default -> STOCK;
                };
        };
    }

    /** Returns whether this client works with a system. */
    boolean supports(SystemKind system) {
        return system == SystemKind.RINGMQ
                ? EnumSet.of(STOCK, GRPC, SDK, SDK_IDEMPOTENT, SDK_COMPRESSING).contains(this)
                : of(system, system) == this;
    }
}
