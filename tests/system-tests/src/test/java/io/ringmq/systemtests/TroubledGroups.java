package io.ringmq.systemtests;

import static io.ringmq.admin.access.Account.allow;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringmq.client.admin.ResetTarget;
import io.ringmq.client.admin.TopicOptions;
import io.ringmq.client.consumer.ConsumeOutcome;
import io.ringmq.client.consumer.PushConsumer;
import io.ringmq.remoting.access.Credentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Stages every cause of a stuck group at the same time. Each group reads a topic of its own name. */
final class TroubledGroups implements AutoCloseable {
    private static final int QUEUES = 4;
    private static final String STOCK_HANG = "io.ringmq.stock.StagedListener.hang";

    /** A slow member has one thread, and so consumes four messages a second. */
    private static final int SLOW_WORK_MS = 250;

    private static final int SLOW_PER_SECOND = 1_000 / SLOW_WORK_MS;
    private static final int BACKLOG = 900;

    private final ExplainStage stage;
    private final ExpectedVerdicts verdicts;
    private final Client stock;
    private final Client grpc;
    private final List<Client> clients;

    /** The processes that are killed. */
    private final GroupsProgram doomedStock;

    private final GroupsProgram doomedGrpc;
    private final List<String> topics = new ArrayList<>();
    private final CompletableFuture<ConsumeOutcome> sdkOutcome = new CompletableFuture<>();
    private @Nullable PushConsumer sdk;

    /** A client library, with the kinds of its consumers for unordered and ordered groups. */
    private record Client(String name, GroupsProgram program, String kind, String orderedKind) {
        String group(String trouble) {
            return name + "-" + trouble;
        }

        void start(String group, Object... options) {
            program.start(group, "a", kind, options);
        }
    }

    TroubledGroups(ExplainStage stage) throws IOException {
        this.stage = stage;
        verdicts = new ExpectedVerdicts(stage);
        stock = new Client("stock", stage.stockProgram(), "concurrent", "ordered");
        grpc = new Client("grpc", stage.grpcProgram(), "push", "push");
        clients = List.of(stock, grpc);
        doomedStock = stage.stockProgram();
        doomedGrpc = stage.grpcProgram();
    }

    /** Leaves backlogs that only the archive has, and takes it away. This deletes the log, so it precedes all other sends. */
    void loseArchive() throws IOException {
        for (Client client : clients) {
            String group = client.group("archive");
            stage.admin()
                    .topics()
                    .create(group, TopicOptions.none().withQueues(1).withRetention(Duration.ofDays(30)));
            stage.fill(group, 20);
            stage.admin().groups().create(group);
            stage.admin().groups().reset(group, group, ResetTarget.earliest());
            verdicts.expect(group, "archive-away");
        }
        ShortLog.lose(stage.cluster(), stage.producer());
        Path archive = ExplainStage.archive(stage.cluster().spec());
        Files.move(archive, archive.resolveSibling("archive-away"));
    }

    /** @param other another process of the remoting client */
    void start(GroupsProgram other) {
        startDoomed();
        for (Client client : clients) {
            client.start(client.group("archive"));
            slowConsumers(client);
            failures(client);
            filters(client);
            List.of("gone", "off").forEach(trouble -> client.start(fed(client.group(trouble), 1)));
        }
        hangs();
        blockersThatNoPullPasses();
        blockersAmongSlowQueues();
        lateAcknowledgements();
        memberships(other);
        clients.forEach(this::startWithUser);
        clients.forEach(client -> client.program.awaitCommands());
        clients.forEach(this::disturb);
        killDoomed();
    }

    /** Returns the descriptions of the groups that do not get their verdict in time. */
    List<String> awaitVerdicts(Duration within) {
        return verdicts.await(within);
    }

