package io.ringmq.broker.access;

import io.ringmq.broker.call.ClientEndpoint;
import io.ringmq.broker.call.Visibility;
import io.ringmq.broker.config.SecuritySettings;
import io.ringmq.remoting.access.Access.Level;
import io.ringmq.remoting.access.Action;
import io.ringmq.remoting.access.Credentials;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.transport.TokenBucket;
import io.ringmq.server.access.Caller;
import io.ringmq.server.access.DeniedException;
import io.ringmq.server.access.DeniedException.Reason;
import io.ringmq.server.access.GuessLimit;
import io.ringmq.server.access.Right;
import io.ringmq.server.access.Rights.Rule;
import io.ringmq.server.admin.AdminKey;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Determines who signed a request and whether they may make it, based on this replica's current users. Thread-safe. */
final class UserAuthenticator {
    /**
     * How many characters of an unknown user name are shown. The full name could be a secret entered in the wrong
     * field.
     */
    private static final int SHOWN_CHARS = 3;

    /** Credentials that are checked for an unknown user, so that response times do not reveal which names exist. */
    private static final Credentials DECOY = Credentials.of("decoy", "decoy");

    private static final User WITHOUT_RIGHTS = new User("nobody", false, false, "", List.of());

    private final String cluster;
    private final UserTable users;
    private final AccessControl control;
    private final Clock clock;

    private final Map<String, Account> accounts = new ConcurrentHashMap<>();

    /**
     * The node-local data of a user: the decrypted secrets and the rate limiters.
     *
     * @param withdrawn the secrets that the last change has made invalid
     */
    record Account(
            String sealed,
            List<Credentials> credentials,
            List<Credentials> withdrawn,
            TokenBucket requests,
            TokenBucket bytes) {}

    UserAuthenticator(String cluster, UserTable users, AccessControl control, Clock clock) {
        this.cluster = cluster;
        this.users = users;
        this.control = control;
        this.clock = clock;
    }

    @Nullable
    User user(String name) {
        return users.find(name);
    }

    /** Returns a text that changes with the caller's secrets. It is derived from their encrypted form. */
    String secretsVersion(Caller caller) {
        User user = caller.user() == null ? null : users.find(caller.user());
        return user == null ? "" : Integer.toHexString(user.secrets().hashCode());
    }

    Account of(User user) {
        Account known = accounts.get(user.name());
        return known != null && known.sealed.equals(user.secrets())
                ? known
                : accounts.compute(
                        user.name(),
                        (name, before) -> decrypt(Objects.requireNonNullElse(users.find(name), user), before));
    }

    private Account decrypt(User user, @Nullable Account before) {
        List<Credentials> kept = before == null ? List.of() : before.credentials;
        SecuritySettings.Quotas quotas = control.quotas();
        List<Credentials> valid = control.secrets().open(user).stream()
                .map(secret -> kept.stream()
                        .filter(known -> known.hasSecret(secret))
                        .findFirst()
                        .orElseGet(() -> Credentials.of(user.name(), secret)))
                .toList();
        return new Account(
                user.secrets(),
                valid,
                kept.stream().filter(old -> !valid.contains(old)).toList(),
                new TokenBucket(quotas.requestsPerSecond(), quotas.requestsPerSecond()),
                new TokenBucket((double) quotas.bytesPerSecond(), (double) quotas.bytesPerSecond()));
    }

    /** Updates the cached account. Must be called after every change to a user, before the next change. */
    void userChanged(User old) {
        String name = old.name();
        User now = users.find(name);
        if (now == null || !now.secrets().equals(old.secrets())) {
            control.guesses().secretChanged(name);
        }
        accounts.computeIfPresent(name, (same, before) -> {
            User user = users.find(name);
            if (user == null || !user.enabled()) {
                return null;
            }
            return before.sealed.equals(user.secrets()) ? before : decrypt(user, before);
        });
    }

    /**
     * Returns the user of a proof that {@link #verify} returned. Returns null once the user has been disabled or
     * deleted or has lost that secret, even if the change was undone later.
     */
    @Nullable
    User userOf(Credentials proof) {
        Account account = accounts.get(proof.accessKey());
        User user = users.find(proof.accessKey());
        return account != null && account.credentials.contains(proof) && user != null && user.enabled() ? user : null;
    }

    /** Returns the signer of a request that another server received from an IP address. The caller must limit guesses. */
    Caller authenticate(Command request, String peer) throws DeniedException {
        return AdminKey.hasSignature(request)
                ? authenticateAdminKey(request, peer, proof -> {})
                : new Caller(
                        verify(claimedBy(request), secret -> secret.signed(request))
                                .accessKey(),
                        peer,
                        null);
    }

    Caller authenticateAdminKey(Command request, String peer, Caller.ProofCheck demand) throws DeniedException {
        return Caller.ofAdminKey(request, peer, control.key(), clock.millis(), demand);
    }

    static String claimedBy(Command request) throws DeniedException {
        String name = Credentials.claimedBy(request);
        if (name == null) {
            throw DeniedException.unsigned();
        }
        return name;
    }

