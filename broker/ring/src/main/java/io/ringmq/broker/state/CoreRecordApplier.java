package io.ringmq.broker.state;

import io.ringmq.broker.state.ApplyResult.Applied;
import io.ringmq.broker.state.ApplyResult.OffsetsCommitted;
import io.ringmq.broker.state.ApplyResult.Reason;
import io.ringmq.broker.state.ApplyResult.Rejected;
import io.ringmq.broker.state.ApplyResult.Skipped;
import io.ringmq.broker.state.ExpiryCommand.ExpireGroup;
import io.ringmq.broker.state.ExpiryCommand.MarkIdleGroups;
import io.ringmq.remoting.message.GroupNames;
import io.ringmq.remoting.message.NameHash;
import io.ringmq.store.state.StateBatch;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Applies messages and the commands for topics, groups, offsets, settings and the leader's address, and notifies each
 * feature's state.
 */
final class CoreRecordApplier implements StatePart {
    private final SharedState shared;
    private final CatalogState catalog;
    private final CommittedOffsets offsets;
    private final List<StatePart> features;

    CoreRecordApplier(SharedState shared, List<StatePart> features) {
        this.shared = shared;
        this.catalog = shared.catalog();
        this.offsets = shared.offsets();
        this.features = List.copyOf(features);
    }

    @Override
    public Set<Byte> recordTypes() {
        return Set.of(
                RecordType.MESSAGE,
                RecordType.COMMIT_OFFSETS,
                RecordType.RESET_OFFSETS,
                RecordType.CONDITION,
                RecordType.PUT_TOPIC,
                RecordType.PUT_COMPACTED_TOPIC,
                RecordType.DELETE_TOPIC,
                RecordType.PUT_GROUP,
                RecordType.DELETE_GROUP,
                RecordType.PUT_SETTINGS,
                RecordType.MARK_GROUPS,
                RecordType.EXPIRE_GROUP,
                RecordType.LEADER_ADDRESS);
    }

    @Override
    public ApplyResult apply(StateBatch batch, AppliedRecord record) {
        ByteBuffer payload = record.payload();
        return switch (record.type()) {
            case RecordType.MESSAGE -> append(batch, payload, record.payloadOffset());
            case RecordType.COMMIT_OFFSETS -> commitOffsets(batch, Records.decodeCommits(payload));
            case RecordType.RESET_OFFSETS -> resetOffsets(batch, Records.decodeCommits(payload));
            case RecordType.CONDITION -> checkCondition(batch, record, Records.decodeCondition(payload));
            case RecordType.PUT_TOPIC -> putTopic(batch, record, false);
            case RecordType.PUT_COMPACTED_TOPIC -> putTopic(batch, record, true);
            case RecordType.DELETE_TOPIC -> deleteTopic(batch, Records.decodeDeleteTopic(payload));
            case RecordType.PUT_GROUP -> putGroup(batch, Records.decodePutGroup(payload), record.payloadOffset());
            case RecordType.DELETE_GROUP -> deleteGroup(batch, Records.decodeDeleteGroup(payload));
            case RecordType.PUT_SETTINGS -> new Applied(catalog.putSettings(batch, ChangedSettings.decode(payload)));
            case RecordType.MARK_GROUPS ->
                markIdleGroups(batch, MarkIdleGroups.decode(payload), record.payloadOffset());
            case RecordType.EXPIRE_GROUP -> expire(batch, ExpireGroup.decode(payload), record.payloadOffset());
            case RecordType.LEADER_ADDRESS -> putLeaderAddress(batch, Records.decodeLeaderAddress(payload));
            default -> throw new IllegalStateException("record type " + record.type() + " belongs to a feature");
        };
    }

    @Override
    public int guardedRecords(AppliedRecord record) {
        return record.type() == RecordType.CONDITION
                ? Records.decodeCondition(record.payload()).guardedRecords()
                : 0;
    }

