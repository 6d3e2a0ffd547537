package io.ringmq.console.cluster;

import io.ringmq.server.text.Text;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The reasons for which a request is refused, as codes with values, which the pages word in the user's language. RocketMQ's
 * protocol gives a reason only as a sentence, and rings of earlier releases must be understood too, so a reason is recognized
 * by its template. The first that a sentence contains applies. {@code ReasonTest} fails if a sentence is reworded.
 *
 * <p>A placeholder stands for one word, or for any text if it is in quotes or ends in dots.
 */
enum Reason {
    VALUE_TOO_LONG("'{value}' is longer than {max} characters"),
    NOT_A_DURATION("'{value}' is not a duration"),
    DURATION_TOO_LONG("'{value}' is too long a time"),
    NOT_A_COUNT("'{value}' is not a whole number such as"),
    NOT_PER_SECOND("'{value}' is not a whole number per second; the next higher rate is {rate}"),
    NOT_WHOLE("'{value}' is not a whole number of {unit}"),
    NOT_A_SIZE("'{value}' is not a size such as"),
    NOT_A_TIME("'{value}' is not a time"),
    NOT_A_FLAG("'{value}' is neither true nor false"),
    NOT_AN_HOUR("'{value}' is not an hour from 0 to 23"),
    TOO_LARGE("'{value}' is too large"),
    UNCLEAR_NUMBER("'{value}' has an unclear number"),
    UNCLEAR_PERIOD("'{value}' has an unclear period"),
    AMBIGUOUS("'{value}' is ambiguous"),
    BITS("'{value}' looks like bits per second"),
    RETENTION_RANGE("'{value}' is out of range; a retention is from 1s to 36500d"),
    SIZE_LIMIT_RANGE("'{value}' is out of range; a size limit is from 1MiB to 1024TiB"),
    NAME_CHARACTER("'{value}' is not valid at character {position}"),
    RESOURCE_TYPE("'{value}' is no type of resource"),
    NOT_AN_ADDRESS("'{value}' is neither an IP address nor a block"),
    MISSING("is missing"),
    EMPTY_TEXT("must be a text that is not empty"),
    EMPTY_LIST("must be an array of 1 to {max} items"),
    TEXT_TOO_LONG("must be one value of at most {max} characters"),
    KEY_TOO_LONG("must have at most {max} bytes in UTF-8"),
    CONTROL_CHARACTER("has a control character"),
    NUMBER_RANGE("must be a whole number from {min} to {max}"),
    DURATION_RANGE("must be from {min} to {max} {unit}"),
    TIME_RANGE("is before 1970, or too far in the future"),
    TIME_ORDER("is earlier than from"),
    NOT_BASE64("is not Base64"),
    BAD_CURSOR("must be that of an earlier answer"),
    TOPIC_NEEDED("is needed, because no message has the offset id {value}"),
    RESERVED_PROPERTY("{value} is reserved; choose another name"),
    ONE_RING("must name one ring for a parent of lite topics"),
    SETTING_RANGE(" is outside {min} to {max}"),
    SETTING_TOO_LOW(" is below {min}"),
    BLANK_NAME(" is blank"),
    NAME_TOO_LONG(" has {length} characters, at most {max} are allowed"),
    LITE_NAME("the name of a lite topic has 1 to {max} of the characters"),
    USER_NAME("the name of a user has 1 to 128 letters"),
    SECRET_FORM("a secret has 7 to 128 characters in one line"),
    SECRET_PREFIX("a secret cannot begin with"),
    RESOURCE_FORM("a resource is *, or a type and a name"),
    LAST_SUPER_USER("{user} is the last super user of this ring"),
    DENIES_SUPER_USER("no rule restricts the super user '{user}'"),
    UNKNOWN_USER("there is no user {user}"),
    NO_USERS("this cluster has no users"),
    LACKS_RIGHT("lacks the right {actions...} on {resource}"),
    NEEDS_SUPER_USER("log in as a super user"),
    ONLY_SUPER_USER("only a super user may do this"),
    READ_ONLY("may only look"),
    NO_ADMIN_KEY("has no adminKeyFile"),
    USERS_OUTDATED("has not caught up with a leader"),
    NO_LIMIT("name at least one limit"),
    ZERO_LIMIT("a limit of 0 would never let a message pass"),
    LIMIT_RANGE("a limit is 1 to {max} per second"),
    SYSTEM_TOPIC("The topic[{topic}] is conflict with system topic"),
    SYSTEM_GROUP("; name a group of your own"),
    CLOSED_TOPIC("Sending message to topic[{topic}] is forbidden"),
    COMPACTED_PURGE("a compacted topic cannot be purged"),
    COMPACTED_QUEUES(" is compacted, and a key has to stay in its queue"),
    KEY_NEEDED("a message needs a key"),
    DELAYED_PURGE("the messages that wait at delay levels cannot be purged"),
    MORE_WRITE_QUEUES("would have {write} queues for sending, of which consumers read {read}"),
    ONE_QUEUE(" one queue; leave out the number of queues"),
    ONE_HOME("exists in ring {home}, and belongs in one ring"),
    REORDERS_KEYS(" is ordered and in use, and "),
    NEEDS_ARCHIVE("is longer than the ring's {period}, so it needs an object store"),
    NO_SIZE_LIMIT("cannot have a size limit"),
    NO_RETENTION("cannot have a retention"),
    FEATURE_LEVEL("needs feature level {level}"),
    OLD_RING("cannot do this until it is upgraded"),
    OTHER_RESIZE("this node is changing the queues of another topic"),
    SENDS_FORBIDDEN("sending message is forbidden"),
    TOPIC_FULL(" has reached its size limit of {limit}"),
    UNKNOWN_QUEUE("request queueId[{queue}] is illegal"),
    DELAY_TOO_LONG("the delay time should not be bigger than the max delay {maxMs}ms"),
    LITE_NEEDED("is a parent of lite topics, and each message must name one"),
    LITE_DELAY("a message of a lite topic has no delay"),
    ORDERED_RESEND("pops in order, and so reads no retry topic"),
    LITE_RESEND("consumes lite topics, which have no retry topic"),
    NOT_WAITING("timestamp invalid"),
    ALREADY_HANDLED("this dead letter has been resent or dismissed already"),
    NOT_BLOCKING("the message at offset {offset} does not block group {group}"),
    GROUP_MOVED("the group has just moved"),
    NO_MARK("the ring has no capacity to mark this dead letter"),
    MORE_LOSSES("has lost further messages since then"),
    LOSES_MAJORITY("{affected} would be left without a majority if {stopped} stops"),
    LOSES_LEADER("{affected} would be left without a possible leader"),
    NO_ANSWERING_LEADER("{affected} has no leader that answers"),
    NO_VOTE("it has no vote"),
    NO_KNOWN_LEADER("no leader is known"),
    ALL_DOWN("all of its nodes are down or out of reach"),
    ELECTING("an election is under way"),
    NODE_UNREACHABLE("it is down or out of reach");

