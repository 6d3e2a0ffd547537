package io.ringmq.broker.access;

import static io.ringmq.broker.access.SecuredRing.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.ring.RingParts;
import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.state.ApplyListener;
import io.ringmq.broker.state.Entry;
import io.ringmq.broker.state.ResultSink;
import io.ringmq.broker.twin.Reply;
import io.ringmq.remoting.access.Action;
import io.ringmq.remoting.access.Credentials;
import io.ringmq.remoting.body.AccessBodies.UserBody;
import io.ringmq.remoting.header.AccessHeaders.UserHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.CommandException;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.server.access.Right;
import io.ringmq.server.admin.AdminKey;
import io.ringmq.store.state.MemoryStateStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UserTableTest {
    private final SecuredRing secured = new SecuredRing();

    @AfterEach
    void close() {
        secured.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "false | Allow Sub Topic:orders; Allow Pub Group:orders; Allow Pub Topic:order",
                "true  | Allow All *",
                "false | Allow All *; Deny Pub Topic:*",
                "true  | Deny Pub Topic:*; Allow Pub Topic:o*",
                "false | Allow Pub Topic:o*; Deny All Topic:ord*",
                "true  | Deny Pub Topic:orders*; Allow Pub Topic:orders",
                "true  | Deny Sub Topic:orders; allow PUB topic:*",
                "true  | Deny Pub Topic:orders 192.0.2.128/25 ::/0; Allow Pub * 192.0.2.0/25",
                "false | Allow Pub * 192.0.2.6; Allow Pub Topic:* 192.0.2.4/31",
                "true  | Default Deny Pub Topic:orders; Allow Pub *",
                "true  | Default Allow Pub Topic:*; Deny Sub Topic:*"
            })
    void theMostSpecificPolicyDecides(boolean allowed, String written) {
        List<Policy> policies = new ArrayList<>();
        for (String each : written.split("; ")) {
            policies.add(Policy.of(
                    each.startsWith("Default") ? "Default" : null, SecuredRing.entry(each.replace("Default ", ""))));
        }
        for (int order = 0; order < 2; order++) {
            assertEquals(
                    allowed,
                    new User("u", false, true, "", policies)
                            .has(Right.onTopic("orders", List.of(Action.PUB)), "192.0.2.7"));
            Collections.reverse(policies);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Allow Pub orders",
                "Allow Pub Topic:",
                "Allow Pub Topic:a*b",
                "Allow Pub Queue:a",
                "Allow Write *",
                "Maybe Pub *",
                "Allow Pub * localhost",
                "Allow Pub * 192.0.2.*",
                "Allow Pub * 192.0.2.0/33"
            })
    void anInvalidPolicyIsRefused(String written) {
        assertThrows(IllegalArgumentException.class, () -> Policy.of(null, SecuredRing.entry(written)));
    }

    @Test
    void twoSecretsAreValidWhileOneIsReplaced() {
        Credentials old = secured.user("shop", "Allow Pub *");
        Credentials next = Credentials.of("shop", "next-secret");
        for (int replica = 0; replica < 3; replica++) {
            secured.change(RequestCode.AUTH_UPDATE_USER, new UserBody("shop", "also:next-secret", null, null))
                    .response(ResponseCode.SUCCESS);
        }
        assertEquals(List.of(0, 0), List.of(secured.sendAs(old, "t"), secured.sendAs(next, "t")));
        secured.change(RequestCode.AUTH_UPDATE_USER, new UserBody("shop", "next-secret", null, null))
                .response(ResponseCode.SUCCESS);
        assertEquals(List.of(16, 0), List.of(secured.sendAs(old, "t"), secured.sendAs(next, "t")));
    }

    @Test
    void policiesSurviveRepeatedCreationButNotDeletion() {
        Credentials shop = secured.user("shop", "Allow Pub *");
        secured.user("shop");
        secured.change(RequestCode.AUTH_CREATE_USER, new UserBody("shop", "another-secret", null, null))
                .response(ResponseCode.INVALID_PARAMETER);
        assertEquals(ResponseCode.SUCCESS, secured.sendAs(shop, "t"));
        secured.change(RequestCode.AUTH_DELETE_USER, new UserBody("shop", null, null, null))
                .response(ResponseCode.SUCCESS);
        assertEquals(ResponseCode.NO_PERMISSION, secured.sendAs(secured.user("shop"), "t"));
    }

    @Test
    void aChangeDoesNotUndoAConcurrentOne() {
        secured.user("shop");
        UserTable users = secured.ring.parts().users();
        User disabled = new User("shop", false, false, "", List.of());
        secured.ring.beforeNextProposal(
                () -> secured.ring.propose(new UserCommand.Put(users.revision("shop"), disabled).toRecord()));
        secured.grant("shop", "Allow Pub *");
        User after = Objects.requireNonNull(users.find("shop"));
        assertFalse(after.enabled());
        assertEquals("[Allow Pub on *]", after.policies().toString());
        assertTrue(
                secured.lastAudited().matches("CHANGES .*root.*127.0.0.1.*AUTH_UPDATE_ACL.*User:shop.*Allow Pub on.*"),
                secured::lastAudited);
    }

    @Test
    void changesWaitInABoundedQueueWhileOneIsInFlight() {
        List<Reply> replies = new ArrayList<>();
        secured.ring.beforeNextProposal(() -> {
            // The first is invalid, which must not block the others.
            replies.add(createWithoutWorker(""));
            for (int i = 1; i < 1_023; i++) {
                replies.add(createWithoutWorker("user-" + i));
            }
            assertEquals(1, secured.ring.parts().users().count());
            CommandException full = assertThrows(CommandException.class, () -> createWithoutWorker("one-too-many"));
            assertEquals(ResponseCode.SYSTEM_BUSY, full.responseCode());
        });

        secured.user("shop");

        replies.remove(0).response(ResponseCode.INVALID_PARAMETER);
        replies.forEach(reply -> reply.response(ResponseCode.SUCCESS));
    }

    @Test
    void aChangeThatHasWaitedTooLongIsRefused() {
        List<Reply> late = new ArrayList<>();
        secured.ring.beforeNextProposal(() -> {
            late.add(createWithoutWorker("late"));
            secured.ring.timer.advance(2_501);
        });

        secured.user("shop");

        late.get(0).response(ResponseCode.SYSTEM_BUSY);
    }

    @Test
    void aFormerLeaderDoesNotJudgeQueuedChanges() {
        List<Reply> queued = new ArrayList<>();
        secured.ring.beforeNextProposal(() -> {
            queued.add(createWithoutWorker("root"));
            secured.ring.stepDown();
        });

        createWithoutWorker("shop");

        queued.get(0).response(ResponseCode.SERVICE_NOT_AVAILABLE);
    }

    /** Calls the handler at once, as a second worker would. */
    private Reply createWithoutWorker(String name) {
        Command request = Command.request(RequestCode.AUTH_CREATE_USER, new UserHeader(name))
                .withBody(new UserBody(name, "a-long-secret", null, null).encode());
        Reply reply = new Reply(secured.ring.connection);
        Objects.requireNonNull(secured.ring.ring().handlers().find(request.code()))
                .handler()
                .handle(request, reply);
        return reply;
    }

    @Test
    void aSealedSecretServesTheSameUserInAnotherRing() {
        Credentials shop = secured.user("shop");
        UserBody shown = UserBody.decode(
                secured.call(ROOT.sign(Command.request(RequestCode.AUTH_GET_USER, new UserHeader("shop"))))
                        .response(ResponseCode.SUCCESS)
                        .body());
        assertFalse(String.valueOf(shown.password()).contains(shop.secretKey()));
        try (SecuredRing other = new SecuredRing()) {
            other.change(RequestCode.AUTH_CREATE_USER, new UserBody("thief", shown.password(), null, null))
                    .response(ResponseCode.INVALID_PARAMETER);
            other.change(RequestCode.AUTH_CREATE_USER, shown).response(ResponseCode.SUCCESS);
            other.grant("shop", "Allow Pub *");
            assertEquals(ResponseCode.SUCCESS, other.sendAs(shop, "t"));
        }
    }

    @Test
    void secretsSurviveRotationOfTheAdminKey() {
        Credentials shop = secured.user("shop", "Allow Pub *");
        AdminKey next = AdminKey.of("n".repeat(32));
        secured.restartWith(next);
        assertEquals(ResponseCode.NO_PERMISSION, secured.sendAs(shop, "t"));
        assertTrue(secured.lastAudited().contains("secondAdminKeyFile"));
        secured.restartWith(next.alsoAccepting(TestRing.ADMIN_KEY));
        secured.restartWith(next);
        assertEquals(List.of(0, 0), List.of(secured.sendAs(shop, "t"), secured.sendAs(ROOT, "t")));
    }

    @Test
    void theFirstUserIsNotRecreatedAndTheLastSuperUserCannotBeRemoved() {
        UserBody root = new UserBody("root", null, "Normal", null);
        secured.change(RequestCode.AUTH_UPDATE_USER, root).response(ResponseCode.INVALID_PARAMETER);
        secured.change(RequestCode.AUTH_DELETE_USER, root).response(ResponseCode.INVALID_PARAMETER);
        secured.change(RequestCode.AUTH_CREATE_USER, new UserBody("heir", "secret-of-heir", "Super", null))
                .response(ResponseCode.SUCCESS);
        secured.change(RequestCode.AUTH_DELETE_USER, root).response(ResponseCode.SUCCESS);
        secured.restartWith(TestRing.ADMIN_KEY);
        assertEquals(ResponseCode.NO_PERMISSION, secured.sendAs(ROOT, "t"));
    }

    @ParameterizedTest
    @CsvSource({"3003,,", "3002,Normal,", "3002,,disable"})
    void concurrentChangesLeaveOneSuperUser(int code, @Nullable String type, @Nullable String status) {
        secured.change(RequestCode.AUTH_CREATE_USER, new UserBody("heir", "secret-of-heir", "Super", null))
                .response(ResponseCode.SUCCESS);
        long revision = secured.ring.parts().users().revision("heir");
        secured.ring.beforeNextProposal(
                () -> secured.ring.propose(new UserCommand.Delete(revision, "heir").toRecord()));

        secured.change(code, new UserBody("root", null, type, status)).response(ResponseCode.INVALID_PARAMETER);

        assertEquals(ResponseCode.SUCCESS, secured.sendAs(ROOT, "t"));
    }

    @Test
    void usersSurviveAReload() {
        MemoryStateStore store = new MemoryStateStore();
        RingParts applied = RingParts.load(store, ApplyListener.NONE);
        Entry.of(1, 1_000, SecuredRing.records()).applyTo(applied, ResultSink.NONE);
        applied.fold().endOfRun();
        UserTable loaded = UserTable.load(store, applied.shared()::featureLevel);
        assertEquals(applied.users().revision("u"), loaded.revision("u"));
        assertEquals(
                "[Deny Pub on Topic:t* from [::1] by default]",
                Objects.requireNonNull(loaded.find("u")).policies().toString());
    }
}
