package io.ringmq.console.cluster;

import io.ringmq.server.text.Text;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All user-facing messages of the API. The front end translates them by code, so codes and argument names must never
 * change.
 */
public enum Phrase {
    BAD_PARAMETER("Parameter {name}: {detail}"),
    LOGIN_REQUIRED("Log in first."),
    LOGIN_FAILED("The login was refused."),
    TOO_MANY_LOGINS("Too many failed logins. Try again in a minute."),
    TLS_REQUIRED("HTTP Basic needs TLS from another machine. Use https://, or an SSH tunnel."),
    UNKNOWN_PROXY_USER("The proxy has signed in {name}, but neither that name nor its groups lead to an enabled user."),
    FORBIDDEN("You may not do this: {detail}"),
    CROSS_ORIGIN("Requests from pages of another origin are refused."),
    NOT_FOUND("There is no {kind} {name}."),
    EXISTS("The {kind} {name} already exists."),
    SETTINGS_CONFLICT("Refused: some rings have the {kind} {name} with different settings."),
    BAD_METHOD("This path accepts {allowed}."),
    NOT_JSON("Send the body as application/json."),
    REFUSED("Refused: {detail}"),
    CONFLICT("Refused: key {key} has version {version}, not {expected}. An absent key has version 0."),
    CHANGED("Refused: what this change was based on has changed. Read it again."),
    UNKNOWN_OUTCOME("The write may or may not take effect: {detail}"),
    BUSY("The console has too many requests. Try again."),
    UNAVAILABLE("The cluster did not respond: {detail}"),
    INCOMPLETE("The result is incomplete: {detail}"),
    INTERNAL("Internal console error. See this node's log."),
    NAMESERVER_SILENT("No nameserver could list the rings: {detail}"),
    NODE_SILENT("Node {node} did not respond: {detail}"),
    RING_SILENT("Ring {ring} did not respond: {detail}"),
    VERDICT_OK("The cluster is healthy. Every ring has a leader and all its replicas."),
    VERDICT_WARNING("The cluster accepts messages, but needs attention."),
    VERDICT_CRITICAL("These rings cannot accept messages: {rings}."),
    VERDICT_UNKNOWN("The state of the cluster is unknown."),
    NO_LEADER("Ring {ring} has no leader and cannot accept messages."),
    NO_MAJORITY("Ring {ring} cannot accept messages: {up} of {voters} voters are up."),
    REFUSES_WRITES("Ring {ring} refuses messages: {detail}"),
    NODE_DOWN("Node {node} is not responding."),
    REPLICA_FAILED("Ring {ring} has failed on {node}: {detail}"),
    REPLICA_CUT_OFF("The leader of {ring} gets no response from {node}."),
    OTHER_HISTORY("Node {node} has another history of {ring} and is ignored: {detail}"),
    REPLICA_BEHIND("Node {node} is {entries} entries behind in {ring}."),
    IN_MAINTENANCE("Node {node} is in maintenance."),
    SETTINGS_DIFFER("Node {node} reports a setting that differs between nodes: {detail}"),
    BACKUP_FAILS("The backup of {ring} fails on {node}: {detail}"),
    ARCHIVE_FAILS("The archive of {ring} fails on {node}: {detail}"),
    PACKS_FAIL("Node {node} cannot write or repair a pack of {ring}: {detail}"),
    LEVEL_CAN_RISE("All nodes of {ring} support feature level {level}. Run ringmq admin finalize."),
    DISK_FILLING("The disk of {node} is {percent}% full."),
    RING_FILLS("The disks of {ring} will be full within {hours} h, because of the messages in {topic}."),
    REFUSES_TOPIC("Ring {ring} refuses sends to {topic}."),
    HAS_LOSSES("Ring {ring} has deleted messages that were still needed: {messages}."),
    GROUP_BEHIND("Group {group} is {seconds} seconds behind, with a lag of {messages}."),
    HAS_DEAD_LETTERS("Group {group} has dead letters: {messages}."),
    LOSS_HARMLESS("Ring {ring} will continue with {left} of {voters} voters."),
    LOSS_ELECTION("Ring {ring} will elect a new leader and continue with {left} of {voters} voters."),
    LOSS_OUTAGE("Ring {ring} will stop: {left} of {voters} voters is not a majority."),
    LOSS_UNKNOWN("The effect on {ring} is unknown."),
    LEADER_MOVES("Leadership of {ring} will move from {from} to {to}. Sends will pause briefly."),
    LEADS_ALREADY("Node {node} already leads {ring}."),
    CANNOT_LEAD("Node {node} cannot lead {ring}: {detail}"),
    HANDS_OVER("Node {node} will transfer leadership of {ring}."),
    MAINTENANCE_BEGINS("Node {node} keeps its replicas and its vote, but will not lead."),
    MAINTENANCE_ENDS("Node {node} may lead again."),
    UNSAFE("This is not safe now: {detail}"),
    RESTARTS_ITSELF("Node {node} will transfer leadership and exit. Its supervisor will restart it."),
    RESTART_BY_OPERATOR("Node {node} has no supervisor. It will transfer leadership; then you must restart it."),
    CONSOLE_RESTARTS("Node {node} serves this console. Log in again after its restart."),
    RESIZING("Topic {topic} refuses sends while its queues change. Repeat the request to finish the change."),
    RESTART_RUNNING("A rolling restart is already running.");

    private final String english;

    /** The value of one {@code {name}} in a phrase. */
    public record Argument(String name, String value) {}

    Phrase(String english) {
        this.english = english;
    }

    public String code() {
        return Text.codeOf(this);
    }

    /** Returns the names of the arguments, sorted. */
    List<String> argumentNames() {
        return Text.argumentNames(english);
    }

    public static Argument arg(String name, @Nullable Object value) {
        return new Argument(name, String.valueOf(value));
    }

    /**
     * Fills in the arguments, which may come in any order. A {@code detail} adds those of its {@link Reason}.
     *
     * @throws IllegalArgumentException unless they are exactly the arguments of the phrase
     */
    public Text with(Argument... arguments) {
        List<String> given = Stream.of(arguments).map(Argument::name).sorted().toList();
        if (!given.equals(argumentNames())) {
            throw new IllegalArgumentException(this + " takes " + argumentNames() + ", not " + given);
        }
        Map<String, String> args = new LinkedHashMap<>();
        Stream.of(arguments).forEach(argument -> args.put(argument.name, argument.value));
        Text text = Text.of(code(), english, args);
        Reason.argumentsOf(args.getOrDefault("detail", "")).forEach(args::putIfAbsent);
        return new Text(text.code(), args, text.text());
    }
}
