package io.ringmq.console.api;

import io.ringmq.remoting.access.Action;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.server.access.Right;
import io.ringmq.server.access.Right.ResourceType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The rights of each route, which the console checks before it runs the route, and from which its pages learn what to offer.
 * The rings still check each request that a route makes. Immutable.
 *
 * @param superUser whether only a super user may use the route
 */
record RouteRights(boolean superUser, List<Need> needs) {
    /**
     * A line has rights, which are all needed, and then their routes. A right names its resource by a parameter in braces;
     * without one, any resource of the type will do. The routes of {@code anybody} show only what the user may see.
     */
    private static final String TABLE = """
            anybody = GET overview, GET ring/names, GET topics, GET groups, GET tables, GET losses
            super = GET users, GET user, POST create-user, POST change-user, POST delete-user
            super = POST set-policy, POST delete-policy
            super = POST transfer-leader, POST maintenance, POST rolling-restart, DELETE rolling-restart
            Get Cluster = GET rings, GET rolling-restart, GET ring/backlogs, GET settings, GET quotas
            Get Cluster = GET timers, GET transactions, GET doctor, GET doctor/bundle
            Update Cluster = POST change-setting, POST set-quota, POST delete-quota, POST dismiss-losses
            Sub|Get Topic = GET message, GET messages/by-id
            Sub|Get Topic:{name} = GET topic, GET topic/history, GET topic/lite-topics, GET table
            Sub|Get Topic:{topic} = GET messages/by-key, GET messages/by-time, GET messages/by-position, GET messages/tail
            Sub|Get Topic:{topic} = GET message/groups, GET message/story, GET message/pending-stories
            Sub|Get Topic:{topic} = GET timers/find, GET timer, GET transactions/find, GET transaction
            Sub|Get Topic:{table} = GET table/key, GET table/keys, GET table/watch
            Sub|Get Topic:%DLQ%{group} = GET dead-letters, GET dead-letters/export
            Get Topic:{name} = GET topic/config, GET topic/backlogs, GET topic/storage, GET topic/senders
            Pub Topic:{topic} = POST send, POST recall
            Pub Topic:{table} = POST put-key, POST delete-key
            Create Topic:{name}, Get Topic:{name} = POST create-topic, POST change-topic, POST create-table
            Delete Topic:{name} = POST delete-topic
            Delete Topic:{name}, Get Topic:{name} = POST purge-topic
            Delete Topic:{name}, Sub|Get Topic:{name} = POST delete-table
            Sub|Get Group:{name} = GET group, GET group/history
            Get Group:{name} = GET group/clients, GET group/threads, GET group/config, GET group/backlogs, GET group/explain
            Create Group:{name}, Get Group:{name} = POST create-group, POST change-group
            Delete Group:{name} = POST delete-group
            Update Group:{group} = POST resend, POST dismiss, POST resend-all, POST dismiss-all
            Update Group:{group}, Sub Topic:{topic} = POST park
            Update Group:{group}, Update Topic:{topic} = GET reset-preview, POST reset-offsets
            """;

    private static final Pattern NEED = Pattern.compile("([\\w|]+) (\\w+)(?::([^{]*)\\{(\\w+)})?");
    private static final Map<String, RouteRights> BY_ROUTE = parseTable();

    /**
     * A right on the resource whose name is a prefix followed by the value of a parameter.
     *
     * @param parameter empty if any resource will do
     */
    record Need(List<Action> anyOf, ResourceType type, String prefix, String parameter) {
        /** Returns whether the parameter names a group, as it does for a topic of dead letters. */
        boolean isNamedByGroup() {
            return type == ResourceType.GROUP || !prefix.isEmpty();
        }

        private Right on(String value) {
            if (type == ResourceType.CLUSTER) {
                return new Right(type, Right.EVERY, anyOf);
            }
            // The endpoint says what is wrong with an invalid name.
            boolean isName = TopicNames.isRetry(value) || TopicNames.reasonInvalid(value) == null;
            String name = isName ? prefix + value : "";
            return type == ResourceType.TOPIC ? Right.onTopic(name, anyOf) : new Right(type, name, anyOf);
        }
    }

    /** Throws an IllegalStateException for a route without an entry, so that such a route is never served. */
    static RouteRights of(ApiOperation operation) {
        RouteRights rights = BY_ROUTE.get(operation.shortName());
        if (rights == null) {
            throw new IllegalStateException("give the route " + operation.shortName() + " its rights in RouteRights");
        }
        return rights;
    }

    /** Returns the {@linkplain ApiOperation#shortName names} of the routes in the table. */
    static Set<String> routes() {
        return BY_ROUTE.keySet();
    }

    /**
     * Returns the rights that a normal user needs.
     *
     * @param values gives the value of a need's parameter, or an empty text for any resource
     */
    Stream<Right> on(Function<Need, String> values) {
        return needs.stream().map(need -> need.on(need.parameter.isEmpty() ? "" : values.apply(need)));
    }

    private static Map<String, RouteRights> parseTable() {
        Map<String, RouteRights> table = new HashMap<>();
        TABLE.lines().map(line -> line.split(" = ", -1)).forEach(sides -> {
            boolean superUser = sides[0].equals("super");
            List<Need> needs = superUser || sides[0].equals("anybody")
                    ? List.of()
                    : Stream.of(sides[0].split(", ")).map(RouteRights::parse).toList();
            Stream.of(sides[1].split(", ")).forEach(route -> table.put(route, new RouteRights(superUser, needs)));
        });
        return Map.copyOf(table);
    }

    private static Need parse(String text) {
        Matcher parts = NEED.matcher(text);
        if (!parts.matches()) {
            throw new IllegalStateException("'" + text + "' is not a right");
        }
        boolean isNamed = parts.group(4) != null;
        return new Need(
                Stream.of(parts.group(1).split("\\|"))
                        .map(action -> Right.parseEnum(Action.class, "action", action))
                        .toList(),
                Right.parseEnum(ResourceType.class, "type of resource", parts.group(2)),
                isNamed ? parts.group(3) : "",
                isNamed ? parts.group(4) : "");
    }
}
