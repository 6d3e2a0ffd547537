package io.ringmq.broker.inspect;

import io.ringmq.broker.archive.ArchiveFeature;
import io.ringmq.broker.call.ClientEndpoint;
import io.ringmq.broker.call.Visibility;
import io.ringmq.broker.filter.FilterCompiler;
import io.ringmq.broker.group.GroupMembers;
import io.ringmq.broker.group.NextMessages;
import io.ringmq.broker.lite.LiteView;
import io.ringmq.broker.lock.LockView;
import io.ringmq.broker.offset.MessageCounts;
import io.ringmq.broker.pop.LiteBatches;
import io.ringmq.broker.pop.PopView;
import io.ringmq.broker.retention.RetentionFeature;
import io.ringmq.broker.runtime.Feature;
import io.ringmq.broker.runtime.FeatureHandlers;
import io.ringmq.broker.runtime.RingRuntime;
import io.ringmq.broker.service.RingServices;
import io.ringmq.broker.time.Timer;
import io.ringmq.broker.transaction.TransactionState;
import io.ringmq.raft.RaftStatus;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.CommandException;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.MemoryPlan.Share;
import io.ringmq.server.access.Caller;
import io.ringmq.server.explain.GroupFacts;
import io.ringmq.server.explain.History;
import io.ringmq.server.explain.MessageFacts;
import io.ringmq.server.explain.Outlook;
import io.ringmq.server.explain.Senders;
import io.ringmq.server.inspect.RecordJson;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/** Reports the facts from which tools explain groups, messages and clusters, and records the last hour. */
public final class ExplainFeature implements Feature {
    private final RingServices ring;
    private final GroupMembers membership;
    private final GroupInspector groups;
    private final MessageInspector messages;
    private final HourHistory history;
    private final OutlookInspector outlook;
    private final Timer.Timeout sampling;
    private volatile long leaderSinceMs;

    /** The parts of a ring that hold a group's progress. */
    public record Sources(
            GroupMembers membership,
            PopView pops,
            LiteView lite,
            LiteBatches liteBatches,
            LockView locks,
            FilterCompiler filters,
            Supplier<MessageCounts> counts,
            Supplier<NextMessages> nextMessages,
            ArchiveFeature archive,
            RetentionFeature retention,
            TransactionState transactions,
            Function<Visibility, List<Outlook.Pause>> pauses) {}

    public ExplainFeature(RingServices ring, Sources sources) {
        this.ring = ring;
        RingRuntime runtime = ring.runtime();
        membership = sources.membership;
        leaderSinceMs = runtime.uptimeMs().getAsLong();
        groups = new GroupInspector(ring, sources);
        messages = new MessageInspector(ring, sources);
        history = new HourHistory(
                ring.view(), sources.counts, used -> ring.proposals().budgets().borrowHeap(Share.HISTORY, used));
        outlook = new OutlookInspector(ring, sources);
        ring.view().retention().losses().onLoss(history::lost);
        sampling = runtime.timer()
                .every(
                        "recording the last hour of " + ring.identity().ringName(),
                        HourHistory.TICK_MS,
                        runtime.executor(),
                        this::sample);
    }

    private void sample() {
        long nowMs = ring.runtime().clock().millis();
        if (history.isDue(nowMs)) {
            RaftStatus status = ring.group().status();
            history.sample(
                    nowMs,
                    ring.runtime().uptimeMs().getAsLong(),
                    status.leader() != null && isCurrent(status.progress()));
            outlook.sample();
        }
    }

    /** A replica that catches up would take the speed of its replay for a rate. */
    private static boolean isCurrent(RaftStatus.Progress progress) {
        return progress.committedIndex() - progress.appliedIndex() < 1_000;
    }

    @Override
    public void register(FeatureHandlers table) {
        table.on(RequestCode.EXPLAIN_GROUP, InspectFeature.jsonHandler(this::group));
        table.on(
                RequestCode.EXPLAIN_MESSAGE,
                InspectFeature.jsonHandler(request ->
                        messages.facts(RecordJson.query(request, MessageFacts.Query.class), visibility(request))));
        table.on(RequestCode.LIST_SENDERS, InspectFeature.jsonHandler(this::senders));
        table.on(RequestCode.GET_HISTORY, InspectFeature.jsonHandler(this::history));
        table.on(
                RequestCode.INSPECT_OUTLOOK,
                InspectFeature.jsonHandler(request -> outlook.outlook(visibility(request))));
    }

    private Visibility visibility(Command request) {
        return ring.rights().visibility(Caller.ofAdmitted(request));
    }

    private GroupFacts group(Command request) {
        String group = RecordJson.query(request, GroupFacts.Query.class).consumerGroup();
        long leaderMs = ring.runtime().uptimeMs().getAsLong() - leaderSinceMs;
        return groups.facts(group, ring.group().isLeader() ? leaderMs : null, visibility(request));
    }

    private Senders senders(Command request) {
        String topic = RingInventory.existing(
                        ring.view(),
                        RecordJson.query(request, Senders.Query.class).topic())
                .name();
        return ring.traffic().producers().of(topic, membership.producers().idsByAddress());
    }

    private History history(Command request) {
        History.Query query = RecordJson.query(request, History.Query.class);
        String group = query.consumerGroup();
        if (query.topic().isEmpty() == group.isEmpty()) {
            throw new CommandException(ResponseCode.INVALID_PARAMETER, "name either a topic or a consumerGroup");
        }
        if (group.isEmpty()) {
            return history.ofTopic(
                    RingInventory.existing(ring.view(), query.topic()).name());
        }
        if (ring.view().group(group) == null
                && ring.view().consumedTopics(group).isEmpty()) {
            throw new CommandException(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, "there is no group " + group);
        }
        return history.ofGroup(group);
    }

    /** Forgets the history of deleted topics and groups, so that a namesake starts without one. */
    public void deleted(Set<String> topics, Set<String> deletedGroups) {
        history.deleted(topics, deletedGroups);
    }

    @Override
    public void leaderStarted() {
        leaderSinceMs = ring.runtime().uptimeMs().getAsLong();
    }

    @Override
    public void leaderElsewhere() {
        leaderSinceMs = Long.MAX_VALUE / 2;
    }

    @Override
    public void disconnected(ClientEndpoint endpoint) {
        ring.traffic().consumers().disconnected(endpoint);
    }

    @Override
    public void close() {
        sampling.cancel();
    }
}
