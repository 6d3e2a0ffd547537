package io.ringmq.broker.input;

import io.ringmq.remoting.header.DeadLetterHeaders.DeadLetterHeader;
import io.ringmq.remoting.header.DeadLetterHeaders.HandleDeadLettersHeader;
import io.ringmq.remoting.header.DeadLetterHeaders.InspectDeadLettersHeader;
import io.ringmq.remoting.header.OffsetHeaders.ListBacklogsHeader;
import io.ringmq.remoting.header.StorageHeaders;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.server.explain.GroupFacts;
import io.ringmq.server.explain.History;
import io.ringmq.server.explain.MessageFacts;
import io.ringmq.server.explain.Parking;
import io.ringmq.server.explain.Senders;
import io.ringmq.server.inspect.Queries.BrowseQuery;
import io.ringmq.server.inspect.Queries.GroupQuery;
import io.ringmq.server.inspect.Queries.ListQuery;
import io.ringmq.server.inspect.Queries.MessageQuery;
import io.ringmq.server.inspect.Queries.QueueQuery;
import io.ringmq.server.inspect.Queries.ResetQuery;
import io.ringmq.server.inspect.Queries.Sort;
import io.ringmq.server.inspect.Queries.TopicQuery;
import io.ringmq.server.inspect.Queries.WaitingLocation;
import io.ringmq.server.inspect.Queries.WaitingQuery;
import io.ringmq.server.inspect.Queries.WaitingSearch;
import io.ringmq.server.inspect.RecordJson;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The rows of the console's requests. */
final class ConsoleRows {
    private static final String TOPIC = BadInputRows.TOPIC;
    private static final int INVALID = ResponseCode.INVALID_PARAMETER;

    private ConsoleRows() {}

    static List<BadInputRow> all() {
        return Stream.concat(storage().stream(), inspection().stream()).toList();
    }

    private static List<BadInputRow> storage() {
        return List.of(
                new BadInputRow(RequestCode.DESCRIBE_STORAGE, new StorageHeaders.DescribeStorageHeader(TOPIC))
                        .wrong("topic", "unknown", ResponseCode.TOPIC_NOT_EXIST, "not exist"),
                new BadInputRow(RequestCode.PURGE_TOPIC, new StorageHeaders.PurgeTopicHeader(TOPIC, 0))
                        .required("topic", "beforePosition")
                        .numbers("beforePosition")
                        .wrong("beforePosition", "-1", ResponseCode.INVALID_PARAMETER, "negative")
                        .wrong("topic", "SCHEDULE_TOPIC_XXXX", ResponseCode.INVALID_PARAMETER, "when they are due"),
                new BadInputRow(RequestCode.LIST_LOSSES),
                new BadInputRow(RequestCode.DISMISS_LOSSES, new StorageHeaders.DismissLossesHeader(null, null, 1))
                        .required("sequence")
                        .numbers("sequence"),
                new BadInputRow(
                                RequestCode.READ_STORED_MESSAGES,
                                new StorageHeaders.ReadStoredMessagesHeader(TOPIC, 0, 0, 1))
                        .required("topic", "queueId", "queueOffset", "maxMessages")
                        .numbers("queueId", "queueOffset", "maxMessages")
                        .wrong("maxMessages", "0", ResponseCode.INVALID_PARAMETER, "at least 1")
                        .wrong("queueOffset", "999999", ResponseCode.QUERY_NOT_FOUND, "no message"),
                new BadInputRow(RequestCode.LIST_BACKLOGS, new ListBacklogsHeader(TOPIC, null, 1, 5L, true, null, 9L))
                        .numbers("keptQueues", "keptMs", "keptBytes")
                        .wrong("keptBytes", "-1", INVALID, "negative")
                        .wrong("keptMs", "-1", INVALID, "negative")
                        .wrong("pageAfter", "x", INVALID, "previous page"));
    }

