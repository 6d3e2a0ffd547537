package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringmq.client.TlsOptions;
import io.ringmq.client.consumer.ConsumeOutcome;
import io.ringmq.client.consumer.PushConsumer;
import io.ringmq.client.consumer.StartPosition;
import io.ringmq.client.producer.Message;
import io.ringmq.client.transaction.Decision;
import io.ringmq.client.transaction.TransactionalProducer;
import io.ringmq.cluster.ClusterSpec;
import io.ringmq.remoting.access.Credentials;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Makes every request of the OpenAPI description on a secured cluster, and holds the responses against it. */
class OpenApiIT {
    private static final String TOPIC = "{'name':'orders'}";
    private static final String GROUP = "{'name':'billing'}";

    @AutoClose
    private final ClusterHarness harness = ClusterHarness.start(
            "openapi", spec -> ClusterHarness.calm(spec.withHttp().secured()));

    private final ClusterSpec spec = harness.cluster().spec();
    private final Credentials admin;
    private final OpenApiClient api;

    OpenApiIT() throws IOException {
        admin = Credentials.read(spec.security().superUserFile());
        api = new OpenApiClient(harness.cluster(), admin);
    }

    @Test
    void everyOperationRespondsAsDescribed() {
        api.call("POST /actions/create-topic", "{'name':'orders','queues':1,'retention':'default','rings':['ring-0']}");
        api.call("POST /actions/create-group", "{'name':'billing','maxRetries':0}");
        JsonNode sent = api.call(
                "POST /actions/send",
                "{'topic':'orders','body':{'n':1},'tag':'paid','keys':['k'],'properties':{'a':'b'}}");
        try (PushConsumer failing = failingConsumer()) {
            deadLetters();
            JsonNode clients = api.having("GET /group/clients", GROUP, "/clients/items/0");
            api.call(
                    "GET /group/threads",
                    "{'name':'billing','client':%s}".formatted(clients.at("/clients/items/0/id")));
            api.having("GET /group/explain", GROUP, "/consumers/0");
        }
        messages(sent);
        timers();
        transactions();
        topicsAndGroups();
        liteTopics();
        tables();
        usersAndQuotas();
        cluster();
        deletions();
        operations();
        assertEquals(Set.of(), api.untried(), "make these requests in this test");
        aResponseThatDiffersIsNoticed(sent);
    }

    private PushConsumer failingConsumer() {
        return PushConsumer.builder()
                .nameservers(spec.namesrvAddress())
                .tls(TlsOptions.trusting(spec.security().authority()))
                .credentials(admin)
                .group("billing")
                .subscribe("orders", "*")
                .startAt(StartPosition.EARLIEST)
                .maxReconsumeTimes(0)
                .listener(message -> ConsumeOutcome.RETRY_LATER)
                .start();
    }

    private void deadLetters() {
        JsonNode letter = api.having("GET /dead-letters", "{'group':'billing','open':true}", "/items/0")
                .at("/items/0");
        api.call("GET /dead-letters/export", "{'group':'billing','format':'json'}");
        api.call("GET /dead-letters/export", "{'group':'billing'}");
        api.having("GET /overview", "{'since':'15m ago'}", "/attention/0/link");
        for (String action : List.of("resend", "dismiss")) {
            api.call(
                    "POST /actions/" + action,
                    "{'group':'billing','messages':[{'ring':'ring-0','position':%s},{'ring':'ring-0','position':1}]}"
                            .formatted(letter.path("position")));
            api.call("POST /actions/" + action + "-all", "{'group':'billing'}");
        }
    }

    private void messages(JsonNode sent) {
        String place = "{'topic':'orders','ring':'ring-0','position':%s}".formatted(sent.path("position"));
        api.having("GET /messages/by-id", "{'topic':'orders','id':%s}".formatted(sent.path("id")), "/items/0");
        api.having("GET /messages/by-key", "{'topic':'orders','key':'k'}", "/items/0");
        api.having("GET /messages/by-time", "{'topic':'orders','order':'desc','from':0}", "/items/0");
        api.having(
                "GET /messages/by-position", "{'topic':'orders','ring':'ring-0','queue':0,'offset':'0'}", "/items/0");
        api.call("POST /actions/send", "{'topic':'orders','body':'/w==','encoding':'base64'}");
        api.having("GET /messages/tail", "{'topic':'orders'}", "/items/1");
        api.having("GET /message", place, "/replicas/0");
        api.having("GET /message/groups", place, "/items/0");
        api.having("GET /message/story", place, "/groups/0");
    }

