package io.ringmq.broker.access;

import io.ringmq.remoting.body.AccessBodies.AclBody;
import io.ringmq.remoting.body.AccessBodies.EntryBody;
import io.ringmq.remoting.body.AccessBodies.PolicyBody;
import io.ringmq.remoting.body.AccessBodies.UserBody;
import io.ringmq.remoting.header.AccessHeaders.AclHeader;
import io.ringmq.remoting.header.AccessHeaders.ListFilters;
import io.ringmq.remoting.header.AccessHeaders.UserHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.CommandException;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.server.access.ResourcePattern;
import io.ringmq.server.access.Right;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Interprets the requests about users and policies (codes 3001 to 3010). {@code mqadmin} sends a change to every
 * replica in turn, so each change is idempotent. All methods throw IllegalArgumentException for invalid input.
 */
final class UserRequests {
    static final int MAX_USERS = 10_000;

    private static final String SUBJECT = "User:";

    private final UserTable users;
    private final Secrets secrets;

    private enum Type {
        NORMAL,
        SUPER
    }

    private enum Status {
        ENABLE,
        DISABLE
    }

    /**
     * The change that a request asks for.
     *
     * @param summary the text for the response and the audit log
     */
    record Change(UserCommand command, String summary) {}

    UserRequests(UserTable users, Secrets secrets) {
        this.users = users;
        this.secrets = secrets;
    }

    Change createUser(Command request) {
        String name = username(request);
        UserBody body = UserBody.decode(request.body());
        long revision = users.revision(name);
        User before = users.find(name);
        List<String> given = secrets.withPassword(name, Objects.requireNonNullElse(body.password(), ""), List.of());
        User created = applyChanges(new User(name, false, true, secrets.seal(name, given), List.of()), body);
        if (before == null && users.count() >= MAX_USERS) {
            throw new IllegalArgumentException("a ring has at most " + MAX_USERS + " users");
        }
        if (before != null
                && (before.isSuper() != created.isSuper()
                        || before.enabled() != created.enabled()
                        || !secrets.open(before).equals(given))) {
            throw new IllegalArgumentException(
                    "user " + name + " exists, with other settings; change it with 'ringmq user change' or updateUser");
        }
        return new Change(new UserCommand.Put(revision, before == null ? created : before), created.toString());
    }

    Change updateUser(Command request) {
        String name = username(request);
        UserBody body = UserBody.decode(request.body());
        long revision = users.revision(name);
        User user = applyChanges(existing(name), body);
        if (!user.isActiveSuper()) {
            requireAnotherSuperUser(name);
        }
        String password = body.password();
        if (password == null || password.isEmpty()) {
            return new Change(new UserCommand.Put(revision, user), user.toString());
        }
        List<String> valid = secrets.withPassword(name, password, secrets.open(user));
        return new Change(
                new UserCommand.Put(revision, user.withSecrets(secrets.seal(name, valid))),
                user + "; secret set, " + valid.size() + " valid");
    }

    private static User applyChanges(User user, UserBody body) {
        String type = Objects.requireNonNullElse(body.userType(), "");
        String status = Objects.requireNonNullElse(body.userStatus(), "");
        return new User(
                user.name(),
                type.isBlank() ? user.isSuper() : Right.parseEnum(Type.class, "type of user", type) == Type.SUPER,
                status.isBlank() ? user.enabled() : Right.parseEnum(Status.class, "status", status) == Status.ENABLE,
                user.secrets(),
                user.policies());
    }

    Change deleteUser(Command request) {
        String name = username(request);
        requireAnotherSuperUser(name);
        return new Change(new UserCommand.Delete(users.revision(name), name), "there is no user " + name + " now");
    }

    private void requireAnotherSuperUser(String name) {
        if (users.isLastSuperUser(name)) {
            throw new IllegalArgumentException(name + " is the last super user of this ring; create another one first");
        }
    }

