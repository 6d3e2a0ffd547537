package io.ringmq.bench.load.main;

import io.ringmq.bench.load.body.Bodies;
import io.ringmq.bench.load.client.Access;
import io.ringmq.bench.load.client.Endpoint;
import io.ringmq.bench.load.client.LoadClient;
import io.ringmq.bench.load.client.SendFailedException;
import io.ringmq.bench.load.client.Tuning;
import io.ringmq.bench.load.feature.Feature;
import io.ringmq.bench.load.feature.FeatureClient;
import io.ringmq.bench.load.workload.Phases;
import io.ringmq.bench.load.workload.Turns;
import io.ringmq.bench.load.zone.ClientLocation;
import io.ringmq.bench.load.zone.PlacedSockets;
import io.ringmq.bench.load.zone.ZonedClient;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of the program. Options that do not apply to the workload are ignored. */
final class LoadOptions {
    /** The number of windows if neither the caller nor standard input specifies it. */
    private static final int DEFAULT_RUNS = 3;

    @Option(names = "--client", required = true, description = "one of ${COMPLETION-CANDIDATES}")
    private ClientKind client = ClientKind.RINGMQ;

    @Option(names = "--address", required = true, description = "nameservers or bootstrap servers")
    private String address = "";

    @Option(
            names = "--tls-trusted",
            description = "use TLS and trust this authority; for the clients of RocketMQ, Kafka and RingMQ")
    private @Nullable Path trusted;

    @Option(
            names = "--user-file",
            description = "act as the user of this tools.yml; for the clients of RocketMQ, Kafka and RingMQ")
    private @Nullable Path userFile;

    @Option(names = "--topic", required = true, description = "a topic that exists")
    private String topic = "";

    @Option(
            names = "--queues",
            defaultValue = "8",
            description = "the topic's queues, partitions or streams (${DEFAULT-VALUE})")
    private int queues;

    @Option(names = "--workload", required = true, description = "one of ${COMPLETION-CANDIDATES}")
    WorkloadKind workload = WorkloadKind.SYNC;

    @Option(names = "--feature", description = "for the workload feature: one of ${COMPLETION-CANDIDATES}")
    Feature feature = Feature.SEND;

    @Option(
            names = "--one-in",
            defaultValue = "100",
            description = "a filter passes one in this many messages of a backlog (${DEFAULT-VALUE})")
    int oneIn;

    @Option(
            names = "--topics",
            defaultValue = "400",
            description = "for the feature TOPICS: the existing topics TOPIC-0, TOPIC-1 and so on (${DEFAULT-VALUE})")
    int topics;

    @Option(
            names = "--burst",
            defaultValue = "10000",
            description = "messages that become due in a window of TIMER_FIRING or REDELIVERY (${DEFAULT-VALUE})")
    int burst;

    @Option(
            names = "--prepared-groups",
            description = "for the features that pop: use the existing groups TOPIC-FEATURE-0 and so on")
    int preparedGroups;

    @Option(names = "--bytes", defaultValue = "1024", description = "size of a body (${DEFAULT-VALUE})")
    int bytes;

    @Option(
            names = "--bodies",
            defaultValue = "RANDOM",
            description = "one of ${COMPLETION-CANDIDATES} (${DEFAULT-VALUE})")
    Bodies.Content bodies = Bodies.Content.RANDOM;

    @Option(
            names = "--producers-at",
            split = ",",
            paramLabel = "ZONE=ADDRESS",
            description = "local source addresses of sends, used round-robin; for the clients of RocketMQ and Kafka")
    private Map<String, InetAddress> producersAt = new LinkedHashMap<>();

    @Option(
            names = "--consumers-at",
            split = ",",
            paramLabel = "ZONE=ADDRESS",
            description = "the same for consumer groups")
    private Map<String, InetAddress> consumersAt = new LinkedHashMap<>();

    @Option(
            names = "--warmup-seconds",
            defaultValue = "5",
            description = "unmeasured load at the start of each window (${DEFAULT-VALUE})")
    private int warmupSeconds;

