package io.ringmq.cluster.apache;

import io.ringmq.cluster.stock.StockVersion;

/** How the brokers of one broker name replicate, and which release they run. */
public enum ApacheMode {
    /** One broker of 5.5.0. */
    SINGLE(1),
    /** Three brokers of 5.5.0 that elect their master. */
    DLEDGER(3),
    /** Three brokers of 5.5.0, and a controller in the nameserver that names their master. */
    CONTROLLER(3),
    /** A master and a slave of 4.9. */
    MASTER_SLAVE(2);

    private final int brokers;

    ApacheMode(int brokers) {
        this.brokers = brokers;
    }

    public int brokers() {
        return brokers;
    }

    /** The release of the client and of {@code mqadmin} that goes with the servers. */
    public StockVersion client() {
        return this == MASTER_SLAVE ? StockVersion.V4_9_8 : StockVersion.V5_5_0;
    }

    /** The module below tests/bench/peers that has the libraries of the servers. */
    public String peer() {
        return this == MASTER_SLAVE ? "rocketmq-4.9" : "rocketmq";
    }
}
