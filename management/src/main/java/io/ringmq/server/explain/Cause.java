package io.ringmq.server.explain;

import static io.ringmq.server.explain.Finding.Severity.CRITICAL;
import static io.ringmq.server.explain.Finding.Severity.INFO;
import static io.ringmq.server.explain.Finding.Severity.WARNING;

import io.ringmq.server.explain.Finding.Severity;
import io.ringmq.server.text.Text;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The findings about groups and clusters, each with its sentence, its cure and a command. A cause precedes those that it
 * can explain. Scripts and the console rely on the codes and the names of the arguments, so these must not change.
 */
public enum Cause {
    RING_UNAVAILABLE(
            CRITICAL,
            "Ring {ring} has no leader that responds: {detail}",
            "Bring back a majority of its nodes.",
            "ringmq cluster status"),

    CONSUMPTION_OFF(
            CRITICAL,
            "Consumption is switched off for group {group}.",
            "Switch it on.",
            "ringmq group change {group} --enable"),
    BROADCASTING_OFF(
            CRITICAL,
            "The consumers of {group} broadcast, which the group's settings forbid.",
            "Allow broadcasting in the console, or let the consumers share the messages.",
            ""),
    TOPIC_UNREADABLE(
            CRITICAL,
            "Reading is switched off for topic {topic}.",
            "Switch it on, unless the topic is being moved.",
            "ringmq topic change {topic} --access read-write"),
    LOGIN_REFUSED(
            CRITICAL,
            "A consumer of group {group} at {address} cannot log in as user {user}: {reason}.",
            "Give it the current credentials of an enabled user.",
            ""),
    MISSING_RIGHT(
            CRITICAL,
            "User {user} at {address} is refused, because it lacks the right {action} on {resource}.",
            "If that user is meant to consume as this group, grant the right.",
            "ringmq acl allow {user} {action} {resource}"),
    LITE_NO_PARENT(
            CRITICAL,
            "Group {group} consumes the lite topics of {topic}, but no parent of lite topics has that name.",
            "Bind the group to another topic with --lite, or create the parent.",
            "ringmq topic create {topic} --lite"),
    LITE_UNBOUND(
            CRITICAL,
            "Client {client} is a lite consumer of {topic}, and receives nothing, because group {group} is not bound to that parent.",
            "Bind the group, and restart its consumers.",
            "ringmq group change {group} --lite {topic}"),
    LITE_WRONG_CONSUMER(
            CRITICAL,
            "Client {client} subscribes to {topic}, and receives nothing, because group {group} takes only lite consumers of {parent}.",
            "Give that client another group, or make it a lite consumer of that parent.",
            ""),
    NO_CONSUMER(
            CRITICAL,
            "No consumer of group {group} is connected, and its lag is {messages}.",
            "Start the application. If it runs, check its group, address and credentials, and read its log.",
            ""),
    MISSING_TOPIC(
            CRITICAL,
            "Group {group} subscribes to topic {topic}, which does not exist.",
            "Correct the name in the application, or create the topic.",
            "ringmq topic create {topic}"),
    SAME_CLIENT_ID(
            WARNING,
            "Two consumers, at {address} and {otherAddress}, have the same client id {client}, so both read the same queues.",
            "Give each process its own instance name.",
            ""),
    DIFFERENT_MODELS(
            CRITICAL,
            "The members of {group} consume in different ways: {client} broadcasts, and {otherClient} shares the queues. Some messages are consumed twice, and others by one member alone.",
            "Give all members the same message model, or give each model its own group.",
            ""),
    PULL_AND_POP(
            CRITICAL,
            "The members of {group} consume {topic} in different ways: {client} pulls, and {otherClient} pops. Messages are consumed twice.",
            "Stop the consumers of one kind before you start those of the other, or give each kind its own group.",
            ""),
    DIFFERENT_FILTERS(
            CRITICAL,
            "The members of {group} have different subscriptions to {topic}: {client} has '{filter}', and {otherClient} has '{otherFilter}'. Each drops messages that the other wants.",
            "Give all members the same subscriptions, or give each subscription its own group.",
            ""),
    DIFFERENT_TOPICS(
            CRITICAL,
            "The members of {group} have different subscriptions: {client} subscribes to {topic}, and {otherClient} does not. Nobody reads its share of the queues.",
            "Give all members the same subscriptions, or give each subscription its own group.",
            ""),
    ARCHIVE_AWAY(
            CRITICAL,
            "The next message of queue {place} is only in the archive, which cannot be read: {detail}",
            "Bring the store back. The group then continues by itself.",
            "ringmq cluster status"),
    LOCK_OF_DEPARTED(
            WARNING,
            "Queue {place} is still locked by {client}, which has left.",
            "Wait: the lock expires a minute after its last renewal. A consumer that shuts down properly releases its locks.",
            ""),
    BATCH_OF_DEPARTED(
            WARNING,
            "Message {message} of queue {place} is still in flight with {client}, which has left.",
            "Wait: the message is delivered again in {remaining}. A shorter invisible time shortens this wait.",
            ""),
    LATE_ACKNOWLEDGEMENTS(
            CRITICAL,
            "The consumers of {group} acknowledge messages after their invisible time has ended, so these are delivered again. Late acknowledgements: {count}.",
            "Ask for a longer invisible time or for fewer messages at once, or extend the time while the work goes on.",
            ""),
    LISTENER_HANGS(
            CRITICAL,
            "A listener of {client} hangs: it has not finished message {message} of queue {place} for {age}.",
            "Give the call in this stack a timeout, and restart that client. The command prints the message.",
            "ringmq consume {topic} --queue {ringQueue} --from {offset} --count 1 --verbose"),
    ORDERED_FAILS(
            CRITICAL,
            "The ordered queue {place} waits behind message {message}, on which {client} keeps failing.",
            "Correct the listener, whose log should have the error; a consumer that pulls retries up to its own limit, not the group's. Or run the command, which moves the message to the dead letters.",
            Cause.PARK,
            "ringmq group reset {group} {topic} --ring {ring} --queue {queue} --offset {nextOffset}"),
    ORDERED_BLOCKED(
            CRITICAL,
            "The ordered queue {place} has waited for {age} behind message {message}. The listener of {client} hangs, or keeps failing on it.",
            "Read the log of that client; a consumer that pulls retries up to its own limit, not the group's. The command moves the message to the dead letters; a client that hangs needs a restart too.",
            Cause.PARK,
            "ringmq group reset {group} {topic} --ring {ring} --queue {queue} --offset {nextOffset}"),
    UNFINISHED_MESSAGE(
            CRITICAL,
            "Client {client} has not finished message {message} of queue {place} for {age}. It hangs, or does not acknowledge or commit.",
            "Take a thread dump of that client, and check that it acknowledges every message. The command prints the message.",
            "ringmq consume {topic} --queue {ringQueue} --from {offset} --count 1 --verbose"),
    LITE_BLOCKED(
            CRITICAL,
            "Lite topic {liteTopic} of {topic} has waited for {age} behind message {message}. Its consumer {client} hangs, keeps failing, or has suspended it.",
            "Read the log of that client, and correct it. Or run the command, which moves the message to the dead letters.",
            Cause.PARK,
            "ringmq lite reset {group} {topic} {liteTopic} --to {nextOffset}"),
    LITE_UNREAD(
            CRITICAL,
            "Lite topic {liteTopic} of {topic} has a connected subscriber, which does not receive from it. Its lag is {messages}.",
            "Check that the consumers still ask for messages, or restart them.",
            "ringmq lite describe {topic} {liteTopic}"),
    UNREAD_QUEUE(
            CRITICAL,
            "Consumers are connected, but none reads queue {place}, whose lag is {messages}.",
            "Check that the consumers still ask for messages and share the queues by the same strategy, or restart them.",
            ""),
    CONSUMERS_RESTART(
            WARNING,
            "New consumers keep joining group {group} while it stands still.",
            "If they are being restarted, read the log of one that has ended. A message may make them crash, or fail their probes.",
            ""),
    DIFFERENT_ORDER(
            WARNING,
            "The members of {group} consume in different ways: {client} keeps the order, and {otherClient} does not.",
            "Give all members the same kind of listener.",
            ""),
    SHARED_QUEUE(
            WARNING,
            "{client} and {otherClient} both pull the same queue of {topic}, so its messages are consumed twice.",
            "Give all members the same allocation strategy, and assign no queue to two of them.",
            ""),
    FILTER_MATCHES_NOTHING(
            WARNING,
            "The filter '{filter}' matches none of the last {messages} messages of {topic}. Their tags: {tags}",
            "Correct the filter, which is case-sensitive. Then the command shows what a reset would deliver again.",
            "ringmq group reset {group} {topic} --to first --dry-run"),
    RETRY_LOOP(
            WARNING,
            "Group {group} is in a loop of retries: message {message} has failed {failures} times. Messages being retried: {messages}.",
            "The listener fails, or does not acknowledge within the invisible time; read its log. The command shows the message.",
            "ringmq message {topic} --id {message}"),
    NEW_DEAD_LETTERS(
            WARNING,
            "Messages of group {group} have failed on every retry, or were parked. Dead letters in the last ten minutes: {messages}.",
            "Correct the listener, and then resend the dead letters.",
            "ringmq dead-letters list {group}"),
    QUOTA_REACHED(
            WARNING,
            "The quota of {kind} {name} holds the group back: {rate} is {limit} a second.",
            "Raise the quota, or lift it.",
            "ringmq quota set {kind} {name} --{rate} unlimited"),
    HOT_QUEUE(
            WARNING,
            "Queue {place} is hot: it gets {percent}% of its topic's messages in this ring, and its lag is {messages}.",
            "Let the producers use more distinct keys. More consumers cannot share one queue, unless they pop it without order.",
            "ringmq topic senders {topic}"),
    IDLE_MEMBERS(
            WARNING,
            "Group {group} has more members than queues: {members} members share {queues} queues, so some are idle.",
            "Add queues, which moves ordering keys, or let the group pop.",
            "ringmq topic change {topic} --queues {members}"),
    TOO_MANY_QUEUES(
            WARNING,
            "Group {group} is behind, and ring {ring} has too many queues in use to tell whether one of them stands still.",
            "Ask twice, and compare the offsets. A larger heap lets a node follow more queues.",
            ""),
    FALLS_BEHIND(
            WARNING,
            "The consumers of {group} are slower than the producers, and will not catch up: {out} against {in} messages a second, with a lag of {messages}.",
            "Add consumers or listener threads, or make the listener faster.",
            "ringmq group history {group}"),
    LONG_BEHIND(
            WARNING,
            "A message has waited for group {group} for {age}, and nothing shows yet that the group catches up. Its lag is {messages}.",
            "Ask again in a minute. If this finding stays, find out why its consumers or the leader keep changing.",
            "ringmq group history {group}"),
    FAILED_LOGINS(
            WARNING,
            "A client at {address} cannot log in as user {user}: {reason}.",
            "If it is your application, give it the current credentials of an enabled user. The audit log has each refusal.",
            ""),
    REFUSED_USER(
            WARNING,
            "User {user} at {address} has tried to consume as group {group}, and lacks the right {action} on {resource}.",
            "If that user belongs in this group, grant the right. Otherwise correct that application.",
            ""),
    MESSAGES_LOST(
            CRITICAL,
            "Group {group} has lost {messages} messages of {topic}, which were deleted before it had finished them. Reason: {reason}. Last loss: {time}.",
            "If they matter, send them again or restore them from a backup. Then dismiss the loss.",
            "ringmq loss dismiss {group}"),
    CATCHES_UP(
            INFO,
            "Group {group} is behind by {messages} messages and catches up in about {remaining}: it consumes {out} a second, and {in} arrive.",
            "Wait, or add consumers.",
            ""),
    SETTLING(
            INFO,
            "It is too early to tell whether group {group} keeps up. Its lag is {messages}, and those messages, its members or a leader are new.",
            "Ask again in half a minute.",
            ""),
    IDLE_GROUP(
            INFO,
            "No consumer of group {group} is connected, and no message waits for it.",
            "If the application runs, check its group, address and credentials, and read its log.",
            ""),
    LITE_UNCLAIMED(
            INFO,
            "No consumer of group {group} is connected. The lite topics of {topic} to which it has no subscription hold {messages} messages.",
            "A consumer receives them once it subscribes, unless they have been deleted by then.",
            "ringmq lite list {topic}"),
    LITE_NO_SUBSCRIPTIONS(
            INFO,
            "The consumers of {group} subscribe to no lite topic of {topic}, so they receive nothing.",
            "Let the application call subscribeLite, or make the group a wildcard group.",
            "ringmq lite list {topic}"),
    BROADCASTS(
            INFO, "Group {group} broadcasts to {members} consumers, which keep their progress to themselves.", "", ""),
    HEALTHY(INFO, "Group {group} is healthy. Consumers: {members}. Lag: {messages}.", "", ""),
    QUEUE_WAITS(
            INFO,
            "Queue {place} has stood still for {age}, while {client} works on others. It is too early to tell whether it waits for its turn or is blocked.",
            "Ask again in a few minutes.",
            ""),
    LISTENER_BATCHES(
            INFO,
            "The listener of {client} gets up to {count} messages at once, so the one that blocks queue {place} may be a later one of the batch.",
            "To find that message, run the consumer with consumeMessageBatchMaxSize=1. Otherwise park until the queue goes on, and resend the other dead letters.",
            ""),
    FORMER_OFFSETS(
            INFO,
            "Group {group} has offsets from before it broadcast, for which the ring keeps {messages} messages of {topic}, and all later ones.",
            "If it goes on broadcasting, delete the group, with its settings and dead letters. Create it again unless its consumers may do that.",
            "ringmq group delete {group}"),
    FORMER_TOPIC(
            INFO,
            "No member subscribes to {topic} any more, where the group has a lag of {messages}.",
            "If that is intended, skip these messages; the command previews that. The ring keeps later ones for the group too, until the group is deleted or the topic has a retention.",
            "ringmq group reset {group} {topic} --to last --dry-run"),

