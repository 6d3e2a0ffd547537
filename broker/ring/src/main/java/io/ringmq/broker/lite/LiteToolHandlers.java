package io.ringmq.broker.lite;

import io.ringmq.broker.call.Visibility;
import io.ringmq.broker.proposal.ProposalHandlers;
import io.ringmq.broker.service.RingServices;
import io.ringmq.broker.state.ApplyResult;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.CommandException;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.Responder;
import io.ringmq.server.access.Caller;
import io.ringmq.server.inspect.LiteQueries;
import io.ringmq.server.inspect.LiteQueries.ListQuery;
import io.ringmq.server.inspect.LiteQueries.Page;
import io.ringmq.server.inspect.LiteQueries.Progress;
import io.ringmq.server.inspect.LiteQueries.Row;
import io.ringmq.server.inspect.RecordJson;
import io.ringmq.store.record.ProposedRecord;
import java.util.ArrayList;
import java.util.List;

/** Serves the requests of RingMQ's own tools about lite topics. Reads the store, so it must run on a worker thread. */
final class LiteToolHandlers {
    /** A page ends after this many client ids, which keeps its body below about 1 MiB. */
    private static final int MAX_SUBSCRIBERS = 4_000;

    private final RingServices ring;
    private final LiteView lite;

    LiteToolHandlers(RingServices ring, LiteView lite) {
        this.ring = ring;
        this.lite = lite;
    }

    /** Handles LIST_LITE_TOPICS (9168). */
    void list(Command request, Responder responder) {
        ListQuery query = RecordJson.query(request, ListQuery.class);
        if (query.limit() < 0 || query.limit() > LiteQueries.MAX_ROWS) {
            throw new CommandException(ResponseCode.INVALID_PARAMETER, "the limit is 0 to " + LiteQueries.MAX_ROWS);
        }
        LiteParent parent = LiteChecks.requireParent(lite, ring.view(), query.topic());
        Visibility visibility = ring.rights().visibility(Caller.ofAdmitted(request));
        List<LiteTopic> found = lite.topicsFrom(
                parent, query.from().isEmpty() ? "" : LiteChecks.requireName(query.from()), query.limit() + 1);
        List<Row> rows = new ArrayList<>();
        for (int listed = 0; rows.size() < Math.min(query.limit(), found.size()) && listed < MAX_SUBSCRIBERS; ) {
            LiteTopic topic = found.get(rows.size());
            rows.add(row(parent, topic, visibility));
            listed += topic.subscriptions() + topic.cursors.size();
        }
        String next = rows.size() < found.size() ? found.get(rows.size()).name() : null;
        responder.reply(RecordJson.reply(
                request, new Page(parent.names, parent.subscriptions(), parent.expirationMinutes(), rows, next)));
    }

    private Row row(LiteParent parent, LiteTopic topic, Visibility visibility) {
        List<Progress> groups = new ArrayList<>();
        for (Cursor cursor : topic.cursors) {
            LiteGroup group = parent.groups.get(cursor.group);
            if (group != null && visibility.group(group.name())) {
                groups.add(new Progress(
                        group.name(),
                        cursor.offset,
                        topic.end - cursor.offset,
                        cursor.queueId != 0,
                        group.clientIds(cursor)));
            }
        }
        boolean isEmpty = topic.messages() == 0;
        return new Row(
                topic.name(),
                ring.identity().ringName(),
                topic.start,
                topic.end,
                isEmpty ? null : topic.firstPosition,
                isEmpty ? null : ring.view().time().toWallMs(topic.lastSendMs),
                groups);
    }

    /** Handles RESET_LITE_TOPIC (9169). */
    void reset(Command request, Responder responder) {
        LiteQueries.Reset reset = RecordJson.query(request, LiteQueries.Reset.class);
        LiteGroup group = LiteChecks.requireBound(lite, ring.view(), reset.consumerGroup(), reset.topic());
        String name = LiteChecks.requireName(reset.liteTopic());
        if (reset.offset() < 0 || lite.topic(group.parent(), name).messages() == 0) {
            throw new CommandException(
                    ResponseCode.INVALID_PARAMETER,
                    reset.offset() < 0 ? "an offset is not negative" : "lite topic " + name + " has no messages");
        }
        LiteCommand.Start start = new LiteCommand.Start(LiteCommand.Start.Kind.OFFSET, reset.offset());
        ProposedRecord record = new LiteCommand.Reset(group.parent().id(), group.name(), name, start).toRecord();
        ProposalHandlers.propose(
                ring.proposals(),
                request,
                responder,
                List.of(record),
                results -> results.get(0) instanceof ApplyResult.Rejected rejected
                        ? request.reply(ResponseCode.INVALID_PARAMETER, rejected.detail())
                        : request.reply(ResponseCode.SUCCESS, null));
    }
}
