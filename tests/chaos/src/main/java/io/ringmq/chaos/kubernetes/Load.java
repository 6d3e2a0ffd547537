package io.ringmq.chaos.kubernetes;

import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.AwaitException;
import io.ringmq.cluster.process.Distribution;
import io.ringmq.cluster.process.Event;
import io.ringmq.cluster.process.EventProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Apache RocketMQ's clients with their default settings, over TLS and as a normal user: a producer and a push consumer for each
 * protocol, once in a pod and once outside the cluster.
 */
final class Load implements AutoCloseable {
    private static final Duration RECOVERY = Duration.ofMinutes(3);
    private static final Duration GRPC_PAUSE = Duration.ofMillis(100);

    private final Distribution distribution;
    private final Release release;
    private final Shell shell;
    private final Await await;
    private final String run;
    private final List<Flow> flows = new ArrayList<>();
    private final List<EventProcess> processes = new ArrayList<>();

    /** A place for clients, with the words that start a program there. */
    private record Side(String name, String launcher, String nameserver, String endpoint) {}

    Load(Distribution distribution, Release release) {
        this.distribution = distribution;
        this.release = release;
        shell = release.shell();
        await = shell.await();
        run = Long.toString(await.clock().millis(), Character.MAX_RADIX);
    }

    /** Starts the clients. Each of the two stock producers has two threads, which pause for this long after each KiB. */
    void start(int pauseMs) {
        createPod();
        List<Side> sides = List.of(
                new Side("inside", "kubectl exec -i clients -- ", "ringmq.mq.svc:9876", "ringmq.mq.svc:8081"),
                new Side("outside", "", Release.NAMESERVER_OUTSIDE, Release.GATEWAY + ":31019"));
        for (Side side : sides) {
            flows.add(new Flow("stock " + side.name, "stock-" + side.name + "-" + run));
            flows.add(new Flow("gRPC " + side.name, "grpc-" + side.name + "-" + run));
        }
        shell.run(release.commandLine("topic create --queues 4 " + topics()));
        for (int i = 0; i < sides.size(); i++) {
            startStock(sides.get(i), flows.get(2 * i), pauseMs);
            startGrpc(sides.get(i), flows.get(2 * i + 1));
        }
        awaitFlowing();
    }

    String topics() {
        return flows.stream().map(Flow::topic).collect(Collectors.joining(" "));
    }

    /** The pod has the checkout and a whole JDK from its host. Its deletion ends the clients of an earlier run. */
    private void createPod() {
        shell.run("""
                kubectl delete pod clients --ignore-not-found --grace-period 1
                kubectl apply -f - <<EOF
                apiVersion: v1
                kind: Pod
                metadata: {name: clients}
                spec:
                  nodeName: host-1
                  volumes: [{name: checkout, hostPath: {path: "%1$s"}}]
                  containers:
                    - name: clients
                      image: ringmq:next
                      command: ["%2$s", "86400"]
                      securityContext: {runAsUser: 0}
                      resources: {requests: {cpu: 1}}
                      volumeMounts: [{name: checkout, mountPath: "%1$s"}]
                EOF
                kubectl wait pod/clients --for condition=Ready --timeout 2m
                """.formatted(distribution.home(), release.program("sleep")));
    }

    private void startStock(Side side, Flow flow, int pauseMs) {
        String options = " --namesrv " + side.nameserver + " --topic " + flow.topic();
        start(side, "stock-client-5.5", "StockPushConsumer" + options + " --group " + flow.topic(), flow);
        start(
                side,
                "stock-client-5.5",
                "StockStream" + options + " --threads 2 --bytes 1024 --pause-ms " + pauseMs,
                flow);
    }

    private void startGrpc(Side side, Flow flow) {
        // A call is made only after the last one has returned, so the queue has at most one response.
        BlockingQueue<Event> responses = new LinkedBlockingQueue<>();
        EventProcess client = start(
                side,
                "stock-client-grpc-5.2",
                "StockGrpcClient --endpoints " + side.endpoint,
                event -> (event.is("answer") ? (Consumer<Event>) responses::add : flow).accept(event));
        Thread sender = new Thread(() -> keepSending(client, responses, flow), flow.topic());
        sender.setDaemon(true);
        sender.start();
    }