    private void timers() {
        JsonNode timed = api.call("POST /actions/send", "{'topic':'orders','body':'later','delaySeconds':'2 hours'}");
        String timer = "{'topic':'orders','ring':'ring-0','dueAt':" + timed.path("dueAt");
        api.having("GET /timers", "{}", "/items/0");
        api.having("GET /timers/find", "{'topic':'orders'}", "/items/0");
        api.call("GET /timer", timer + ",'position':" + timed.path("position") + "}");
        api.having("GET /message/pending-stories", "{'topic':'orders','search':%s}".formatted(timed.path("id")), "/0");
        api.call("POST /actions/recall", timer + ",'id':" + timed.path("id") + "}");
    }

    private void transactions() {
        try (TransactionalProducer producer = TransactionalProducer.builder()
                .nameservers(spec.namesrvAddress())
                .tls(TlsOptions.trusting(spec.security().authority()))
                .credentials(admin)
                .group("shop")
                .timeout(GuardedNode.TIMEOUT)
                .checker(open -> Decision.UNKNOWN)
                .build()) {
            producer.begin(Message.of("orders", "undecided"));
            JsonNode open = api.having("GET /transactions", "{}", "/items/0").at("/items/0");
            api.having("GET /transactions/find", "{'topic':'orders'}", "/items/0");
            api.call(
                    "GET /transaction",
                    "{'topic':'orders','ring':'ring-0','position':%s}".formatted(open.path("position")));
            api.having("GET /topic/senders", TOPIC, "/senders/0");
        }
    }

    private void liteTopics() {
        CommandShell ringmq = CommandShell.of(spec.namesrvAddress())
                .with("RINGMQ_CREDENTIALS", spec.security().superUserFile())
                .with("RINGMQ_TLS_TRUSTED", spec.security().authority());
        ringmq.ok("topic create chats --lite");
        ringmq.ok("group create assistants --lite chats --wildcard");
        api.call("POST /actions/send", "{'topic':'chats','body':'hello','liteTopic':'chat-17'}");
        api.having("GET /topic/lite-topics", "{'name':'chats'}", "/rows/0/groups/0");
    }

    private void topicsAndGroups() {
        api.having("POST /actions/reset-offsets", "{'group':'billing','topic':'orders','to':'earliest'}", "/queues/0");
        api.having("GET /reset-preview", "{'group':'billing','topic':'orders','to':'latest'}", "/queues/0");
        api.call("POST /actions/park", "{'group':'billing','topic':'orders','ring':'ring-0','queue':0,'offset':'0'}");
        api.call("POST /actions/change-topic", "{'name':'orders','deduplication':true,'readQueues':2}");
        api.call("POST /actions/change-group", "{'name':'billing','broadcast':false}");
        for (String kind : List.of("topic", "group")) {
            String name = kind.equals("topic") ? TOPIC : GROUP;
            api.having("GET /" + kind + "s", "{'sort':'lag','limit':10}", "/items/0");
            api.call("GET /" + kind + "s", "{'format':'csv'}");
            api.having("GET /" + kind, name, "/queues/items/0");
            api.having("GET /" + kind + "/config", name, "/0");
            api.having("GET /" + kind + "/backlogs", name, "/items/0");
        }
        api.having("GET /ring/backlogs", "{}", "/items/0");
        assertEquals(
                "not-found",
                api.exchange("GET /topic", "{'name':'none'}").at("/error/code").asText());
    }

