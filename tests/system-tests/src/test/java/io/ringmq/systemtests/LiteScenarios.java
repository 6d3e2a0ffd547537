package io.ringmq.systemtests;

import static io.ringmq.systemtests.LiteCatalog.EXCLUSIVE;
import static io.ringmq.systemtests.LiteCatalog.WILDCARD;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ringmq.cluster.process.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.function.Executable;

/**
 * Small programs with lite topics, and what an application observes with RingMQ and with Apache RocketMQ 5.5.0. {@link LiteStage#upTo} has
 * the notation of deliveries.
 */
final class LiteScenarios {
    private static final int CONCURRENT = 8;
    private static final int SUSPENSION_MS = 2_000;

    private static final int INVISIBLE_MS = 10_000;
    private static final String NO_START = "the consumer does not start";

    private static final List<String> STARTS = List.of("last", "min", "max", "offset:1", "offset:99", "tail:2");

    /** @param javaOnly whether it needs a simple consumer, the status of a refusal or the notice of an eviction, which the Node.js client lacks */
    record Case(String name, Function<LiteStage, String> program, boolean javaOnly, String ringMq, String apache) {
        Case inApache(String observed) {
            return new Case(name, program, javaOnly, ringMq, observed);
        }
    }

    private LiteScenarios() {}

    private static Case anyClient(String name, Function<LiteStage, String> program, String observed) {
        return new Case(name, program, false, observed, observed);
    }

    private static Case javaOnly(String name, Function<LiteStage, String> program, String observed) {
        return new Case(name, program, true, observed, observed);
    }

    private static List<Case> all() {
        return List.of(
                javaOnly("simple", LiteScenarios::simple, "chat0,chat1; other0; chat1; [0 1 1@2]")
                        .inApache(NO_START),
                javaOnly("hide", LiteScenarios::hide, "chat0,chat1; chat0,chat1; [0 1 0 1]")
                        .inApache(NO_START),
                anyClient("shared", LiteScenarios::shared, "[0 1 2] {chat} {chat} b got 3, other []"),
                anyClient("exclusive", LiteScenarios::exclusive, "a [0] [0], b [1 2]"),
                javaOnly("eviction-notice", LiteScenarios::evictionNotice, "{other} {chat}"),
                anyClient("evict-busy", stage -> evictDuringWork(stage, false), "a [0], b [1], one at a time"),
                anyClient("evict-busy-rewind", stage -> evictDuringWork(stage, true), "a [0], b [0 1], one at a time")
                        .inApache("a [0], b [1], one at a time"),
                anyClient("wildcard", LiteScenarios::wildcard, "[0 1] [0] [0]"),
                anyClient(
                                "start",
                                LiteScenarios::startWithoutProgress,
                                "none [0 1 2 3], last [0 1 2 3], min [0 1 2 3], max [3], offset:1 [1 2 3], offset:99 [3], tail:2 [1 2 3]")
                        .inApache(
                                "none [0 1 2 3], last [0 1 2 3], min [0 1 2 3], max [3], offset:1 [1 2 3], offset:99 [3], tail:2 [0 1 2 3]"),
                anyClient(
                        "restart",
                        LiteScenarios::startWithProgress,
                        "last [0 1 2 3 4], min [0 1 2 0 1 2 3 4], max [0 1 2 4], offset:1 [0 1 2 1 2 3 4], offset:99 [0 1 2 4], tail:2 [0 1 2 1 2 3 4]"),
                anyClient("rewind-eviction", LiteScenarios::rewindOnEviction, "[0 1 2]"),
                anyClient("rewind-unsubscribe", LiteScenarios::rewindOnUnsubscribe, "[0 1 0 1 2]"),
                anyClient("suspend", LiteScenarios::suspend, "[0 0 1] paused").inApache("[0 0@2 1@2] paused"),
                anyClient("dead-letter", LiteScenarios::deadLetter, "[0 0@2 0@3 1] dead [chat0], finished")
                        .inApache("[0 0@2 0@3 1] dead [chat0], unfinished"),
                anyClient("everywhere", LiteScenarios::parentEverywhere, "[0 1 2 3 4 5]"),
                javaOnly("quota", LiteScenarios::quota, "42902, after a removal accepted"),
                javaOnly("bad-name", LiteScenarios::badName, "send 40020, long 40020, subscribe 40020"),
                javaOnly("timestamp", LiteScenarios::timestamp, "50500").inApache("accepted"),
                javaOnly("wildcard-subscribe", LiteScenarios::subscribeInWildcardGroup, "40000")
                        .inApache("50001"),
                javaOnly("unbound", LiteScenarios::unboundGroup, "40000").inApache(NO_START),
                javaOnly("ordinary-consumer", LiteScenarios::ordinaryConsumer, "40300")
                        .inApache(NO_START),
                javaOnly("plain-to-parent", LiteScenarios::plainMessageToParent, "40014")
                        .inApache("refused"),
                javaOnly("lite-to-plain", LiteScenarios::liteMessageToOrdinaryTopic, "40014")
                        .inApache("refused"));
    }