    private void keepSending(EventProcess client, BlockingQueue<Event> responses, Flow flow) {
        String topic = " --topic " + flow.topic();
        try {
            for (String start : List.of("producer" + topic, "push --name a --group " + flow.topic() + topic)) {
                while (!call(client, responses, start).fields().containsKey("result")) {
                    await.pause(GRPC_PAUSE);
                }
            }
            for (long number = 0; client.isAlive(); number++) {
                String id = "g-" + number;
                Event response = call(client, responses, "send --id " + id + topic);
                String error = response.fields().get("error");
                flow.accept(new Event(
                        error == null ? "acked" : "failed",
                        response.timeMs(),
                        Map.of("id", id, "message", String.valueOf(error))));
                await.pause(GRPC_PAUSE);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (AwaitException e) {
            // The client has ended. Unless the load was closed, awaitFlowing reports that.
            flow.accept(new Event(
                    "failed", await.clock().millis(), Map.of("id", "none", "message", String.valueOf(e.getMessage()))));
        }
    }

    private static Event call(EventProcess client, BlockingQueue<Event> responses, String command)
            throws InterruptedException {
        if (client.isAlive()) {
            client.tell((command + " --call 1").replace(' ', '\t'));
        }
        return responses.take();
    }

    private EventProcess start(Side side, String module, String program, Consumer<Event> listener) {
        String name = run + "-" + side.name + "-" + program.substring(0, program.indexOf(' '));
        String logs = release.file("logs/" + name).toString();
        List<String> command = Stream.of(
                        Stream.of((side.launcher + "java").split(" ", -1))
                                .map(word -> word.equals("java")
                                        ? release.program("java/bin/java").toString()
                                        : word),
                        Stream.of(
                                "-Xmx128m",
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+UseSerialGC",
                                "-Duser.home=" + logs,
                                "-Dtls.enable=true",
                                "-Dtls.test.mode.enable=false",
                                "-Dtls.client.authServer=true",
                                "-Dtls.client.trustCertPath=" + release.authority(),
                                "-cp",
                                distribution.stockPrograms(module)),
                        Stream.of(("io.ringmq.stock." + program).split(" ", -1)),
                        Stream.of("--user", Release.USER, "--secret", Release.SECRET))
                .flatMap(words -> words)
                .toList();
        EventProcess process = EventProcess.start(command, release.file("logs/" + name + ".log"), listener);
        processes.add(process);
        return process;
    }

    /** Waits until every flow has sent a new message, and has delivered all earlier ones. */
    void awaitFlowing() {
        long nowMs = await.clock().millis();
        for (Flow flow : flows) {
            Shell.check(
                    await.holds(RECOVERY, () -> flow.hasPassed(nowMs) || !allAlive()) && allAlive(),
                    flow.name() + " does not flow, or a client has ended: "
                            + flow.delivered().verdict() + "; "
                            + flow.delivered().failureReasons());
        }
    }

    private boolean allAlive() {
        return processes.stream().allMatch(EventProcess::isAlive);
    }

    /** Runs a disturbance, waits for the clients to recover, and returns a line with the pauses of each flow. */
    List<String> measure(Runnable disturbance) {
        awaitFlowing();
        long fromMs = await.clock().millis();
        List<Long> ackedBefore =
                flows.stream().map(flow -> flow.delivered().acked()).toList();
        List<Long> failedBefore =
                flows.stream().map(flow -> flow.delivered().failedSends()).toList();
        disturbance.run();
        awaitFlowing();
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < flows.size(); i++) {
            Flow flow = flows.get(i);
            lines.add(String.format(
                    Locale.ROOT,
                    "%-14s longest pause of a sender %4.1f s, at the consumer %4.1f s; %d sends acknowledged, %d failed",
                    flow.name(),
                    flow.delivered().longestSenderGapMs(fromMs) / 1000.0,
                    flow.delivered().longestPauseMs(fromMs) / 1000.0,
                    flow.delivered().acked() - ackedBefore.get(i),
                    flow.delivered().failedSends() - failedBefore.get(i)));
        }
        return lines;
    }

    /** Reads the topics from their start, and throws unless they have every acknowledged message. */
    void checkStored() {
        long nowMs = await.clock().millis() - 1_000; // the replica that serves the read may be slightly behind
        List<String> lines = shell.run(release.commandLine("consume " + topics() + " --format '%t %k'"))
                .lines()
                .toList();
        for (Flow flow : flows) {
            List<String> lost = flow.lost(lines, nowMs);
            Shell.check(
                    lost.isEmpty(),
                    flow.name() + " has lost " + lost.size() + " messages, such as "
                            + lost.stream().limit(10).toList());
        }
    }

    @Override
    public void close() {
        processes.forEach(EventProcess::close);
        shell.run("kubectl delete pod clients --ignore-not-found --grace-period 1 --wait=false");
    }
}
