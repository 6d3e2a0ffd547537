package io.ringmq.bench.system;

import io.ringmq.cluster.Placement;
import io.ringmq.cluster.apache.ApacheLayout;
import io.ringmq.cluster.apache.ApacheMode;
import java.nio.file.Path;
import java.util.List;

/**
 * Configuration of an Apache RocketMQ nameserver and three brokers that are replicas of each other. Their ports are those of
 * {@link ApacheLayout}.
 *
 * @param dir of the system
 * @param replication one of RocketMQ's kinds; the brokers behind a proxy are in controller mode
 */
record RocketMqConfig(Path dir, int basePort, SystemKind replication, FlushMode flush, Placement placement) {
    /**
     * A paused system must not mistake its own silence for a failure when it resumes. Otherwise the controller elects
     * another master, and replicas were seen to disagree on it for minutes. A killed process is still detected through
     * its connections, which is what a failover measures.
     */
    private static final String PATIENCE = """
            serverChannelMaxIdleTimeSeconds=86400
            clientChannelMaxIdleTimeSeconds=86400
            """;

    List<Integer> ports() {
        return layout().ports();
    }

    ApacheLayout layout() {
        return new ApacheLayout(
                isDLedger() ? ApacheMode.DLEDGER : ApacheMode.CONTROLLER, PeerSystem.dataDir(dir), basePort, placement);
    }

    boolean isDLedger() {
        return replication == SystemKind.ROCKETMQ_DLEDGER;
    }

    boolean hasProxy() {
        return replication == SystemKind.ROCKETMQ_PROXY;
    }

    Path file(String process) {
        return dir.resolve(process + ".conf");
    }

    String nameserver() {
        String elections = isDLedger() ? "" : """
                enableElectUncleanMaster=false
                notifyBrokerRoleChanged=true
                """;
        return layout().nameserverSettings() + PATIENCE + elections;
    }

    /**
     * The configuration of a broker. Beyond what the mode needs it deviates from the defaults in the threads that take
     * sends (as in RocketMQ's own sample for DLedger), in how long a send may queue (so that load is seen as latency and
     * not as refused sends), and in how much a pull may scan and return.
     */
    String broker(int node) {
        String properties = """
                flushDiskType=%s_FLUSH
                autoCreateTopicEnable=false
                autoCreateSubscriptionGroup=true
                enablePropertyFilter=true
                sendMessageThreadPoolNums=16
                waitTimeMillsInSendQueue=5000
                maxTransferCountOnMessageInMemory=1024
                maxTransferBytesOnMessageInMemory=4194304
                maxFilterMessageSize=1310720
                fileReservedTime=24
                """.formatted(flush.name());
        return layout().brokerSettings(node) + properties + PATIENCE + (isDLedger() ? "" : controller());
    }

    /**
     * A send is acknowledged when every replica in the sync state set has it, and two at least must be in that. By default
     * a master drops slaves from the set that were behind for 15 s, as all are after a stop, and then refuses every send.
     * After 20 s of silence both ends also close the connection that replicates.
     */
    private static String controller() {
        return """
                allAckInSyncStateSet=true
                minInSyncReplicas=2
                controllerHeartBeatTimeoutMills=86400000
                haMaxTimeSlaveNotCatchup=86400000
                haHousekeepingInterval=86400000
                """;
    }
}
