package io.ringmq.cli.migrate.decision;

import io.ringmq.remoting.body.AccessBodies.AclBody;
import io.ringmq.remoting.body.AccessBodies.UserBody;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The users of one broker or ring, and their rights.
 *
 * @param guarded whether it has access control
 * @param restricts whether it checks rights, besides secrets
 * @param listed whether it tells its users, which RocketMQ 4's access control does not
 * @param users by name
 * @param rights by user name
 */
public record Accounts(
        boolean guarded, boolean restricts, boolean listed, Map<String, UserBody> users, Map<String, AclBody> rights) {
    public static final Accounts OPEN = new Accounts(false, false, true, Map.of(), Map.of());
    public static final Accounts UNLISTED = new Accounts(true, true, false, Map.of(), Map.of());

    /** Those of several old brokers, each of which keeps its own. The first one that has a user counts. */
    public static Accounts merge(List<Accounts> brokers) {
        Map<String, UserBody> users = new TreeMap<>();
        Map<String, AclBody> rights = new TreeMap<>();
        for (Accounts broker : brokers) {
            broker.users.forEach(users::putIfAbsent);
            broker.rights.forEach(rights::putIfAbsent);
        }
        return new Accounts(
                brokers.stream().anyMatch(Accounts::guarded),
                brokers.stream().anyMatch(Accounts::restricts),
                brokers.stream().allMatch(Accounts::listed),
                users,
                rights);
    }

    /** What a ring lacks of these. Its own users keep their secrets, and their rights if they have any. */
    public Accounts missingIn(Accounts ring) {
        if (!ring.guarded) {
            return OPEN;
        }
        Map<String, UserBody> newUsers = new TreeMap<>(users);
        newUsers.entrySet()
                .removeIf(user ->
                        ring.users.containsKey(user.getKey()) || obstacle(user.getKey(), user.getValue()) != null);
        Map<String, AclBody> newRights = new TreeMap<>(rights);
        newRights
                .keySet()
                .removeIf(user ->
                        ring.rights.containsKey(user) || !(ring.users.containsKey(user) || newUsers.containsKey(user)));
        return new Accounts(true, true, true, newUsers, newRights);
    }

    /** What would keep the clients of these users from a ring. */
    public List<Finding> findings(String ringName, Accounts ring) {
        String subject = "ring " + ringName;
        if (!ring.guarded) {
            return guarded
                    ? List.of(Finding.warning(
                            subject, "the old brokers have access control and the ring has none; no users are copied"))
                    : List.of();
        }
        if (!guarded) {
            return List.of(
                    Finding.blocker(
                            subject,
                            "the ring has access control and the old brokers have none; give the clients users of the ring first, then add --force"));
        }
        List<Finding> findings = new ArrayList<>();
        if (!listed) {
            String text =
                    "the old brokers do not reveal their users; import them with 'ringmq admin users import --file plain_acl.yml'";
            findings.add(
                    ring.users.size() <= 1
                            ? Finding.blocker(subject, text)
                            : Finding.warning(subject, text + ", unless that is done"));
        }
        users.forEach((name, user) -> {
            String obstacle = obstacle(name, user);
            if (obstacle != null && !ring.users.containsKey(name)) {
                findings.add(Finding.blocker(
                        "user " + name,
                        obstacle + "; give its clients a user of " + subject
                                + " with 'ringmq user create', or add --force if it has none"));
            }
            if (!restricts
                    && !"Super".equalsIgnoreCase(user.userType())
                    && !rights.containsKey(name)
                    && !ring.rights.containsKey(name)) {
                findings.add(Finding.blocker(
                        "user " + name,
                        "it has no rights, as the old brokers check no rights, but " + subject
                                + " does; grant them with 'ringmq acl', or add --force if it has no clients"));
            }
        });
        return findings;
    }

    private static @Nullable String obstacle(String name, UserBody user) {
        String secret = user.password();
        if (secret == null || secret.matches("\\**")) {
            return "the old brokers do not reveal its secret";
        }
        try {
            UserBody.requireName(name);
            UserBody.requireSecret(secret);
            return null;
        } catch (IllegalArgumentException e) {
            return e.getMessage();
        }
    }
}