    /** Runs the commands that the verdicts print, and returns the descriptions of the groups that do not recover in time. */
    List<String> applyCures(Duration within) {
        ExpectedVerdicts recoveries = new ExpectedVerdicts(stage);
        Predicate<JsonNode> hasCaughtUp = explanation -> explanation.get("lag").asLong() < 10
                && explanation.path("queues").findValues("offset").stream().anyMatch(offset -> offset.asLong() > 3);
        for (String group :
                List.of("stock-ordered-fails", "grpc-ordered-fails", "stock-poison-last", "stock-poison-full")) {
            stage.shell().ok(printedCommand(group) + " --yes");
            stage.feed(group, 1);
            recoveries.expect(group, "new-dead-letters", hasCaughtUp);
        }
        for (Client client : clients) {
            for (String group :
                    Stream.of("off", "revoked", "quota").map(client::group).toList()) {
                stage.shell().ok(printedCommand(group));
                recoveries.expect(group, "healthy");
            }
        }
        List<String> mismatches = new ArrayList<>(recoveries.await(within));
        Stream.of(
                        Map.entry(verdicts.commandOf("stock-hangs"), "poison"),
                        Map.entry(verdicts.commandOf("stock-retries-one"), "poison"),
                        Map.entry(verdicts.commandOf("stock-tag"), "stock-tag"),
                        Map.entry(verdicts.commandOf("stock-hot"), "127.0.0.1"),
                        Map.entry(verdicts.commandOf("stock-falls-behind"), "OUT PER SECOND"),
                        Map.entry(recoveries.commandOf("stock-ordered-fails"), "stock-ordered-fails"))
                .forEach(shows -> {
                    CommandRun run = stage.shell().run(shows.getKey(), "");
                    if (run.exitCode() != 0 || !(run.out() + run.err()).contains(shows.getValue())) {
                        mismatches.add("'" + shows.getKey() + "' should show " + shows.getValue() + ": " + run);
                    }
                });
        return mismatches;
    }

    private String printedCommand(String group) {
        return stage.explainByCommand(group).at("/findings/0/command").asText().replaceFirst("^ringmq ", "");
    }

    /** A stock consumer's next pull is at the offset behind the last message, and it has none while its buffer is full. */
    private void blockersThatNoPullPasses() {
        for (String group : List.of("stock-poison-last", "stock-poison-full")) {
            stage.fill(topic(group, 1), 1);
            verdicts.expect(group, "ordered-fails", blames(stage.poison(group)));
        }
        stage.fill("stock-poison-full", 1_500);
        startOrdered(stock, "stock-poison-last", "poison", "fail");
        startOrdered(stock, "stock-poison-full", "poison", "fail");
    }

    /** The ring alone takes such a queue for one that waits for its turn, for longer than the test waits. */
    private void blockersAmongSlowQueues() {
        String fails = topic("stock-slow-fails", QUEUES);
        verdicts.expect(fails, "ordered-fails", blames(stage.poison(fails)));
        verdicts.forbid(fails, "listener-hangs");
        stage.fill(fails, BACKLOG);
        startOrdered(stock, fails, "poison", "fail", "threads", QUEUES, "work-ms", 2_000);
        String hangs = topic("stock-slow-hangs", QUEUES);
        verdicts.expect(hangs, "listener-hangs", blames(stage.poison(hangs)));
        stage.fill(hangs, BACKLOG);
        stock.start(hangs, "poison", "hang", "threads", QUEUES, "work-ms", 1_000);
    }

    private String topic(String name, int queues) {
        stage.topic(name, queues);
        topics.add(name);
        return name;
    }

    private String fed(String name, int perSecond) {
        stage.feed(topic(name, QUEUES), perSecond);
        return name;
    }

    private void startOrdered(Client client, String group, Object... options) {
        if (client.equals(grpc)) {
            stage.shell().ok("group create " + group + " --ordered");
            // A group that an operator creates starts behind the messages that are staged for it.
            stage.admin().groups().reset(group, group, ResetTarget.earliest());
        }
        client.program.start(group, "a", client.orderedKind, options);
    }

    private void hangs() {
        stock.start(hanging("stock-hangs", STOCK_HANG), "poison", "hang");
        grpc.start(hanging("grpc-hangs", STOCK_HANG), "poison", "hang");
        for (Client client : clients) {
            startOrdered(client, hanging(client.group("ordered-hangs"), STOCK_HANG), "poison", "hang");
        }
        stage.pop(hanging("stock-pop-hangs", STOCK_HANG));
        stock.program.start("stock-pop-hangs", "a", "pop", "poison", "hang");
        sdk = stage.sdkConsumer(
                hanging("sdk-hangs", "TroubledGroups.hang"),
                message -> "poison".equals(message.tag()) ? hang() : ConsumeOutcome.CONSUMED);
    }

    private ConsumeOutcome hang() {
        return sdkOutcome.join();
    }