    LITE_UNSUBSCRIBED(
            INFO,
            "The lag includes lite topics without a connected subscriber, such as {liteTopic} of {topic}, whose lag is {messages}.",
            "Their messages wait for a subscriber, until they expire.",
            "ringmq lite describe {topic} {liteTopic}"),
    RING_STOPPED(CRITICAL, "Ring {ring} takes no messages: {detail}", "Follow that advice.", "ringmq cluster status"),
    RING_DEGRADED(WARNING, "Ring {ring} needs attention: {detail}", "Follow that advice.", "ringmq cluster status"),
    TOPIC_SPLIT(CRITICAL, "Keys are split between rings: {detail}", "Follow that advice.", "ringmq cluster status"),
    USERS_DIFFER(WARNING, "Users and rights: {detail}", "Follow that advice.", "ringmq cluster status"),
    RING_SETTINGS_DIFFER(
            WARNING,
            "Settings and quotas: {detail}",
            "Follow that advice, unless this is intended.",
            "ringmq cluster status"),
    MOVE_UNFINISHED(WARNING, "Sends are refused: {detail}", "Follow that advice.", "ringmq cluster status"),
    RINGS_DIFFER(
            INFO,
            "Topics and groups: {detail}",
            "Follow that advice, unless this is intended.",
            "ringmq cluster status"),
    NOT_COMPARED(
            INFO,
            "The rings were not compared, because this user may not read all their users and settings.",
            "Run the check as a super user, or with the admin key.",
            ""),
    NOT_CHECKED(WARNING, "Not checked: {detail}", "Remove that obstacle, and run the check again.", ""),
    KEY_MISSING(
            WARNING,
            "Replicas, backups, certificates, zones and releases were not checked, because that needs the admin key.",
            "Give the command --key-file, or give the node of the console an adminKeyFile.",
            ""),
    LOSS_WITHOUT_GROUP(
            CRITICAL,
            "{messages} messages of {topic} were deleted while they were needed, and the record names no group. Reason: {reason}. Last loss: {time}.",
            "If they matter, send them again or restore them from a backup. Then dismiss the loss.",
            "ringmq loss dismiss {owner}"),
    TOPIC_REFUSED(
            CRITICAL,
            "Ring {ring} refuses sends to topic {topic}: {detail}",
            "Follow that advice.",
            "ringmq topic describe {topic}"),
    BACKLOG_EXPIRES(
            CRITICAL,
            "Retention begins to delete messages of {topic} in {remaining}, although group {group} still needs {messages} of them.",
            "Let the group catch up, or resend them if they are dead letters. Otherwise extend the topic's retention or defaultTopicRetention.",
            "ringmq group explain {group}"),
    PRODUCER_ABSENT(
            WARNING,
            "No producer of group {group} has been there for {age} to decide its transactions in topic {topic}. Transactions that wait: {messages}.",
            "Start a producer of that group that may send to the topic; a stock producer connects with its first send. After a week the ring moves the messages to TRANS_CHECK_MAX_TIME_TOPIC.",
            ""),
    LOG_PINNED(
            WARNING,
            "Ring {ring} fills its disks: until its upgrade is finalized, it keeps its whole log from the oldest message that is needed. That is {age} old, in topic {topic}, and kept for {holder}.",
            "Finalize the upgrade, after which a backlog costs only its own bytes. Or {cure}.",
            "ringmq admin finalize"),
    BACKLOG_FILLS_DISKS(
            WARNING,
            "The disks of ring {ring} will be full in about {remaining}, because topic {topic} keeps more and more for {holder}: {size} so far.",
            "Enlarge the disks, or {cure}.",
            "ringmq topic describe {topic}"),
    LARGE_BACKLOG(
            WARNING,
            "A disk of ring {ring} is nearly full, and topic {topic} keeps {size} for {holder}.",
            "Enlarge the disks, or {cure}.",
            "ringmq topic describe {topic}"),
    PACKS_FAILING(
            WARNING,
            "Node {node} cannot write or repair a pack of ring {ring}: {detail}",
            "Check its disk and its log, and that the other nodes run. It tries again by itself.",
            "ringmq cluster status"),
    DISK_FILLS(
            WARNING,
            "Files other than messages fill the disk of node {node}. It is at {percent}% of the level at which it counts as full, and reaches that in about {remaining}.",
            "Find out what writes to that disk, or enlarge it.",
            ""),
    BUDGET_FILLS(
            WARNING,
            "The budget '{budget}' of ring {ring} is {percent}% full, and will be used up in about {remaining}.",
            "Delete what is not needed, or give the nodes a larger heap or disk.",
            ""),
    BUDGET_NEARLY_FULL(
            WARNING,
            "The budget '{budget}' of ring {ring} is {percent}% full.",
            "Delete what is not needed, or give the nodes a larger heap or disk.",
            ""),
    DISK_NEARLY_FULL(
            WARNING,
            "The disk of node {node} is at {percent}% of the level at which it counts as full.",
            "Enlarge the disk, delete other files on it, or let the groups catch up. The command shows who holds the messages.",
            "ringmq topic list"),
    CERTIFICATE_ENDS(
            WARNING,
            "The certificate of node {node} ends at {time}.",
            "Renew the certificates, and copy them to the nodes.",
            "ringmq cluster renew --help"),
    NO_BACKUP(
            WARNING,
            "Ring {ring} has no backup, so a deletion by mistake is final.",
            "Set backupUrl on all nodes.",
            "ringmq backup --help"),
    BACKUP_FAILING(
            WARNING,
            "The backup of ring {ring} fails: {detail}",
            "Repair the store, or the nodes' access to it.",
            "ringmq cluster status"),
    BACKUP_OLD(
            WARNING,
            "The backup of ring {ring} is behind: its last restore point is {age} old.",
            "Check the speed of the store, and the leader's log.",
            "ringmq cluster status"),
    BACKUP_UNUSABLE(
            WARNING,
            "The backup of ring {ring} cannot restore its present state.",
            "Wait for its next snapshot to be uploaded, or take one now.",
            "ringmq admin snapshot"),
    ARCHIVE_FAILING(
            WARNING,
            "The archive of ring {ring} fails: {detail}",
            "Repair the store, or the nodes' access to it.",
            "ringmq cluster status"),
    ONE_REPLICA(
            WARNING,
            "Ring {ring} has only one voter, so it does not survive the loss of a node.",
            "Add two nodes.",
            "ringmq cluster add-node --help"),
    NOT_A_MEMBER(
            WARNING,
            "Node {node} hosts ring {ring}, but is not a member of it.",
            "Stop the node, take the ring out of its setting rings, delete the ring's directory in its dataDir, and start it. Or make it a member.",
            "ringmq admin add {address} --ring {ring}"),
    MAJORITY_IN_ONE_ZONE(
            WARNING,
            "Ring {ring} stops if zone {zone} fails, which has {count} of its {voters} voters.",
            "Replace a node by one in another zone.",
            "ringmq admin replace --help"),
    MIXED_RELEASES(
            WARNING,
            "The upgrade of ring {ring} is unfinished: its nodes run the releases {releases}.",
            "Upgrade the remaining nodes.",
            "ringmq cluster status"),
    NOT_FINALIZED(
            WARNING,
            "The upgrade of ring {ring} is unfinished: all its nodes support feature level {level}.",
            "Finalize the upgrade once you no longer need the way back.",
            "ringmq admin finalize"),
    CLOCKS_APART(
            WARNING,
            "The clock of node {node} is at least {difference} ahead of that of {otherNode}.",
            "Run NTP or chrony on all nodes. Delivery times and retention depend on their clocks.",
            ""),
    NO_ONE_ADDRESS(
            WARNING,
            "Ring {ring} has stock remoting clients that pause for up to 30 s when its leader fails, and no single address.",
            "Put a load balancer or a floating address in front of the ring; see 'One address' in the manual.",
            ""),
    PAUSE_NO_WATCH_QUEUES(
            INFO,
            "The consumers of {group} would pause for up to 30 s after a failover, because the ring gives them no watch queues.",
            "Switch them on. After an upgrade, the ring must also be finalized.",
            "ringmq setting change watchQueues=true"),
    PAUSE_OLD_CONSUMER(
            INFO,
            "The consumers of {group} would pause for up to 30 s after a failover, because of their client's release.",
            "Use rocketmq-client 4.9.8, 5.1, or 5.3 or later.",
            ""),
    PAUSE_CONSUMER(
            INFO,
            "The consumers of {group} would pause for up to 30 s after a failover. Only Java push consumers that are not ordered, and have default settings, follow a new leader.",
            "Call setPollNameServerInterval(1000) in a Java client, or give the ring one address, which also helps when the leader freezes.",
            ""),
    PAUSE_OLD_PRODUCER(
            INFO,
            "The sends of producer group {group} would fail for up to 30 s after a failover, because of its client's release.",
            "Use rocketmq-client 4.9.8, or 5.1 or later.",
            ""),
    PAUSE_PRODUCER(
            INFO,
            "The sends of producer group {group} could fail for up to 30 s after a failover, because they go to an ordered topic, are one-way, or do not come from Java.",
            "In a Java client, call setPollNameServerInterval(1000), or give the producer the instanceName of a push consumer in its process. Otherwise give the ring one address.",
            ""),
    OPEN_TO_OTHERS(WARNING, "Node {node} is not secured: {detail}", "Turn on TLS and access control.", ""),
    ZONES_UNKNOWN(
            INFO,
            "The nodes of ring {ring} do not name their zones, so their placement was not checked.",
            "Give each node the setting zone.",
            "");