    /** Runs the scenarios that a client can, several at a time. */
    static void run(LiteCatalog catalog, GrpcProgram client, Function<Case, String> expected) {
        ExecutorService threads = Executors.newFixedThreadPool(CONCURRENT);
        try {
            List<Executable> results = new ArrayList<>();
            for (Case each : all()) {
                if (!each.javaOnly || client.library() != GrpcLibrary.NODE) {
                    LiteStage stage = new LiteStage(catalog, client, each.name + "-" + client.library());
                    CompletableFuture<String> observed =
                            CompletableFuture.supplyAsync(() -> each.program.apply(stage), threads);
                    results.add(() -> assertAll(
                            stage.topic(), () -> assertEquals(expected.apply(each), observed.join(), stage.topic())));
                }
            }
            assertAll(results);
        } finally {
            threads.shutdownNow();
        }
    }

    /** A lite topic waits for its batch while others go on, and an unacknowledged message returns. */
    private static String simple(LiteStage stage) {
        stage.create();
        if (!stage.starts("lite-simple", "a")) {
            return NO_START;
        }
        stage.send("chat0", "chat1");
        stage.call("lite-subscribe", "a", "lite", "chat");
        stage.call("lite-subscribe", "a", "lite", "other");
        String first = stage.receive("a", INVISIBLE_MS);
        stage.call("lite-ack", "a", "id", "chat0");
        stage.send("other0");
        String second = stage.receive("a", 30 * INVISIBLE_MS);
        return first + "; " + second + "; " + stage.receive("a", INVISIBLE_MS) + "; " + stage.upTo("a", "chat1");
    }

    /** A change of the invisible time applies to the whole batch, and costs no attempt. */
    private static String hide(LiteStage stage) {
        stage.create();
        if (!stage.starts("lite-simple", "a")) {
            return NO_START;
        }
        stage.send("chat0", "chat1");
        stage.call("lite-subscribe", "a", "lite", "chat");
        String first = stage.receive("a", 30 * INVISIBLE_MS);
        stage.call("lite-hide", "a", "id", "chat0", "invisible-ms", 1_000);
        return first + "; " + stage.receive("a", INVISIBLE_MS) + "; " + stage.upTo("a", "chat1");
    }

    private static String shared(LiteStage stage) {
        stage.create();
        stage.push("a", "chat");
        stage.push("b", "chat");
        stage.send("other0", "chat0", "chat1", "chat2");
        stage.finish("chat2");
        String both = stage.upTo("", "chat2") + " " + stage.subscriptions("a", "chat") + " "
                + stage.subscriptions("b", "chat");
        stage.call("lite-unsubscribe", "a", "lite", "chat");
        stage.send("chat3");
        return both + (stage.upTo("b", "chat3").endsWith("3]") ? " b got 3" : " b lacks 3") + ", other "
                + stage.deliveries("", "other");
    }

