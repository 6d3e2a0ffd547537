package io.ringmq.console.api;

import io.ringmq.admin.cluster.RingStatus;
import io.ringmq.admin.doctor.Checkup;
import io.ringmq.admin.doctor.Doctor;
import io.ringmq.console.cluster.ApiException;
import io.ringmq.console.cluster.ClusterView;
import io.ringmq.console.cluster.RequestScopedClient;
import io.ringmq.remoting.cluster.ClusterException;
import io.ringmq.remoting.message.LiteTopics;
import io.ringmq.server.explain.Explanation;
import io.ringmq.server.explain.GroupExplainer;
import io.ringmq.server.explain.History;
import io.ringmq.server.explain.LiteTopicRequests;
import io.ringmq.server.explain.MessageExplainer;
import io.ringmq.server.explain.Parking;
import io.ringmq.server.explain.Senders;
import io.ringmq.server.explain.Story;
import io.ringmq.server.http.HttpResponse;
import io.ringmq.server.inspect.LiteQueries;
import java.util.List;
import java.util.function.Supplier;

/** The endpoints that explain groups, messages, topics and the cluster, as the command line does. */
final class ExplainEndpoints {
    private final ClusterView cluster;

    ExplainEndpoints(ClusterView cluster) {
        this.cluster = cluster;
    }

    static Explanation group(RequestScopedClient client, Parameters params) {
        return answer(client, "group", () -> GroupExplainer.explain(client.allRings(), params.text("name"), true));
    }

    /** Parks the message that a finding has named. The ring refuses if the group no longer stands at it. */
    static Parking.Result park(RequestScopedClient client, Parameters params) {
        String group = params.group("group");
        Parking.Blocker message = new Parking.Blocker(
                params.text("ring"),
                params.text("topic"),
                (int) params.number("queue", 0, Integer.MAX_VALUE),
                params.number("offset", 0, Long.MAX_VALUE));
        client.requireLeaders(List.of(client.topology().ring(message.ring()).name()));
        return answer(client, "group", () -> Parking.park(client.rings(), group, message));
    }

    static Story story(RequestScopedClient client, Parameters params) {
        return answer(
                client,
                "message",
                () -> new MessageExplainer(client.rings())
                        .stored(
                                params.text("ring"),
                                params.text("topic"),
                                params.number("position", 0, Long.MAX_VALUE),
                                params.text("group", "")));
    }

    static List<Story> pending(RequestScopedClient client, Parameters params) {
        return answer(
                client,
                "topic",
                () -> new MessageExplainer(client.allRings()).pending(params.text("topic"), params.text("search")));
    }

    static Senders senders(RequestScopedClient client, Parameters params) {
        return answer(client, "topic", () -> Senders.of(client.allRings(), params.text("name")));
    }

    static LiteQueries.Page liteTopics(RequestScopedClient client, Parameters params) {
        String from = params.text("from", "");
        String reason = from.isEmpty() ? null : LiteTopics.reasonInvalid(from);
        if (reason != null) {
            throw ApiException.badParameter("from", reason);
        }
        LiteQueries.ListQuery query = new LiteQueries.ListQuery(
                params.text("name"), from, params.integer("limit", 0, LiteQueries.MAX_ROWS, 100));
        return answer(client, "topic", () -> LiteTopicRequests.list(client.rings(), query));
    }

    static History topicHistory(RequestScopedClient client, Parameters params) {
        return answer(client, "topic", () -> History.of(client.allRings(), new History.Query(params.text("name"), "")));
    }

    static History groupHistory(RequestScopedClient client, Parameters params) {
        return answer(client, "group", () -> History.of(client.allRings(), new History.Query("", params.text("name"))));
    }

    Checkup doctor(RequestScopedClient client, Parameters params) {
        return examine(client).checkup();
    }

    HttpResponse bundle(RequestScopedClient client, Parameters params) {
        return HttpResponse.of(200, "application/zip", examine(client).bundle())
                .withHeader("Content-Disposition", "attachment; filename=\"ringmq-doctor.zip\"");
    }

    private Doctor examine(RequestScopedClient client) {
        List<RingStatus> statuses =
                client.topologyWithReplicas(RingReport.MAX_AGE_MS).rings();
        return answer(
                client,
                "cluster",
                () -> new Doctor(client.rings(), cluster.localNode().key() == null ? null : statuses, cluster.clock())
                        .compareRings(
                                cluster.localNode().cluster(),
                                cluster.localNode().key()));
    }

    private static <T> T answer(RequestScopedClient client, String kind, Supplier<T> question) {
        try {
            return question.get();
        } catch (ClusterException e) {
            throw switch (e.reason()) {
                case NOT_FOUND -> client.topology().notFound(kind, e.missingName());
                case FORBIDDEN -> ApiException.forbidden(e.getMessage());
                case REFUSED -> ApiException.refused(e.getMessage());
                case UNAVAILABLE -> ApiException.unavailable(e.getMessage());
            };
        }
    }
}