    private void tables() {
        api.call("POST /actions/create-table", "{'name':'config'}");
        api.call("POST /actions/put-key", "{'table':'config','key':'k','text':'v','ttlMs':'1 hour'}");
        api.having("GET /tables", "{}", "/items/0");
        api.call("GET /table", "{'name':'config'}");
        api.call("GET /table/key", "{'table':'config','key':'k'}");
        api.having("GET /table/keys", "{'table':'config'}", "/items/0");
        api.having("GET /table/watch", "{'table':'config','waitSeconds':0}", "/events/1/entry");
        api.call("POST /actions/delete-key", "{'table':'config','key':'k'}");
        api.call("POST /actions/delete-table", "{'name':'config'}");
    }

    private void usersAndQuotas() {
        api.call("POST /actions/create-user", "{'name':'ada','secret':'a long secret'}");
        api.call("POST /session", "{'user':'ada','secret':'a long secret'}");
        api.call("DELETE /session", "{}");
        api.having("GET /session/routes", "{'topic':'orders'}", "/routes/0");
        assertEquals(
                "basic", api.call("GET /session", "{}").path("authenticatedBy").asText());
        api.call("POST /actions/change-user", "{'name':'ada','enabled':false}");
        api.call("POST /actions/set-policy", "{'user':'ada','resource':'Topic:orders','actions':['Pub']}");
        api.having("GET /users", "{}", "/items/0");
        api.having("GET /user", "{'name':'ada'}", "/policies/0");
        api.call("POST /actions/set-quota", "{'kind':'user','name':'ada','bytesIn':'10 MB/s','messagesIn':5}");
        api.having("GET /quotas", "{}", "/items/0");
        api.call("POST /actions/delete-quota", "{'kind':'user','name':'ada'}");
        api.call("POST /actions/delete-policy", "{'user':'ada','resource':'Topic:orders'}");
        api.call("POST /actions/delete-user", "{'name':'ada'}");
    }

    private void cluster() {
        api.having("GET /rings", "{}", "/rings/0/elections/0");
        api.having("GET /ring/names", "{}", "/0");
        api.having("GET /settings", "{}", "/settings/0/values/0");
        api.call("POST /actions/change-setting", "{'key':'fileReservedTime','value':'48'}");
        api.having("GET /overview", "{}", "/history/0");
        api.having("GET /doctor", "{}", "/findings/0");
        api.call("GET /doctor/bundle", "{}");
        api.call("GET /group/history", GROUP);
        // The first point comes at the end of a minute.
        api.having("GET /topic/history", TOPIC, LongRun.ENABLED ? "/points/0" : "/points");
    }

    private void deletions() {
        api.having("GET /topic/storage", TOPIC, "/holders/0");
        api.call("POST /actions/change-topic", "{'name':'orders','sizeLimit':'1 GiB','dropOldest':true}");
        api.having("POST /actions/purge-topic", TOPIC, "/lost/items/0");
        api.having("GET /losses", "{'group':'billing'}", "/items/0");
        api.having("POST /actions/dismiss-losses", "{'group':'billing'}", "/rings/0");
        api.call("POST /actions/delete-group", "{'name':'billing','deadLetters':true}");
        api.call("POST /actions/delete-topic", TOPIC);
    }

    private void operations() {
        api.having("POST /actions/transfer-leader", "{'ring':'ring-0','to':'n1','dryRun':true}", "/effects/0");
        api.call("POST /actions/maintenance", "{'node':'n2','on':false}");
        api.stayOnNode();
        api.call("GET /actions/rolling-restart", "{}");
        api.call("POST /actions/rolling-restart", "{'nodes':['n2'],'settleSeconds':600}");
        api.having("GET /actions/rolling-restart", "{}", "/log/0");
        api.having("DELETE /actions/rolling-restart", "{}", "/nodes/0");
    }

    private void aResponseThatDiffersIsNoticed(JsonNode sent) {
        JsonNode schema = OpenApiClient.parse("{\"$ref\": \"#/components/schemas/SendSent\"}");
        ObjectNode changed = sent.deepCopy();
        changed.put("position", 1).put("new", true).remove("id");
        assertEquals(3, api.problems(schema, changed).size());
    }
}
