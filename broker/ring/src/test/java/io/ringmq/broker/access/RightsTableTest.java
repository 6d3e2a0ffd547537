package io.ringmq.broker.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.twin.FakeConnection;
import io.ringmq.broker.twin.Reply;
import io.ringmq.namesrv.handler.NameserverGate;
import io.ringmq.namesrv.handler.NameserverHandlers;
import io.ringmq.namesrv.kv.KvFile;
import io.ringmq.namesrv.kv.KvStore;
import io.ringmq.namesrv.route.LiveRoutes;
import io.ringmq.remoting.access.Access.Effect;
import io.ringmq.remoting.access.Credentials;
import io.ringmq.remoting.body.StepBody;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.ForwardingPolicy;
import io.ringmq.remoting.transport.Gate;
import io.ringmq.remoting.transport.HandlerTable;
import io.ringmq.remoting.transport.RequestSpec;
import io.ringmq.remoting.transport.RequestSpec.Trait;
import io.ringmq.server.access.AuditLog;
import io.ringmq.server.access.DeniedException;
import io.ringmq.server.access.GuessLimit;
import io.ringmq.server.access.Right;
import io.ringmq.server.access.Rights;
import io.ringmq.store.GeneratedSection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Generates the tables of docs/reference/rights.md. Passes every request code through the gates of the broker and the
 * nameserver, and expects what those tables say.
 */
@Tag("slow")
class RightsTableTest {
    private static final List<String> ACTIONS = List.of("Pub", "Sub", "Create", "Update", "Delete", "Get", "List");
    private static final List<String> RESOURCES =
            List.of("Topic:t", "Topic:*", "Group:g", "Group:*", "Cluster:DefaultCluster");

    /** Names topic t and group g in every field where any request has them. */
    static final Map<String, String> FIELDS = Map.of(
            "topic",
            "t",
            "parentTopic",
            "t",
            "consumerGroup",
            "g",
            "group",
            "g",
            "groupName",
            "g",
            "srcGroup",
            "g",
            "destGroup",
            "g",
            "compareGroup",
            "g");

    static final byte[] BODY =
            ("{'topic':'t','consumerGroup':'g','groupName':'g','clientID':'c','clientId':'c','mode':'POP',"
                            + "'strategyName':'AVG','messageModel':'CLUSTERING','topicList':['t'],'groupNameList':['g'],"
                            + "'topicConfigList':[{'topicName':'t'}],'groupConfigList':[{'groupName':'g'}],"
                            + "'mqSet':[{'topic':'t','brokerName':'b','queueId':0}],"
                            + "'acks':[{'c':'g','t':'t','r':'0','so':0,'q':0,'rq':0,'pt':1,'it':1,'b':'AQ=='}],"
                            + "'consumerDataSet':[{'groupName':'g','subscriptionDataSet':[{'topic':'t','subString':'*'}]}]}")
                    .replace('\'', '"')
                    .getBytes(StandardCharsets.UTF_8);

    private final SecuredRing secured = new SecuredRing();
    private int users;

    private record Row(String needs, String audit) {}

    /**
     * A kind of caller.
     *
     * @param meets whether the caller satisfies one of the conditions that a row joins with "and"
     */
    private record Persona(String name, UnaryOperator<Command> signer, Predicate<String> meets) {}

    @AfterEach
    void close() {
        secured.close();
    }

    @ParameterizedTest
    @EnumSource
    void theManualListsEveryRow(RequestSpec.Server server) throws IOException, DeniedException {
        boolean ring = server == RequestSpec.Server.RING;
        Map<String, StringJoiner> requests = new LinkedHashMap<>();
        for (RequestSpec spec : RequestSpec.ALL) {
            if (spec.server() == server) {
                Rights.Rule rule = (ring ? Rights.BROKER : Rights.NAMESERVER).of(spec.code());
                Command request = Command.request(spec.code(), FIELDS).withBody(body(spec.code()));
                String audit = rule.effect() == Effect.TRAFFIC ? "" : Right.displayName(rule.effect()) + "s ";
                String cells = (ring ? (needsLeader(spec) ? "yes | " : "| ") : "") + needs(rule, request) + " | "
                        + audit.toLowerCase(Locale.ROOT) + "|";
                requests.computeIfAbsent(cells, any -> new StringJoiner(", "))
                        .add(AuditLog.nameOf(request) + " (" + spec.code() + ")");
            }
        }
        StringBuilder table = new StringBuilder(
                ring
                        ? "| requests | leader | needs | audit |\n| --- | --- | --- | --- |\n"
                        : "| requests | needs | audit |\n| --- | --- | --- |\n");
        requests.forEach((cells, names) -> table.append("| " + names + " | " + cells + "\n"));
        GeneratedSection.check("docs/reference/rights.md", ring ? "broker" : "nameserver", table.toString());
    }