    private String hanging(String group, String frame) {
        Predicate<JsonNode> hasFrame =
                explanation -> explanation.at("/findings/0/stack").asText().contains(frame);
        verdicts.expect(
                group, "listener-hangs", blames(stage.poison(fed(group, 1))).and(hasFrame));
        return group;
    }

    /** Returns the condition that a verdict names a message and the group's only member. */
    private static Predicate<JsonNode> blames(String messageId) {
        return explanation -> argument(explanation, "message").equals(messageId)
                && argument(explanation, "client")
                        .equals(explanation.at("/consumers/0/id").asText("none"));
    }

    private static String argument(JsonNode explanation, String name) {
        return explanation.at("/findings/0/text/args/" + name).asText();
    }

    /** A batch of 16 takes 32 seconds, so its later messages are delivered again before they are acknowledged. */
    private void lateAcknowledgements() {
        String group = topic("grpc-late", 1);
        stage.fill(group, BACKLOG);
        verdicts.expect(group, "late-acknowledgements");
        for (String member : List.of("a", "b")) {
            grpc.program.start(group, member, "simple", "work-ms", 2_000, "invisible-ms", 10_000);
        }
    }

    private void failures(Client client) {
        String ordered = fed(client.group("ordered-fails"), 1);
        verdicts.expect(ordered, "ordered-fails", blames(stage.poison(ordered)));
        startOrdered(client, ordered, "poison", "fail");

        String one = fed(client.group("retries-one"), 1);
        verdicts.expect(one, "retry-loop", stage.poison(one));
        client.start(one, "poison", "fail");

        String all = fed(client.group("retries-all"), 1);
        verdicts.expect(all, "retry-loop");
        client.start(all, "fail-all", true);
    }

    private void filters(Client client) {
        String tag = fed(client.group("tag"), 1);
        verdicts.expect(tag, "filter-matches-nothing", "Paid", "Their tags: paid");
        client.start(tag, "expression", "Paid");

        String sql = fed(client.group("sql"), 1);
        verdicts.expect(sql, "filter-matches-nothing", "amount > 100");
        client.start(sql, "sql", "amount > 100");

        String different = fed(client.group("filters"), 1);
        verdicts.expect(different, "different-filters", "'paid'", "'shipped'");
        client.start(different, "expression", "paid");
        client.program.start(different, "b", client.kind, "expression", "shipped");
    }

    private void slowConsumers(Client client) {
        Object[] slow = {"threads", 1, "work-ms", SLOW_WORK_MS};
        String behind = fed(client.group("falls-behind"), 2 * SLOW_PER_SECOND);
        verdicts.expect(behind, "falls-behind");
        client.start(behind, slow);

        String catching = fed(client.group("catches-up"), 1);
        stage.fill(catching, BACKLOG);
        verdicts.expect(catching, "catches-up", TroubledGroups::hasPlausibleTime);
        client.start(catching, slow);

        String hot = topic(client.group("hot"), QUEUES);
        stage.feedOneKey(hot, 2 * SLOW_PER_SECOND);
        verdicts.expect(hot, "hot-queue");
        startOrdered(client, hot, "work-ms", SLOW_WORK_MS);

        String limited = fed(client.group("quota"), 5);
        stage.admin().groups().create(limited);
        stage.shell().ok("quota set group " + limited + " --messages-out 2");
        verdicts.expect(limited, "quota-reached", "messages-out");
        client.start(limited);
    }

    private static boolean hasPlausibleTime(JsonNode explanation) {
        double expectedSeconds = explanation.get("lag").asDouble() / (SLOW_PER_SECOND - 1);
        String remaining = argument(explanation, "remaining");
        long seconds = remaining.contains("d")
                ? Long.MAX_VALUE
                : Duration.parse("PT" + remaining).toSeconds();
        return seconds > expectedSeconds / 1.5 && seconds < expectedSeconds * 1.5;
    }

