package io.ringmq.stock;

import java.util.List;
import org.apache.rocketmq.client.ClientConfig;

/**
 * The applications of a cluster that is migrated: {@link ApplicationProducers} and {@link ApplicationConsumers}. Each line of standard
 * input begins the next phase: the producers start; the groups with a backlog begin to consume; the producers stop.
 *
 * <p>Options: {@code namesrv}; {@code user} and {@code secret}; those of the two classes. The clients have their default settings, unless
 * {@code interval-ms} replaces their intervals for routes, heartbeats, offsets and rebalancing.
 *
 * <p>Events: {@code ready}; those of the two classes; {@code stopped}.
 */
final class StockApplications {
    private StockApplications() {}

    public static void main(String[] args) {
        Program.run(List.of(args), StockApplications::work);
    }

    private static void work(Options options, Events events) throws Exception {
        options.ifGiven("interval-ms", ms -> System.setProperty(Clients.REBALANCE_INTERVAL, ms));
        ApplicationConsumers consumers = new ApplicationConsumers(options, events);
        ApplicationProducers producers = new ApplicationProducers(options, events);
        consumers.start();
        events.emit("ready");
        Events.awaitLine(System.in);
        producers.start();
        Events.awaitLine(System.in);
        consumers.catchUp();
        Events.awaitLine(System.in);
        producers.stop();
        events.emit("stopped");
        Events.awaitEndOfInput(System.in);
    }

    static void configure(ClientConfig client, Options options) {
        client.setNamesrvAddr(options.required("namesrv"));
        client.setPollNameServerInterval(options.number("interval-ms", client.getPollNameServerInterval()));
        client.setHeartbeatBrokerInterval(options.number("interval-ms", client.getHeartbeatBrokerInterval()));
        client.setPersistConsumerOffsetInterval(
                options.number("interval-ms", client.getPersistConsumerOffsetInterval()));
    }
}