    private static String exclusive(LiteStage stage) {
        stage.create(EXCLUSIVE);
        stage.push("a", "chat", "other");
        stage.send("chat0");
        stage.finish("chat0");
        stage.push("b", "chat");
        stage.send("chat1", "chat2", "other0");
        String taken = stage.upTo("b", "chat2");
        return "a " + stage.upTo("a", "chat0") + " " + stage.upTo("a", "other0") + ", b " + taken;
    }

    private static String evictionNotice(LiteStage stage) {
        stage.create(EXCLUSIVE);
        stage.push("a", "chat", "other");
        stage.push("b", "chat");
        return stage.subscriptions("a", "other") + " " + stage.subscriptions("b", "chat");
    }

    private static String evictDuringWork(LiteStage stage, boolean rewinds) {
        stage.create(EXCLUSIVE, "lite.sub.reset.offset.exclusive=" + rewinds);
        stage.push("a", "chat");
        stage.push("b", "other");
        stage.send("other0");
        stage.finish("other0");
        stage.sendWithFate("chat0", "slow");
        String first = stage.upTo("a", "chat0");
        stage.call("lite-subscribe", "b", "lite", "chat");
        stage.send("chat1");
        String second = stage.upTo("b", "chat1");
        return "a " + first + ", b " + second + (stage.overlaps() ? ", both at once" : ", one at a time");
    }

    /** One lite topic is older than the consumers, and two are younger. */
    private static String wildcard(LiteStage stage) {
        stage.create(WILDCARD);
        stage.send("old0");
        stage.push("a");
        stage.push("b");
        stage.send("old1", "new0");
        String first = stage.upTo("", "old1") + " " + stage.upTo("", "new0");
        stage.send("newer0");
        return first + " " + stage.upTo("", "newer0");
    }

    private static String liteFor(String start) {
        return start.replace(':', '-') + "_";
    }

    private static String startWithoutProgress(LiteStage stage) {
        stage.create();
        stage.push("a");
        stage.send("none0", "none1", "none2");
        stage.call("lite-subscribe", "a", "lite", "none");
        stage.send("none3");
        for (String start : STARTS) {
            String lite = liteFor(start);
            stage.send(lite + 0, lite + 1, lite + 2);
            stage.call("lite-subscribe", "a", "lite", lite, "start", start);
            stage.send(lite + 3);
        }
        return "none " + stage.upTo("a", "none3") + ", " + deliveriesOfStarts(stage, 3);
    }

    /** The group has consumed 0 to 2, message 3 is sent before the new subscription, and 4 after it. */
    private static String startWithProgress(LiteStage stage) {
        stage.create();
        stage.push("a", STARTS.stream().map(LiteScenarios::liteFor).toArray(String[]::new));
        for (String start : STARTS) {
            String lite = liteFor(start);
            stage.send(lite + 0, lite + 1, lite + 2);
            stage.finish(lite + 2);
            stage.call("lite-unsubscribe", "a", "lite", lite);
            stage.send(lite + 3);
            stage.call("lite-subscribe", "a", "lite", lite, "start", start);
            stage.send(lite + 4);
        }
        return deliveriesOfStarts(stage, 4);
    }

    private static String deliveriesOfStarts(LiteStage stage, int last) {
        return STARTS.stream()
                .map(start -> start + " " + stage.upTo("a", liteFor(start) + last))
                .collect(Collectors.joining(", "));
    }

    private static String rewindOnEviction(LiteStage stage) {
        stage.create(EXCLUSIVE, "lite.sub.reset.offset.exclusive=true");
        stage.push("a", "chat");
        stage.send("chat0", "chat1");
        stage.finish("chat1");
        stage.push("b", "chat");
        stage.send("chat2");
        return stage.upTo("b", "chat2");
    }