    /** These causes do not apply to gRPC consumers, which get unique ids and do not divide the queues among themselves. */
    private void memberships(GroupsProgram other) {
        stock.start(fed("stock-topics", 1));
        stock.program.start("stock-topics", "b", stock.kind, "topic", fed("stock-other-topic", 1));
        verdicts.expect("stock-topics", "different-topics");

        stock.program.start(fed("stock-twins", 1), "twin", stock.kind);
        other.start("stock-twins", "twin", stock.kind);
        verdicts.expect("stock-twins", "same-client-id", "@twin");

        stock.start(fed("mixed", 1));
        grpc.start("mixed");
        verdicts.expect("mixed", "pull-and-pop");

        stock.start(fed("stock-orders", 1));
        stock.program.start("stock-orders", "b", stock.orderedKind);
        verdicts.expect("stock-orders", "different-order");

        Credentials user =
                stage.secured().user("outdated", allow("Topic:outdated", "Sub"), allow("Group:outdated", "Sub"));
        other.start(
                fed("outdated", 1), "outdated", stock.kind, "user", user.accessKey(), "secret", "an-outdated-secret");
        verdicts.expect("outdated", "login-refused", "wrong secret");

        stage.feed(topic("stock-crowd", 1), 1);
        stock.start("stock-crowd");
        stock.program.start("stock-crowd", "b", stock.kind);
        verdicts.expect("stock-crowd", "idle-members");
    }

    private void startWithUser(Client client) {
        String group = fed(client.group("revoked"), 1);
        Credentials user = stage.secured().user(group, allow("Topic:" + group, "Sub"), allow("Group:" + group, "Sub"));
        client.program.start(group, group, client.kind, "user", user.accessKey(), "secret", user.secretKey());
    }

    /** Changes what has worked so far. */
    private void disturb(Client client) {
        List.of("gone", "off", "revoked").forEach(name -> client.program.awaitEvent("consuming", client.group(name)));
        client.program.stop(client.group("gone"), "a");
        verdicts.expect(client.group("gone"), "no-consumer");
        // The stock client keeps its connection for its other groups.
        verdicts.forbid(client.group("gone"), "unfinished-message");

        stage.admin().groups().create(client.group("off"));
        stage.shell().ok("group change " + client.group("off") + " --disable");
        verdicts.expect(client.group("off"), "consumption-off");

        String revoked = client.group("revoked");
        stage.shell().ok("acl remove " + revoked + " Topic:" + revoked + " --yes");
        verdicts.expect(revoked, "missing-right", "Topic:" + revoked);

        String refused = fed(client.group("refused"), 1);
        Credentials user = stage.secured().user(refused, allow("Topic:" + refused, "Sub"));
        client.program.start(refused, refused, client.kind, "user", user.accessKey(), "secret", user.secretKey());
        verdicts.expect(refused, "missing-right", "Group:" + refused);
    }

    private void startDoomed() {
        doomedStock.start(fed("stock-lock", 2), "doomed", "ordered");
        verdicts.expect("stock-lock", "lock-of-departed", "@doomed");

        stage.pop(fed("stock-batch", 1));
        verdicts.expect("stock-batch", "batch-of-departed", stage.poison("stock-batch"));
        doomedStock.start("stock-batch", "doomed", "pop", "poison", "hang");

        verdicts.expect("grpc-simple-batch", "batch-of-departed", stage.poison(fed("grpc-simple-batch", 1)));
        doomedGrpc.start("grpc-simple-batch", "doomed", "simple", "poison", "hang", "invisible-ms", 300_000);

        verdicts.expect("grpc-push-batch", "batch-of-departed", stage.poison(fed("grpc-push-batch", 1)));
        doomedGrpc.start("grpc-push-batch", "doomed", "push", "poison", "hang");
    }

    private void killDoomed() {
        doomedStock.awaitEvent("consuming", "stock-lock");
        doomedStock.awaitEvent("hanging", "stock-batch");
        doomedGrpc.awaitEvent("hanging", "grpc-simple-batch");
        doomedGrpc.awaitEvent("hanging", "grpc-push-batch");
        stock.program.start("stock-lock", "a", "ordered");
        stock.program.start("stock-batch", "a", "pop");
        grpc.program.start("grpc-simple-batch", "a", "simple");
        grpc.start("grpc-push-batch");
        stock.program.awaitEvent("consuming", "stock-batch");
        grpc.program.awaitEvent("consuming", "grpc-simple-batch");
        doomedStock.close();
        doomedGrpc.close();
    }

    @Override
    public void close() {
        topics.forEach(stage::stopFeeding);
        clients.forEach(client -> client.program.close());
        sdkOutcome.complete(ConsumeOutcome.CONSUMED);
        if (sdk != null) {
            sdk.close();
        }
    }
}
