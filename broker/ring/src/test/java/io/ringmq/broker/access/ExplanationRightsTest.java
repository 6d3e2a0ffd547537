package io.ringmq.broker.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ringmq.admin.doctor.Doctor;
import io.ringmq.broker.lite.LiteRing;
import io.ringmq.broker.ring.Entry;
import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.state.OffsetCommit;
import io.ringmq.broker.state.Records;
import io.ringmq.broker.twin.InMemoryRings;
import io.ringmq.remoting.access.Access.Level;
import io.ringmq.remoting.access.Action;
import io.ringmq.remoting.access.Credentials;
import io.ringmq.remoting.cluster.ClusterException;
import io.ringmq.remoting.cluster.Rings;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.server.access.Caller;
import io.ringmq.server.access.Right;
import io.ringmq.server.explain.Finding;
import io.ringmq.server.explain.GroupExplainer;
import io.ringmq.server.explain.History;
import io.ringmq.server.explain.MessageExplainer;
import io.ringmq.server.explain.MessageFacts;
import io.ringmq.server.explain.Senders;
import io.ringmq.server.explain.Story;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ExplanationRightsTest {
    private final SecuredRing secured = new SecuredRing();
    private final Credentials shop = secured.user("shop", "Allow Sub,Pub Topic:orders", "Allow Sub Group:billing");

    @BeforeEach
    void fill() {
        secured.ring.createTopic("orders", 1);
        secured.ring.createTopic("secret", 1);
        secured.sendAs(shop, "orders");
        secured.ring.propose(Records.commitOffsets(
                List.of(new OffsetCommit("billing", "orders", 0, 0), new OffsetCommit("secret", "orders", 0, 0))));
    }

    @AfterEach
    void close() {
        secured.close();
    }

    private Rings as(Credentials user) {
        return InMemoryRings.of(request -> secured.call(user.sign(request)));
    }

    private Story story(Credentials user) {
        long position = secured.ring.messages("orders").get(0).physicalOffset();
        return new MessageExplainer(as(user)).stored(InMemoryRings.RING, "orders", position, "");
    }

    private static void assertForbidden(Runnable question) {
        assertEquals(
                ClusterException.Reason.FORBIDDEN,
                assertThrows(ClusterException.class, question::run).reason());
    }

    @Test
    void aStoryHasOnlyTheGroupsAndSendersThatTheUserMaySee() {
        assertEquals(
                List.of("billing"),
                story(shop).groups().stream()
                        .map(MessageFacts.GroupState::group)
                        .toList());
        assertEquals(1, story(shop).totalGroups());
        assertEquals(2, story(shop).events().size());
        assertEquals(2, story(SecuredRing.ROOT).totalGroups());
        assertEquals(
                "The sender is user shop.",
                story(SecuredRing.ROOT).events().get(1).text().text());
    }

    @Test
    void questionsAboutWhatAUserMayNotSeeAreRefused() {
        assertForbidden(() -> GroupExplainer.explain(as(shop), "secret", false));
        assertForbidden(() -> Senders.of(as(shop), "orders"));
        assertForbidden(() -> History.of(as(shop), new History.Query("secret", "")));
        assertForbidden(() -> History.of(as(shop), new History.Query("", "secret")));
        secured.call(shop.sign(Command.request(RequestCode.INSPECT_OUTLOOK, Map.of())))
                .response(ResponseCode.NO_PERMISSION);
        assertEquals(
                List.of(),
                History.of(as(shop), new History.Query("", "billing")).points());
    }

    @Test
    void aRefusedPatternIsNeverAdvisedAsARight() {
        secured.grant("shop", "Allow Sub Group:cg");
        secured.call(shop.sign(Command.request(RequestCode.PULL_MESSAGE, TestRing.pullHeader("*", 0, "*"))))
                .response(ResponseCode.NO_PERMISSION);
        assertThrows(ClusterException.class, () -> GroupExplainer.explain(as(SecuredRing.ROOT), "cg", false));
    }

    @Test
    void aRefusedRouteConcernsOnlyTheGroupsThatItsUserMayConsumeAs() {
        Credentials billing = secured.user("billing", "Allow Sub Group:billing");
        List<Right> route = List.of(Right.onTopic("orders", List.of(Action.PUB, Action.SUB, Action.GET)));
        secured.ring.timer.advance(60_000);
        secured.gate()
                .authorizer()
                .authorize(
                        new Caller(billing.accessKey(), "127.0.0.1", null),
                        new Authorizer.Requirements("QueryRoute", Level.USER, () -> route));
        assertEquals(
                "ringmq acl allow billing Sub Topic:orders",
                GroupExplainer.explain(as(SecuredRing.ROOT), "billing", false)
                        .findings()
                        .get(0)
                        .command());
        assertEquals(
                "no-consumer",
                GroupExplainer.explain(as(SecuredRing.ROOT), "secret", false)
                        .findings()
                        .get(0)
                        .text()
                        .code());
    }

    @Test
    void aMissingRightIsTheVerdictUntilItIsGranted() {
        secured.call(shop.sign(Command.request(RequestCode.PULL_MESSAGE, TestRing.pullHeader("orders", 0, "*"))))
                .response(ResponseCode.NO_PERMISSION);
        assertEquals(
                "ringmq acl allow shop Sub Group:cg",
                GroupExplainer.explain(as(SecuredRing.ROOT), "cg", false)
                        .findings()
                        .get(0)
                        .command());
        secured.grant("shop", "Allow Sub Group:cg");
        assertEquals(
                ClusterException.Reason.NOT_FOUND,
                assertThrows(ClusterException.class, () -> GroupExplainer.explain(as(SecuredRing.ROOT), "cg", false))
                        .reason());
    }

    private void failToLogIn(String user, String group) {
        Command request = Command.request(RequestCode.GET_CONSUMER_LIST_BY_GROUP, Map.of("consumerGroup", group));
        secured.call(Credentials.of(user, "an-outdated-secret").sign(request)).response(ResponseCode.NO_PERMISSION);
    }

    private static List<String> texts(List<Finding> findings) {
        return findings.stream().map(finding -> finding.text().text()).toList();
    }

    @Test
    void aWrongSecretIsTheVerdictOnAGroupThatItsConsumerCouldNotCreate() {
        failToLogIn("shop", "invoicing");

        assertEquals(
                List.of("A consumer of group invoicing at 127.0.0.1 cannot log in as user shop: wrong secret."),
                texts(GroupExplainer.explain(as(SecuredRing.ROOT), "invoicing", false)
                        .findings()));
    }

    @Test
    void theDoctorNamesAClientThatKeepsFailingButNoUnknownName() {
        Supplier<List<String>> logins = () -> texts(new Doctor(as(SecuredRing.ROOT), null, Clock.systemUTC())
                .checkup().findings().stream()
                        .filter(finding -> finding.text().code().equals("failed-logins"))
                        .toList());
        failToLogIn("a-secret-in-the-wrong-field", "invoicing");
        assertEquals(List.of(), logins.get());

        secured.ring.timer.advance(20_000);
        failToLogIn("a-secret-in-the-wrong-field", "invoicing");
        assertEquals(List.of("A client at 127.0.0.1 cannot log in as user ?: unknown user."), logins.get());

        secured.ring.timer.advance(120_000);
        assertEquals(List.of(), logins.get());
    }

    @Test
    void anOperatorsMistypedSecretIsNoConsumer() {
        assertForbidden(() ->
                GroupExplainer.explain(as(Credentials.of(SecuredRing.ROOT.accessKey(), "mistyped")), "billing", false));

        assertEquals(
                List.of(),
                GroupExplainer.explain(as(SecuredRing.ROOT), "billing", false).findings().stream()
                        .filter(finding -> finding.text().code().contains("login"))
                        .toList());
    }

    @Test
    void aBlockedLiteTopicIsReportedWithoutItsNameToAUserWhoMayNotReadItsParent() {
        Credentials watcher = secured.user("watcher", "Allow Get Group:" + LiteRing.GROUP);
        LiteRing lite = new LiteRing(secured.ring, Entry.LEADER);
        lite.subscribe("one", "a");
        lite.send("a0");
        for (int attempt = 1; attempt <= 3; attempt++) {
            secured.ring.timer.advance(LiteRing.INVISIBLE_MS + 100);
            assertEquals(1, lite.receive("one").size());
        }
        Finding verdict = GroupExplainer.explain(as(watcher), LiteRing.GROUP, false)
                .findings()
                .getFirst();
        assertEquals("lite-blocked", verdict.text().code());
        assertEquals("?", verdict.text().args().get("liteTopic"));
        assertNull(verdict.discardCommand());
    }
}
