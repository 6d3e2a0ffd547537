package io.ringmq.broker.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.quota.TestQuotas;
import io.ringmq.broker.twin.Reply;
import io.ringmq.remoting.access.Credentials;
import io.ringmq.remoting.body.AccessBodies.UserBody;
import io.ringmq.remoting.cluster.QuotaRules;
import io.ringmq.remoting.cluster.QuotaRules.Kind;
import io.ringmq.remoting.cluster.QuotaRules.Rate;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the quotas of users, through the gate. */
class UserQuotaTest {
    private final SecuredRing secured = new SecuredRing();
    private final Credentials shop = secured.user("shop", "Allow Pub,Sub Topic:*");

    @AfterEach
    void close() {
        secured.close();
    }

    private Reply limit(Credentials caller, String user, long bytesPerSecond) {
        return secured.call(caller.sign(TestQuotas.request(Kind.USER, user, Rate.BYTES_IN, bytesPerSecond)));
    }

    private Reply send(Credentials user, String topic) {
        return secured.call(user.sign(SecuredRing.send(topic, "")));
    }

    @Test
    void aQuotaCoversAllTopicsOfItsUserAndNoOtherUser() {
        secured.ring.createTopic("a", 1);
        secured.ring.createTopic("b", 1);
        limit(SecuredRing.ROOT, "shop", 1_000).response(ResponseCode.SUCCESS);
        assertTrue(secured.lastAudited().contains("bytesIn=1000 kind=user name=shop"), secured.lastAudited());
        send(shop, "a").response(ResponseCode.SUCCESS);
        send(shop, "b").assertPending();
        send(SecuredRing.ROOT, "b").response(ResponseCode.SUCCESS);
    }

    @Test
    void aUserCannotLiftItsOwnQuota() {
        limit(shop, "shop", QuotaRules.UNLIMITED).response(ResponseCode.NO_PERMISSION);
    }

    @Test
    void anOperatorOverItsQuotaCanLiftIt() {
        limit(SecuredRing.ROOT, "root", 1).response(ResponseCode.SUCCESS);
        send(SecuredRing.ROOT, "a").assertPending();
        limit(SecuredRing.ROOT, "root", QuotaRules.UNLIMITED).response(ResponseCode.SUCCESS);
        send(SecuredRing.ROOT, "a").response(ResponseCode.SUCCESS);
    }

    @Test
    void aQuotaIsDeletedWithItsUser() {
        limit(SecuredRing.ROOT, "shop", 1).response(ResponseCode.SUCCESS);
        secured.change(RequestCode.AUTH_DELETE_USER, new UserBody("shop", null, null, null))
                .response(ResponseCode.SUCCESS);
        assertEquals(List.of(), TestQuotas.list(secured.ring));
    }
}