    /** Longer sentences repeat a long value, and are not searched. */
    private static final int MAX_CHARS = 2_000;

    private final String template;

    Reason(String template) {
        this.template = template;
    }

    /** The patterns, which an enum's constructor could not build from a static one. */
    private static final class Patterns {
        static final Pattern PLACEHOLDER = Pattern.compile("(')?\\{(\\w+)(\\.{3})?}");
        static final List<Map.Entry<Reason, Pattern>> ALL = Stream.of(Reason.values())
                .map(reason -> Map.entry(reason, compile(reason.template)))
                .toList();

        private Patterns() {}

        private static Pattern compile(String template) {
            String pattern = PLACEHOLDER.matcher(template).replaceAll(found -> {
                String quote = found.group(1) == null ? "" : "'";
                String value = quote.isEmpty() && found.group(3) == null ? "[^\\s;,]+" : ".*?";
                return Matcher.quoteReplacement("\\E" + quote + "(?<" + found.group(2) + ">" + value + ")\\Q");
            });
            return Pattern.compile("\\Q" + pattern + "\\E");
        }
    }

    /** Returns the fixed parts of the template. */
    List<String> fragments() {
        return List.of(Patterns.PLACEHOLDER.split(template));
    }

    /** Returns the names of the values, sorted. */
    List<String> valueNames() {
        return Text.argumentNames(template.replace("...}", "}"));
    }

    /** Returns the code of a sentence's reason as {@code reason}, and its values. The result is empty for an unknown sentence. */
    static Map<String, String> argumentsOf(String sentence) {
        Map<String, String> arguments = new LinkedHashMap<>();
        if (sentence.isEmpty() || sentence.length() > MAX_CHARS) {
            return arguments;
        }
        for (Map.Entry<Reason, Pattern> known : Patterns.ALL) {
            Matcher found = known.getValue().matcher(sentence);
            if (found.find()) {
                arguments.put("reason", Text.codeOf(known.getKey()));
                known.getKey().valueNames().forEach(name -> arguments.put(name, found.group(name)));
                break;
            }
        }
        return arguments;
    }
}