    private static List<BadInputRow> inspection() {
        ListQuery list = new ListQuery("", false, "", false, Sort.LAG, true, 5, true);
        GroupQuery group = new GroupQuery("nobody", 0, 5);
        return List.of(
                new BadInputRow(RequestCode.INSPECT_REPLICA),
                new BadInputRow(RequestCode.INSPECT_SETTINGS),
                limited(RequestCode.LIST_TOPICS, list).wrong("sort", "colour", INVALID, "sort"),
                limited(RequestCode.LIST_GROUPS, list).wrongBody("{}", INVALID, "names"),
                limited(RequestCode.INSPECT_TOPIC, new TopicQuery(TOPIC, 0, 5))
                        .wrong("topic", "none", ResponseCode.TOPIC_NOT_EXIST, "none"),
                limited(RequestCode.INSPECT_GROUP, group).refused(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, "nobody"),
                limited(RequestCode.LIST_CLIENTS, group),
                row(RequestCode.PREVIEW_RESET, new ResetQuery("TOOLS_CONSUMER", TOPIC, 0))
                        .numbers("timeMs"),
                limited(RequestCode.BROWSE_TOPIC, new BrowseQuery(TOPIC, -1, 0, Long.MAX_VALUE, false, 5, 9)),
                limited(RequestCode.BROWSE_QUEUE, new QueueQuery(TOPIC, 0, 0, 5))
                        .wrong("queueId", "77", ResponseCode.QUERY_NOT_FOUND, "77"),
                row(RequestCode.LOCATE_MESSAGE, new MessageQuery(TOPIC, 3, 9))
                        .refused(ResponseCode.QUERY_NOT_FOUND, "3"),
                limited(RequestCode.LIST_TIMERS, new WaitingQuery(5)),
                limited(RequestCode.LIST_TRANSACTIONS, new WaitingQuery(5)),
                limited(RequestCode.FIND_WAITING, new WaitingSearch(TOPIC, false, "k", 0, 5)),
                row(RequestCode.LOCATE_WAITING, new WaitingLocation(TOPIC, false, 3, 4))
                        .refused(ResponseCode.QUERY_NOT_FOUND, "3"),
                row(RequestCode.EXPLAIN_GROUP, new GroupFacts.Query("nobody")),
                row(RequestCode.EXPLAIN_MESSAGE, new MessageFacts.Query(TOPIC, 3, ""))
                        .refused(ResponseCode.QUERY_NOT_FOUND, "3"),
                row(RequestCode.LIST_SENDERS, new Senders.Query(TOPIC))
                        .wrong("topic", "none", ResponseCode.TOPIC_NOT_EXIST, "none"),
                row(RequestCode.GET_HISTORY, new History.Query(TOPIC, ""))
                        .wrong("topic", "none", ResponseCode.TOPIC_NOT_EXIST, "none")
                        .wrong("consumerGroup", "g", INVALID, "either"),
                new BadInputRow(RequestCode.INSPECT_OUTLOOK),
                row(RequestCode.INSPECT_DEAD_LETTERS, new InspectDeadLettersHeader("g", 3))
                        .numbers("untilMs"),
                row(RequestCode.HANDLE_DEAD_LETTERS, new HandleDeadLettersHeader("g", true, 3))
                        .numbers("untilMs"),
                new BadInputRow(
                                RequestCode.PARK_MESSAGE,
                                RecordJson.fields(new Parking.Request("nobody-made-it", BadInputRows.TOPIC, 0, 3)))
                        .required("consumerGroup", "topic", "queueId", "offset")
                        .numbers("queueId", "offset")
                        .refused(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, "no group"),
                row(RequestCode.DISMISS_DEAD_LETTER, new DeadLetterHeader("g", 3))
                        .refused(ResponseCode.QUERY_NOT_FOUND, "3"),
                row(RequestCode.RESEND_DEAD_LETTER, new DeadLetterHeader("g", 3))
                        .refused(ResponseCode.QUERY_NOT_FOUND, "3"));
    }

    private static BadInputRow limited(int code, Record query) {
        return row(code, query).numbers("limit").wrong("limit", "1000000", INVALID, "limit is 1000000");
    }

    private static BadInputRow row(int code, Record query) {
        Map<String, String> fields = RecordJson.fields(query);
        return new BadInputRow(code, fields).required(fields.keySet().toArray(String[]::new));
    }
}