    /**
     * Like {@link #verify}, within the node's limit on guesses. The limit does not apply to a secret that the connection
     * has already proven.
     *
     * @param isCurrent whether this replica is known to have all users
     */
    Credentials verifyClient(
            String name,
            Predicate<Credentials> proof,
            ClientEndpoint client,
            UserSessions.@Nullable Session session,
            BooleanSupplier isCurrent)
            throws DeniedException {
        Credentials proven = session == null ? null : session.provenBy(name);
        if (proven != null && userOf(proven) != null && proof.test(proven)) {
            return proven;
        }
        GuessLimit.Attempt attempt = null;
        try {
            GuessLimit.Source source =
                    GuessLimit.Source.of(client.address().getAddress().getHostAddress());
            attempt = control.guesses().begin(source.onConnection(client.id()), name, users.has(name));
            Credentials verified = verify(name, proof);
            attempt.succeeded();
            return verified;
        } catch (DeniedException denied) {
            if (proven != null && session != null) {
                session.failures().incrementAndGet();
            }
            if (attempt != null && (users.has(name) ? !isWithdrawn(name, proof) : isCurrent.getAsBoolean())) {
                attempt.failed();
            }
            throw denied;
        }
    }

    /** Clients that have missed a rotation are no guessers, and must not lock out their successors. */
    private boolean isWithdrawn(String name, Predicate<Credentials> proof) {
        Account account = accounts.get(name);
        return account != null && account.withdrawn.stream().anyMatch(proof);
    }

    /**
     * Returns the user's credentials that pass the test. The returned instance serves as proof by its identity; see
     * {@link #userOf}.
     */
    Credentials verify(String name, Predicate<Credentials> proof) throws DeniedException {
        User user = users.find(name);
        if (user == null) {
            var _ = proof.test(DECOY);
            throw new DeniedException(
                    Reason.BAD_CREDENTIALS,
                    "no user has the name " + name.substring(0, Math.min(name.length(), SHOWN_CHARS)) + "... of "
                            + name.length() + " characters");
        }
        List<Credentials> valid = of(user).credentials;
        for (Credentials credentials : valid) {
            if (proof.test(credentials)) {
                return credentials;
            }
        }
        throw new DeniedException(
                Reason.BAD_CREDENTIALS,
                valid.isEmpty()
                        ? "the secret of user " + name
                                + " was sealed with another admin key: name that in secondAdminKeyFile"
                        : "wrong secret for user " + name);
    }

    /** Returns the caller's user, which must be enabled, or null for a holder of the admin key. */
    @Nullable
    User requireEnabled(Caller caller) throws DeniedException {
        String name = caller.user();
        if (name == null) {
            return null;
        }
        if (name.equals(Caller.ANONYMOUS)) {
            throw DeniedException.unsigned();
        }
        User user = users.find(name);
        if (user == null) {
            throw new DeniedException(
                    Reason.NO_RIGHT,
                    "this ring has no user " + name + ": 'ringmq user create', or mqadmin createUser or copyUser");
        }
        if (!user.enabled()) {
            throw new DeniedException(Reason.USER_DISABLED, "user " + name + " is disabled");
        }
        return user;
    }

    static void requireAdminKey(Rule rule, Command request) throws DeniedException {
        if (rule.level() == Level.ADMIN_KEY && !AdminKey.hasSignature(request)) {
            throw new DeniedException(Reason.NO_RIGHT, "this request must be signed with the admin key of the cluster");
        }
    }

    /** Returns the rights that a normal user needs for a request. */
    List<Right> rights(Rule rule, Command request) {
        List<Right> rights = rule.needs().of(request);
        if (request.code() != RequestCode.SEND_REPLY_MESSAGE && request.code() != RequestCode.SEND_REPLY_MESSAGE_V2) {
            return rights;
        }
        // A reply goes to its requester whatever topic it names.
        Right replies = Right.onTopic(cluster + TopicNames.REPLY_TOPIC_SUFFIX, List.of(Action.PUB));
        return Stream.concat(rights.stream(), Stream.of(replies)).toList();
    }

    /** Checks that an authenticated caller has the level and, if the caller is a normal user, the rights. */
    void authorize(Caller caller, Level level, Supplier<List<Right>> rights) throws DeniedException {
        User user = requireEnabled(caller);
        if (user == null || user.isSuper()) {
            return;
        }
        if (level.compareTo(Level.USER) > 0) {
            throw new DeniedException(
                    Reason.NO_RIGHT, "only a super user may do this, and " + user.name() + " is not a super user");
        }
        for (Right right : rights.get()) {
            require(user, right, caller.address());
        }
    }

    /** Returns what the caller may see, which is nothing if the user has since been deleted or disabled. */
    Visibility visibility(Caller caller) {
        String name = caller.user();
        if (name == null) {
            return Visibility.ALL;
        }
        User known = users.find(name);
        User user = known != null && known.enabled() ? known : WITHOUT_RIGHTS;
        return user.isSuper() ? Visibility.ALL : new UserVisibility(user, caller.address(), cluster);
    }

    /** Returns a right with this cluster's name in place of the wildcard. */
    Right named(Right right) {
        return right.type() == Right.ResourceType.CLUSTER ? new Right(right.type(), cluster, right.actions()) : right;
    }

    void require(User user, Right right, String address) throws DeniedException {
        Right named = named(right);
        if (!user.has(named, address)) {
            throw lacks(user.name(), address, named);
        }
    }

    static DeniedException lacks(String user, String address, Right right) {
        return new DeniedException(
                right,
                "user " + user + " at " + address + " lacks the right " + right
                        + "; an administrator can check with 'ringmq acl list " + user
                        + "' or mqadmin getAcl -s User:" + user);
    }
}
