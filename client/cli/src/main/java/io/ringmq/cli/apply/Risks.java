package io.ringmq.cli.apply;

import io.ringmq.cli.apply.file.GroupDefinition;
import io.ringmq.cli.apply.file.Key;
import io.ringmq.cli.apply.file.TopicDefinition;
import io.ringmq.cli.terminal.Losses;
import io.ringmq.client.admin.Backlog;
import io.ringmq.client.admin.BacklogReport;
import io.ringmq.remoting.body.BacklogBody;
import io.ringmq.remoting.body.RouteBodies.Permissions;
import io.ringmq.remoting.body.TopicBodies.TopicConfig;
import io.ringmq.remoting.cluster.BacklogRules;
import io.ringmq.remoting.header.OffsetHeaders.ListBacklogsHeader;
import io.ringmq.remoting.message.TopicRetention;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.server.settings.LiveKeys;
import io.ringmq.server.value.Limits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What a plan does to messages: the backlogs that it drops or endangers, and the keys that it moves. */
final class Risks {
    private final Plan plan;
    private final Map<String, List<BacklogBody>> lost = new TreeMap<>();
    private final Map<String, List<BacklogBody>> atRisk = new TreeMap<>();
    private final Set<String> unknownRings = new TreeSet<>();
    private final Map<String, Long> retained = new TreeMap<>();
    private final Map<Key, Set<String>> warnings = new HashMap<>();
    private final Set<String> problems = new LinkedHashSet<>();
    private final Set<Key> toConfirm = new HashSet<>();

    /** Queries the rings. Creations of new objects need no request. */
    Risks(Plan plan, Consumer<Supplier<String>> progress) {
        this.plan = plan;
        Set<Key> topics = new HashSet<>();
        for (Change change : plan.changes()) {
            progress.accept(() -> "checking the " + change.key());
            if (change.after() == null) {
                toConfirm.add(change.key());
            }
            if (change.key().kind() == Key.Kind.SETTING) {
                checkSetting(change);
            } else if (change.before() instanceof TopicDefinition before) {
                checkTopic(change, before);
            } else if (change.before() instanceof GroupDefinition && change.after() == null) {
                loses(change, BacklogRules.ofGroup(change.key().name(), true));
            }
            if (change.key().kind() == Key.Kind.TOPIC && topics.add(change.key())) {
                checkKeys(change.key());
            }
        }
    }

    Losses losses() {
        return new Losses(report(lost, List.of()), report(atRisk, List.copyOf(unknownRings)), retained);
    }

    private static BacklogReport report(Map<String, List<BacklogBody>> rows, List<String> unknownRings) {
        return new BacklogReport(
                BacklogRules.totals(rows.values()).stream()
                        .map(total -> new Backlog(
                                total.topic(), total.group(), total.state().label(), total.messages()))
                        .toList(),
                unknownRings);
    }

    Set<String> warnings(Key key) {
        return warnings.getOrDefault(key, Set.of());
    }

    Set<String> problems() {
        return problems;
    }

    /** Returns the number of objects that are deleted, or whose change affects stored messages. */
    int toConfirm() {
        return toConfirm.size();
    }

    private void warn(Key key, String warning, boolean needsConfirmation) {
        warnings.computeIfAbsent(key, any -> new LinkedHashSet<>()).add(warning);
        if (needsConfirmation) {
            toConfirm.add(key);
        }
    }

    private static BacklogRules.Listing list(RingSnapshot ring, List<ListBacklogsHeader> queries) {
        return BacklogRules.read(
                queries, request -> ring.nodes().master().invoke(request, ResponseCode.REQUEST_CODE_NOT_SUPPORTED));
    }

    private static boolean hasMessages(BacklogRules.Listing listing) {
        return !listing.isComplete() || listing.rows().stream().anyMatch(row -> row.messages() > 0);
    }

    /** Records what a change drops. A backlog that the ring cannot name is not dropped at all. */
    private BacklogRules.Listing loses(Change change, List<ListBacklogsHeader> queries) {
        BacklogRules.Listing listing = list(change.ring(), queries);
        lost.computeIfAbsent(change.ring().name(), any -> new ArrayList<>()).addAll(listing.rows());
        if (!listing.isComplete()) {
            problems.add(
                    change.key() + ": " + change.ring().name() + " cannot name the backlogs that would be lost, as it"
                            + " runs an earlier release or has too many timed messages to search; upgrade it, or use 'ringmq "
                            + change.key().kind().label() + " " + change.action() + "'");
        }
        return listing;
    }