    /** Creates or updates policies. In both cases an entry replaces the existing one for the same resource. */
    Change putAcl(Command request) {
        String name = subject(request);
        List<Policy> added = AclBody.decode(request.body()).policies().stream()
                .flatMap(policy -> policy.entries().stream().map(entry -> Policy.of(policy.policyType(), entry)))
                .toList();
        if (added.isEmpty()) {
            throw new IllegalArgumentException("the request has no policy: name resources, actions and a decision");
        }
        long revision = users.revision(name);
        User user = existing(name);
        List<Policy> all =
                Stream.concat(user.policies().stream(), added.stream()).toList();
        return new Change(new UserCommand.Put(revision, user.withPolicies(all)), "set " + added);
    }

    /**
     * Deletes policies. {@code mqadmin} cannot name a policy type, so without one the entries of both types are
     * deleted.
     */
    Change deleteAcl(Command request) {
        String name = subject(request);
        AclHeader header = AclHeader.parse(request);
        String resource = header.resource();
        ResourcePattern resources = resource == null || resource.isBlank() ? null : ResourcePattern.parse(resource);
        Policy.Rank rank = header.policyType() == null ? null : Policy.parseRank(header.policyType());
        Predicate<Policy> toDelete = policy ->
                (resources == null || policy.resources().equals(resources)) && (rank == null || policy.rank() == rank);
        long revision = users.revision(name);
        User user = existing(name);
        return new Change(
                new UserCommand.Put(
                        revision,
                        user.withPolicies(user.policies().stream()
                                .filter(toDelete.negate())
                                .toList())),
                "removed " + user.policies().stream().filter(toDelete).toList());
    }

    /** Returns an empty body if the user does not exist, which is what {@code copyUser} expects. */
    byte[] getUser(Command request) {
        User user = users.find(username(request));
        return user == null ? new byte[0] : body(user).encode();
    }

    byte[] listUsers(Command request) {
        String filter = ListFilters.parse(request).subject();
        return UserBody.encode(users.all()
                .filter(user -> user.name().contains(filter))
                .map(UserRequests::body)
                .toList());
    }

    /** Returns the user with its sealed secrets, which {@code copyUser} copies to the other ring. */
    private static UserBody body(User user) {
        return new UserBody(
                user.name(),
                user.secrets(),
                user.isSuper() ? "Super" : "Normal",
                user.enabled() ? "enable" : "disable");
    }

    byte[] getAcl(Command request) {
        User user = users.find(subject(request));
        return user == null || user.policies().isEmpty()
                ? new byte[0]
                : acl(user, "").encode();
    }

    byte[] listAcls(Command request) {
        ListFilters filters = ListFilters.parse(request);
        return AclBody.encode(users.all()
                .filter(user -> (SUBJECT + user.name()).contains(filters.subject()))
                .map(user -> acl(user, filters.resource()))
                .filter(acl -> !acl.policies().isEmpty())
                .toList());
    }

    private static AclBody acl(User user, String resourceFilter) {
        List<PolicyBody> policies = new ArrayList<>();
        for (Policy.Rank rank : Policy.Rank.values()) {
            List<EntryBody> entries = user.policies().stream()
                    .filter(policy -> policy.rank() == rank)
                    .map(Policy::toBody)
                    .filter(entry -> entry.resource().contains(resourceFilter))
                    .toList();
            if (!entries.isEmpty()) {
                policies.add(new PolicyBody(Right.displayName(rank), entries));
            }
        }
        return new AclBody(SUBJECT + user.name(), policies);
    }

    private User existing(String name) {
        User user = users.find(name);
        if (user == null) {
            throw new CommandException(
                    ResponseCode.USER_NOT_EXIST,
                    "there is no user " + name + "; create it with 'ringmq user create' or mqadmin createUser");
        }
        return user;
    }

    private static String username(Command request) {
        String name = UserHeader.parse(request).username();
        UserBody.requireName(name);
        return name;
    }

    private static String subject(Command request) {
        String subject = AclHeader.parse(request).subject();
        if (!subject.regionMatches(true, 0, SUBJECT, 0, SUBJECT.length())) {
            throw new IllegalArgumentException("a subject is User: and the name of a user");
        }
        String name = subject.substring(SUBJECT.length());
        UserBody.requireName(name);
        return name;
    }
}