    private static boolean needsLeader(RequestSpec spec) {
        return spec.forwarding() != ForwardingPolicy.NONE
                && spec.forwarding() != ForwardingPolicy.PREFER_LEADER
                && Collections.disjoint(spec.traits(), Set.of(Trait.BY_HANDLER, Trait.ONE_ADDRESS));
    }

    private String needs(Rights.Rule rule, Command request) {
        String rights = secured.gate().accounts().rights(rule, request).stream()
                .map(right -> right.toString()
                        .replaceAll(":[tg]$|(?<=Cluster):\\*", "")
                        .replace("DefaultCluster", "CLUSTER"))
                .distinct()
                .collect(Collectors.joining(" and "));
        return switch (rule.level()) {
            case ANYBODY -> "nothing";
            case USER -> rights.isEmpty() ? "a user" : rights;
            case SUPER_USER -> "a super user";
            case ADMIN_KEY -> "the admin key";
        };
    }

    @Test
    void exactlyTheServedRequestCodesHaveARow(@TempDir Path directory) throws IOException {
        HandlerTable nameserver = NameserverHandlers.table(
                new LiveRoutes(() -> 0), KvStore.open(new KvFile(directory.resolve("kv"))), Map.of());
        assertEquals(
                new TreeSet<>(secured.ring.ring().handlers().codes()),
                documented("Broker").keySet());
        assertEquals(new TreeSet<>(nameserver.codes()), documented("Nameserver").keySet());
        assertEquals(Rights.BROKER.codes(), documented("Broker").keySet());
        assertEquals(Rights.NAMESERVER.codes(), documented("Nameserver").keySet());
    }