    @Option(
            names = "--seconds",
            defaultValue = "10",
            description = "measured part of a window; for read, the idle time that ends it (${DEFAULT-VALUE})")
    int seconds;

    @Option(
            names = "--runs",
            defaultValue = "0",
            description = "windows; 0 for " + DEFAULT_RUNS + ", or without end if --pause-on-stdin")
    private int runs;

    @Option(names = "--threads", defaultValue = "0", description = "sending threads; 0 for the workload's own default")
    private int threads;

    @Option(
            names = "--in-flight",
            defaultValue = "2000",
            description = "sends in flight per thread, for async and paced (${DEFAULT-VALUE})")
    int inFlight;

    @Option(names = "--batch", defaultValue = "32", description = "messages of a group (${DEFAULT-VALUE})")
    int batch;

    @Option(
            names = "--rate",
            defaultValue = "2000",
            description = "messages per second, for latency and paced (${DEFAULT-VALUE})")
    int rate;

    @Option(
            names = "--count",
            defaultValue = "0",
            description = "number of messages, for fill, drain, read, backlog and feature")
    long count;

    @Option(
            names = "--groups",
            defaultValue = "1",
            description = "number of consumer groups, for flow, latency and drain")
    int groups;

    @Option(names = "--keys", defaultValue = "256", description = "keys per thread, for put and get (${DEFAULT-VALUE})")
    int keys;

    @Option(names = "--connections", defaultValue = "1", description = "client instances that the threads share")
    int connections;

    @Option(names = "--compression", defaultValue = "NONE", description = "one of ${COMPLETION-CANDIDATES}")
    private Tuning.Compression compression = Tuning.Compression.NONE;

    @Option(
            names = "--pause-on-stdin",
            description = {
                "before each window wait for the line 'go' on standard input, or 'go TOPIC' for another topic,",
                "or 'go TOPIC TOPIC' for two that take turns, or 'go @RATE' to pace a flow,",
                "or 'go @brief' for one second of a feature; 'stop' ends it"
            })
    boolean pauseOnStdin;

    @Option(
            names = "--turn-ms",
            defaultValue = "400",
            description = "length of a topic's turn when two topics alternate (${DEFAULT-VALUE})")
    private int turnMs;

    private @Nullable Turns turns;

    /** Returns the same instance each time, so that all senders see a change of topic. */
    Turns turns() {
        if (turns == null) {
            turns = new Turns(
                    new Endpoint(address, topic, queues, new Access(trusted, userFile)), Duration.ofMillis(turnMs));
        }
        return turns;
    }

    Endpoint endpoint() {
        return turns().endpoint();
    }

    LoadClient connect() {
        if (producersAt.isEmpty() && consumersAt.isEmpty()) {
            return client.connect(endpoint());
        }
        PlacedSockets.install();
        return new ZonedClient(client.connect(endpoint()), places(producersAt), places(consumersAt));
    }

    FeatureClient connectForFeatures(String group) throws SendFailedException, InterruptedException {
        return client.connectForFeatures(endpoint(), group);
    }

    private static List<ClientLocation> places(Map<String, InetAddress> addresses) {
        return addresses.entrySet().stream()
                .map(at -> new ClientLocation(at.getKey(), at.getValue()))
                .toList();
    }

    Phases phases() {
        return new Phases(Duration.ofSeconds(warmupSeconds), Duration.ofSeconds(seconds));
    }

    Tuning tuning(Tuning.Style style) {
        return new Tuning(style, compression, batch * bytes);
    }

    int threads(int ifNotGiven) {
        return threads == 0 ? ifNotGiven : threads;
    }

    int runs() {
        if (runs == 0) {
            return pauseOnStdin ? Integer.MAX_VALUE : DEFAULT_RUNS;
        }
        return runs;
    }

    long requiredCount() {
        if (count <= 0) {
            throw new IllegalArgumentException("give the number of messages with --count");
        }
        return count;
    }
}