    private static final String PARK =
            "ringmq group park {group} {topic} --ring {ring} --queue {queue} --offset {offset}";

    private final Severity severity;
    private final String english;
    private final String cure;
    private final String command;
    private final String discard;

    Cause(Severity severity, String english, String cure, String command) {
        this(severity, english, cure, command, "");
    }

    Cause(Severity severity, String english, String cure, String command, String discard) {
        this.discard = discard;
        this.severity = severity;
        this.english = english;
        this.cure = cure;
        this.command = command;
    }

    public String code() {
        return Text.codeOf(this);
    }

    /** Returns the English templates by their codes. */
    public Map<String, String> templates() {
        return cure.isEmpty() ? Map.of(code(), english) : Map.of(code(), english, code() + "-cure", cure);
    }

    /** Begins a finding, with the names and values of some arguments in turn. */
    public Draft with(Object... namesAndValues) {
        return new Draft(this, Map.of(), null, null).with(namesAndValues);
    }

    Finding toFinding(Map<String, String> arguments, Draft.@Nullable Blocked blocked, @Nullable String stack) {
        return new Finding(
                severity,
                Text.of(code(), english, arguments),
                cure.isEmpty() ? null : Text.of(code() + "-cure", cure, arguments),
                CommandLines.of(code(), command, arguments),
                CommandLines.of(code(), discard, arguments),
                blocked == null || !command.equals(PARK)
                        ? null
                        : new Parking.Blocker(blocked.ring(), blocked.topic(), blocked.queue(), blocked.offset()),
                arguments.get("group"),
                stack);
    }
}