    @ParameterizedTest
    @ValueSource(strings = {"Broker", "Nameserver"})
    void checksEveryCodeAsAnonymousPublisherSubscriberAndAdministrator(String server) throws IOException {
        Map<Integer, Row> rows = documented(server);
        Gate gate = gate(server);
        for (Persona persona : List.of(
                new Persona("nobody", request -> request, "nothing"::equals),
                new Persona("a wrong key", Credentials.of("root", "guessed")::sign, "nothing"::equals),
                user(List.of("Pub Topic:t")),
                user(List.of("Sub Topic:t", "Sub Group:g")),
                new Persona("administrator", SecuredRing.ROOT::sign, need -> !need.equals("the admin key")),
                keyHolder())) {
            secured.auditClock.advance(GuessLimit.WINDOW_MS);
            IntStream.concat(IntStream.rangeClosed(0, 65_535), IntStream.rangeClosed(200_000, 200_200))
                    .forEach(code -> compare(gate, persona, code, rows.get(code)));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Broker", "Nameserver"})
    void checksEveryRowWithEachRightAndEachPairOfRights(String server) throws IOException {
        List<Persona> personas =
                new ArrayList<>(List.of(user(List.of("All Topic:other", "All Group:other", "All Cluster:other"))));
        for (String action : ACTIONS) {
            RESOURCES.forEach(resource -> personas.add(user(List.of(action + " " + resource))));
            ACTIONS.forEach(other -> personas.add(user(List.of(action + " Topic:t", other + " Group:g"))));
        }
        Gate gate = gate(server);
        documented(server).forEach((code, row) -> personas.forEach(persona -> compare(gate, persona, code, row)));
    }

    private void compare(Gate gate, Persona persona, int code, @Nullable Row row) {
        secured.audit.clear();
        Command response = pass(
                gate,
                persona.signer.apply(Command.request(code, FIELDS).withBody(body(code))),
                secured.ring.connection);
        Supplier<String> what = () -> "code " + code + " as " + persona.name + ": " + response.remark();
        if (row == null) {
            assertEquals(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, response.code(), what);
        } else if (Stream.of(row.needs.split(" and ")).allMatch(persona.meets)) {
            assertEquals(ResponseCode.SUCCESS, response.code(), what);
            assertEquals(
                    row.audit.toUpperCase(Locale.ROOT),
                    secured.audit.isEmpty() ? "" : secured.lastAudited().split(" ")[0],
                    what);
        } else {
            assertEquals(ResponseCode.NO_PERMISSION, response.code(), what);
        }
    }

    /** Returns {@link #BODY}, or a body that names topic t if the request's body is not JSON. */
    static ByteBuffer body(int code) {
        return code == RequestCode.COMMIT_STEP
                ? StepBody.of(new StepBody.Write("t", "k", StepBody.Kind.PUT, ByteBuffer.allocate(0), 0, 0))
                        .encode()
                : ByteBuffer.wrap(BODY);
    }

    private static Command pass(Gate gate, Command request, FakeConnection from) {
        return SecuredRing.through(
                        gate,
                        request,
                        from,
                        (admitted, responder) -> responder.reply(admitted.reply(ResponseCode.SUCCESS, null)))
                .response();
    }

    private Gate gate(String server) {
        if (server.equals("Broker")) {
            return secured.gate();
        }
        Gate gate = new NameserverGate(TestRing.ADMIN_KEY, true, secured.control.audit(), secured.ring.timer);
        Command change = SecuredRing.ROOT.sign(Command.request(RequestCode.PUT_KV_CONFIG, Map.of()));
        assertEquals(
                ResponseCode.SERVICE_NOT_AVAILABLE,
                pass(gate, change, secured.ring.connection).code(),
                "without a broker");
        FakeConnection broker = new FakeConnection(1);
        HandlerTable requests = secured.node().nameserverHandlers().build();
        broker.client = request -> {
            Reply reply = new Reply(broker);
            Objects.requireNonNull(requests.find(request.code())).handler().handle(request, reply);
            return CompletableFuture.completedFuture(reply.response());
        };
        // The second one is queried first and does not respond.
        for (FakeConnection registering : List.of(broker, new FakeConnection(2))) {
            pass(gate, secured.asNode(Command.request(RequestCode.REGISTER_BROKER, Map.of())), registering);
        }
        return gate;
    }

    private Persona keyHolder() {
        return new Persona(
                "the admin key",
                request -> TestRing.signed(request, secured.ring.timer.millis(), secured.nonces.nextLong()),
                need -> true);
    }

    private Persona user(List<String> grants) {
        Credentials credentials = secured.user(
                "u" + users++, grants.stream().map(grant -> "Allow " + grant).toArray(String[]::new));
        return new Persona(grants.toString(), credentials::sign, need -> {
            String[] parts = need.replace("CLUSTER_REPLY_TOPIC", "*").split(" on ");
            return parts.length == 1
                    ? need.equals("nothing") || need.equals("a user")
                    : Stream.of(parts[0].split(" or "))
                            .anyMatch(action ->
                                    grants.stream().anyMatch(grant -> grant.startsWith(action + " " + parts[1])));
        });
    }

    private static Map<Integer, Row> documented(String server) throws IOException {
        String section = Files.readString(Path.of("../../docs/reference/rights.md"))
                .split("\n## " + server + "\n")[1]
                .split("\n## ")[0];
        Map<Integer, Row> rows = new TreeMap<>();
        section.lines()
                .filter(line -> line.matches("\\| [A-Z].*"))
                .map(line -> line.split("\\|"))
                .forEach(cells -> {
                    for (String code : cells[1].split(",")) {
                        Row row = new Row(cells[cells.length - 2].strip(), cells[cells.length - 1].strip());
                        assertNull(rows.put(Integer.valueOf(code.replaceAll(".*\\(|\\).*", "")), row), code);
                    }
                });
        return rows;
    }
}
