package io.ringmq.broker.input;

import io.ringmq.broker.lite.LiteRing;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The rows of the requests about lite topics. */
final class LiteTopicRows {
    private static final int INVALID = ResponseCode.INVALID_PARAMETER;
    private static final String PARENT = LiteRing.PARENT;
    private static final String GROUP = LiteRing.GROUP;

    private LiteTopicRows() {}

    static List<BadInputRow> all() {
        return List.of(
                ofParent(
                                RequestCode.SYNC_LITE_SUBSCRIPTIONS,
                                "topic",
                                "consumerGroup",
                                GROUP,
                                "clientId",
                                "c",
                                "kind",
                                "add",
                                "start",
                                "progress",
                                "number",
                                "0")
                        .numbers("number")
                        .wrong("kind", "other", INVALID, "'kind'")
                        .wrong("consumerGroup", "nobody-made-it", ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, "--lite")
                        .wrongBody("a.b", ResponseCode.MESSAGE_ILLEGAL, "characters"),
                ofParent(RequestCode.LIST_LITE_TOPICS, "topic", "from", "a", "limit", "1")
                        .numbers("limit")
                        .wrong("limit", "1001", INVALID, "limit")
                        .wrong("from", "a.b", ResponseCode.MESSAGE_ILLEGAL, "characters"),
                ofParent(RequestCode.RESET_LITE_TOPIC, "topic", "consumerGroup", GROUP, "liteTopic", "a", "offset", "0")
                        .numbers("offset")
                        .refused(INVALID, "no messages")
                        .wrong("offset", "-1", INVALID, "negative"),
                new BadInputRow(RequestCode.GET_BROKER_LITE_INFO),
                ofParent(RequestCode.GET_PARENT_TOPIC_INFO, "topic"),
                ofParent(RequestCode.GET_LITE_TOPIC_INFO, "parentTopic", "liteTopic", "a")
                        .wrong("liteTopic", "a.b", ResponseCode.MESSAGE_ILLEGAL, "characters"),
                ofParent(RequestCode.GET_LITE_CLIENT_INFO, "parentTopic", "group", GROUP, "clientId", "c"),
                ofGroup(RequestCode.GET_LITE_GROUP_INFO),
                ofGroup(RequestCode.TRIGGER_LITE_DISPATCH));
    }

    /** @param others further required fields, as names and values in turn */
    private static BadInputRow ofParent(int code, String field, String... others) {
        Map<String, String> fields = new HashMap<>(Map.of(field, PARENT));
        for (int i = 0; i < others.length; i += 2) {
            fields.put(others[i], others[i + 1]);
        }
        return new BadInputRow(code, fields)
                .required(fields.keySet().toArray(String[]::new))
                .wrong(field, "nobody-made-it", ResponseCode.TOPIC_NOT_EXIST, "--lite")
                .wrong(field, BadInputRows.TOPIC, INVALID, "not created as a parent");
    }

    private static BadInputRow ofGroup(int code) {
        return new BadInputRow(code, Map.of("group", GROUP))
                .required("group")
                .wrong("group", "nobody-made-it", ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, "not bound");
    }
}