    private ApplyResult append(StateBatch batch, ByteBuffer payload, long physicalOffset) {
        StoredMessageFields message = StoredMessageFields.read(payload);
        return message == null
                ? new Rejected(Reason.MALFORMED_MESSAGE, "the message is not in the wire layout")
                : shared.append(batch, catalog.find(message.topic()), message, payload, physicalOffset);
    }

    private ApplyResult commitOffsets(StateBatch batch, List<OffsetCommit> commits) {
        int stored = 0;
        for (OffsetCommit commit : commits) {
            if (shared.hasQueue(commit.topic(), commit.queueId()) && offsets.accepts(commit)) {
                features.forEach(feature -> feature.offsetCommitted(batch, commit, false));
                shared.consumption()
                        .committed(commit, offsets.committedOffset(commit.group(), commit.topic(), commit.queueId()));
                offsets.set(batch, commit);
                stored++;
            }
        }
        return new OffsetsCommitted(stored, commits.size() - stored);
    }

    private ApplyResult resetOffsets(StateBatch batch, List<OffsetCommit> resets) {
        int stored = 0;
        for (OffsetCommit reset : resets) {
            if (shared.hasQueue(reset.topic(), reset.queueId())) {
                boolean notifyAsReset = !OldRule.RESETS_ARE_COMMITS.holdsAt(shared.featureLevel());
                features.forEach(feature -> feature.offsetCommitted(batch, reset, notifyAsReset));
                offsets.reset(batch, reset, stored == 0 && isAlone(reset, resets));
                stored++;
            }
        }
        return new OffsetsCommitted(stored, resets.size() - stored);
    }

    private static boolean isAlone(OffsetCommit reset, List<OffsetCommit> all) {
        return all.stream().filter(each -> each.topic().equals(reset.topic())).count() == 1;
    }

    private ApplyResult checkCondition(StateBatch batch, AppliedRecord record, OffsetCondition condition) {
        long committed = offsets.committedOffset(condition.group(), condition.topic(), condition.queueId());
        if (committed != condition.expectedOffset()
                || !shared.hasQueue(condition.topic(), condition.queueId())
                || shared.targetsRemovedQueue(record, condition.guardedRecords())) {
            return new Skipped();
        }
        offsets.set(
                batch,
                new OffsetCommit(condition.group(), condition.topic(), condition.queueId(), condition.nextOffset()));
        return new Applied(true);
    }

    private ApplyResult putTopic(StateBatch batch, AppliedRecord record, boolean compacted) {
        Records.PutTopic put = Records.decodePutTopic(record.payload());
        TopicConfig before = catalog.topic(put.config().name());
        boolean changed = catalog.putTopic(batch, put.config().withCompacted(compacted), put.onlyIfAbsent());
        Topic topic = catalog.find(put.config().name());
        if (before == null && topic != null) {
            shared.history().created(batch, topic, record.payloadOffset());
            features.forEach(feature -> feature.topicCreated(batch, topic));
        }
        if (changed && topic != null && !OldRule.NO_ARCHIVE.holdsAt(shared.featureLevel())) {
            shared.archive().topicPut(batch, topic, before, record.payloadOffset());
        }
        if (changed && before != null) {
            shared.retention().changed(batch, before.name());
        }
        return new Applied(changed);
    }

    private ApplyResult deleteTopic(StateBatch batch, String name) {
        // Skip the search for an unknown topic: it scans all groups, and a client can send any number of unknown names.
        Set<String> consumers = catalog.topic(name) == null ? Set.of() : offsets.takeConsumers(name);
        Topic topic = catalog.deleteTopic(batch, name, consumers);
        if (topic != null) {
            shared.history().deleted(batch, topic);
            shared.queues().deleteTopic(batch, topic);
            shared.retention().deleteTopic(batch, topic);
            offsets.deleteTopic(batch, name, consumers);
            features.forEach(feature -> feature.topicDeleted(batch, name));
        }
        return new Applied(topic != null);
    }