    private static String rewindOnUnsubscribe(LiteStage stage) {
        stage.create("lite.sub.reset.offset.unsubscribe=true");
        stage.push("a", "chat");
        stage.send("chat0", "chat1");
        stage.finish("chat1");
        stage.call("lite-unsubscribe", "a", "lite", "chat");
        stage.call("lite-subscribe", "a", "lite", "chat");
        stage.send("chat2");
        return stage.upTo("a", "chat2");
    }

    private static String suspend(LiteStage stage) {
        stage.create();
        stage.sendWithFate("chat0", "suspend");
        stage.send("chat1");
        stage.push("a", "chat");
        String all = stage.upTo("a", "chat1");
        List<Event> deliveries = stage.deliveries("a", "chat");
        boolean paused = deliveries.size() > 1
                && deliveries.get(1).timeMs() - deliveries.get(0).timeMs() >= SUSPENSION_MS - 100;
        return all + (paused ? " paused" : " did not pause");
    }

    private static String deadLetter(LiteStage stage) {
        stage.catalog().parent(stage.topic());
        stage.catalog().group(stage.topic(), stage.topic(), 2);
        stage.startProducer();
        stage.sendWithFate("chat0", "fail");
        stage.send("chat1");
        stage.push("a", "chat");
        String deliveries = stage.upTo("a", "chat1");
        boolean finished = stage.eventually(() -> stage.catalog().hasFinished(stage.topic(), "chat"));
        return deliveries + " dead " + stage.catalog().deadLetters(stage.topic())
                + (finished ? ", finished" : ", unfinished");
    }

    /** A producer takes the queues of the route in turn. */
    private static String parentEverywhere(LiteStage stage) {
        stage.catalog().parentEverywhere(stage.topic());
        stage.catalog().group(stage.topic(), stage.topic());
        stage.startProducer();
        stage.send("chat0", "chat1", "chat2", "chat3");
        stage.push("a", "chat");
        stage.send("chat4", "chat5");
        return stage.upTo("a", "chat5");
    }

    private static String quota(LiteStage stage) {
        stage.create("lite.sub.client.quota=2");
        stage.push("a", "one", "two");
        String third = stage.outcome("lite-subscribe", "a", "lite", "three");
        stage.call("lite-unsubscribe", "a", "lite", "one");
        return third + ", after a removal " + stage.outcome("lite-subscribe", "a", "lite", "three");
    }

    private static String badName(LiteStage stage) {
        stage.create();
        stage.push("a");
        return "send " + sendTo(stage, "a.b") + ", long " + sendTo(stage, "x".repeat(65)) + ", subscribe "
                + stage.outcome("lite-subscribe", "a", "lite", "a.b");
    }

    private static String sendTo(LiteStage stage, String lite) {
        return stage.outcome("send", "", "topic", stage.topic(), "id", "0", "lite", lite);
    }

    private static String timestamp(LiteStage stage) {
        stage.create();
        stage.push("a");
        return stage.outcome("lite-subscribe", "a", "lite", "chat", "start", "time:1000");
    }

    private static String subscribeInWildcardGroup(LiteStage stage) {
        stage.create(WILDCARD);
        stage.push("a");
        return stage.outcome("lite-subscribe", "a", "lite", "chat");
    }

    private static String unboundGroup(LiteStage stage) {
        stage.catalog().parent(stage.topic());
        stage.catalog().ordinaryGroup(stage.topic());
        return !stage.starts("lite-push", "a") ? NO_START : stage.outcome("lite-subscribe", "a", "lite", "chat");
    }

    private static String ordinaryConsumer(LiteStage stage) {
        stage.create();
        if (!stage.starts("simple", "a")) {
            return NO_START;
        }
        return stage.outcome("receive", "a", "max", 1, "invisible-ms", INVISIBLE_MS);
    }

    private static String plainMessageToParent(LiteStage stage) {
        stage.create();
        return stage.outcome("send", "", "topic", stage.topic(), "id", "0");
    }

    private static String liteMessageToOrdinaryTopic(LiteStage stage) {
        stage.catalog().ordinaryTopic(stage.topic());
        stage.startProducer();
        return sendTo(stage, "chat");
    }
}