    private boolean endangers(RingSnapshot ring, ListBacklogsHeader query) {
        BacklogRules.Listing listing = list(ring, List.of(query));
        atRisk.computeIfAbsent(ring.name(), any -> new ArrayList<>()).addAll(listing.rows());
        if (!listing.isComplete()) {
            unknownRings.add(ring.name());
        }
        return hasMessages(listing);
    }

    private void checkSetting(Change change) {
        RingSnapshot ring = change.ring();
        String key = change.key().name();
        if (ring.definitions().keySet().stream().noneMatch(other -> other.kind() == Key.Kind.TOPIC)) {
            return;
        }
        if (change.mayShortenLog()) {
            warn(change.key(), "may delete old messages", endangers(ring, BacklogRules.ALL));
        }
        Limits.raisedLogRetention(key, ring.setting(key), change.newValue())
                .filter(period -> endangers(ring, BacklogRules.ofLogRetention(period.toMillis())))
                .ifPresent(period -> warn(change.key(), "ends the archiving of topics", true));
        if (key.equals(LiveKeys.GROUP_EXPIRY_SEC.name()) && !ring.setting(key).equals(change.newValue())) {
            warn(change.key(), "may expire idle groups", true);
        }
    }

    private void checkTopic(Change change, TopicDefinition before) {
        String topic = change.key().name();
        if (!(change.after() instanceof TopicDefinition after)) {
            loses(change, List.of(BacklogRules.ofTopic(topic))).rows().stream()
                    .filter(row -> row.isTopicRow() && row.topic().equals(topic) && row.messages() > 0)
                    .forEach(row -> retained.merge(topic, row.messages(), Long::sum));
            return;
        }
        long logMs = change.ring().logRetentionMs(Map.of());
        long beforeMs = before.retentionMs() == TopicRetention.NONE ? logMs : before.retentionMs();
        boolean shortens = before.retentionMs() != after.retentionMs()
                && (after.retentionMs() == TopicRetention.NONE || after.retentionMs() < beforeMs);
        if (shortens) {
            warn(
                    change.key(),
                    "may keep messages for less time",
                    endangers(change.ring(), BacklogRules.ofTopic(topic)));
        }
        if (shortens || after.config().readQueueNums() < before.config().readQueueNums()) {
            BacklogRules.ofChange(before.config(), after.appliedTo(before.config()))
                    .filter(query -> hasMessages(loses(change, List.of(query))))
                    .ifPresent(query -> warn(change.key(), "drops messages", true));
        }
    }

    /** Compares the queues among which producers distribute the keys of a topic. */
    private void checkKeys(Key key) {
        Map<String, Integer> before = new HashMap<>();
        Map<String, Integer> after = new HashMap<>();
        boolean isCompacted = false;
        for (RingSnapshot ring : plan.rings()) {
            TopicConfig present = ring.topic(key.name());
            addWritable(before, ring, present);
            addWritable(after, ring, plan.topicAfter(ring, key));
            isCompacted |= present != null && TopicConfig.requestsCompaction(present.attributes());
        }
        boolean isExtended = plan.rings().stream()
                .anyMatch(ring -> ring.topic(key.name()) == null && plan.topicAfter(ring, key) != null);
        if (!(isCompacted && isExtended) && (before.isEmpty() || after.isEmpty() || before.equals(after))) {
            return;
        }
        boolean hasMessages = plan.rings().stream()
                .filter(ring -> ring.topic(key.name()) != null)
                .anyMatch(ring -> hasMessages(list(ring, List.of(BacklogRules.ofTopic(key.name())))));
        if (isCompacted && isExtended && hasMessages) {
            problems.add(key + ": this cannot be changed in place: it is compacted, and rings do not know each other's"
                    + " keys; name its present rings in 'rings'");
        }
        warn(
                key,
                "moves keys to other queues"
                        + (isExtended && hasMessages ? "; 'ringmq cluster spread' would keep their order" : ""),
                hasMessages);
    }

    private static void addWritable(Map<String, Integer> queues, RingSnapshot ring, @Nullable TopicConfig topic) {
        if (topic != null && Permissions.isWritable(topic.perm()) && topic.writeQueueNums() > 0) {
            queues.put(ring.name(), topic.writeQueueNums());
        }
    }
}