    private ApplyResult putGroup(StateBatch batch, Records.PutGroup put, long physicalOffset) {
        String name = put.config().name();
        boolean startsHere =
                shared.featureLevel() >= FeatureLevel.LEVEL_6 && !put.onlyIfAbsent() && catalog.group(name) == null;
        boolean changed = catalog.putGroup(batch, put.config(), put.onlyIfAbsent());
        if (!OldRule.GROUPS_HAVE_NO_ORIGIN.holdsAt(shared.featureLevel()) && (changed || !put.onlyIfAbsent())) {
            IdleGroups groups = shared.idleGroups();
            groups.created(batch, name, !put.onlyIfAbsent(), startsHere ? physicalOffset : groups.start(name));
        }
        if (changed) {
            features.forEach(feature -> feature.groupChanged(batch, put.config()));
        }
        return new Applied(changed);
    }

    private ApplyResult deleteGroup(StateBatch batch, Records.DeleteGroup delete) {
        boolean deleted = catalog.deleteGroup(batch, delete.group());
        boolean offsetsDeleted = delete.removeOffsets() && offsets.deleteGroup(batch, delete.group());
        if (delete.removeOffsets()) {
            catalog.removeFormerConsumer(batch, delete.group());
            boolean knowsIds = shared.featureLevel() >= FeatureLevel.LEVEL_6;
            shared.expired().forget(batch, knowsIds ? GroupNames.hash(delete.group()) : NameHash.of(delete.group()));
        }
        shared.idleGroups().deleted(batch, delete.group());
        features.forEach(feature -> feature.groupDeleted(batch, delete.group()));
        return new Applied(deleted || offsetsDeleted);
    }

    private ApplyResult markIdleGroups(StateBatch batch, MarkIdleGroups marks, long physicalOffset) {
        shared.idleGroups().apply(batch, marks, physicalOffset);
        return new Applied(true);
    }

    private ApplyResult expire(StateBatch batch, ExpireGroup expiry, long physicalOffset) {
        String group = expiry.group();
        IdleGroups.IdleMark mark = shared.idleGroups().idleMarkOf(group);
        Set<String> remaining = new HashSet<>(offsets.consumedTopics(group));
        expiry.topics().forEach(remaining::remove);
        boolean mayExpireWithBacklog = !OldRule.NEW_MESSAGES_CANCEL_EXPIRY.holdsAt(shared.featureLevel());
        long endOffsetSum = Stream.concat(
                        mayExpireWithBacklog ? Stream.empty() : remaining.stream(), expiry.topics().stream())
                .mapToLong(shared.queues()::appliedEndOffsetSum)
                .sum();
        if (mark == null || mark.sinceMs() != expiry.idleSinceMs() || endOffsetSum != expiry.endOffsetSum()) {
            return new Skipped();
        }
        if (mayExpireWithBacklog) {
            remaining.addAll(expiry.subscribed());
            // The leader may have looked before the group was among the expired ones, and after its reader had ended.
            expiry.subscribed().forEach(topic -> shared.retention().changed(batch, topic));
            shared.expired().put(batch, group, remaining, offsets, catalog);
        } else {
            shared.expired().put(batch, group, remaining, physicalOffset);
        }
        offsets.deleteGroup(batch, group);
        expiry.topics().forEach(topic -> deleteTopic(batch, topic));
        if (expiry.withConfig()) {
            catalog.deleteGroup(batch, group);
        }
        // A group that is kept for its dead letters stays idle, and is deleted once they are gone.
        if (expiry.withConfig() || !mayExpireWithBacklog) {
            shared.idleGroups().deleted(batch, group);
        }
        features.forEach(feature -> feature.groupExpired(batch, group));
        return new Applied(true);
    }

    private ApplyResult putLeaderAddress(StateBatch batch, LeaderAddress address) {
        LeaderAddress current = catalog.leaderAddress();
        if (current != null && address.term() < current.term()) {
            return new Rejected(
                    Reason.STALE_TERM, "the address of the leader of term " + current.term() + " is already stored");
        }
        return new Applied(catalog.putLeaderAddress(batch, address));
    }
}
