package io.ringmq.chaos.greedy;

import io.ringmq.admin.access.Account;
import io.ringmq.admin.access.Accounts;
import io.ringmq.admin.cluster.AdminClient;
import io.ringmq.admin.member.Patience;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.remoting.access.Credentials;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.server.access.DeniedException;
import io.ringmq.server.access.Rights;
import io.ringmq.server.admin.AdminKey;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The people as whom the greedy client calls. Without access control they differ in the admin key alone. */
final class Callers {
    /** Together they fill a table of which each has a share only. */
    static final int MIGHTY = 4;

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String SECRET = "of-a-greedy-client";

    private final Clock clock;
    private final AdminKey key;
    private final boolean checked;
    private final SecureRandom nonces = new SecureRandom();
    private final Credentials powerless = Credentials.of("greedy-without-rights", SECRET);
    private final List<Credentials> mighty = IntStream.range(0, MIGHTY)
            .mapToObj(i -> Credentials.of("greedy-super-user-" + i, SECRET))
            .toList();

    /** What a caller may do. */
    enum Standing {
        /** A super user, or the holder of the admin key where a request needs that. */
        MIGHTY,
        /** A user without a policy. */
        POWERLESS,
        /** Signs nothing. */
        STRANGER
    }

    /** Makes the users in the ring, if it checks users. */
    Callers(LocalCluster cluster, String ring) {
        clock = cluster.await().clock();
        key = cluster.spec().security().adminKey();
        checked = cluster.spec().security().hasUsers();
        if (checked) {
            try (AdminClient admin = cluster.admin()) {
                Accounts accounts = new Accounts(admin, ring, Patience.lasting(PATIENCE, clock));
                mighty.forEach(user -> accounts.add(Account.superUser(user)));
                accounts.add(Account.normal(powerless, List.of()));
            }
        }
    }

    boolean areChecked() {
        return checked;
    }

    /** @param which of the mighty, any number */
    Command sign(Standing standing, int which, Greed.Port port, Command request) {
        if (standing == Standing.MIGHTY && level(port, request.code()) == Rights.Level.ADMIN_KEY) {
            return key.sign(request, clock.millis(), nonces.nextLong());
        }
        Credentials user = user(standing, which);
        return user == null ? request : user.sign(request);
    }

    /** Null for a caller who signs nothing. */
    @Nullable
    Credentials user(Standing standing, int which) {
        if (!checked || standing == Standing.STRANGER) {
            return null;
        }
        return standing == Standing.MIGHTY ? mighty.get(which % MIGHTY) : powerless;
    }

    static Rights.Level level(Greed.Port port, int code) {
        try {
            return (port == Greed.Port.BROKER ? Rights.BROKER : Rights.NAMESERVER)
                    .of(code)
                    .level();
        } catch (DeniedException e) {
            throw new IllegalStateException("request code " + code + " is not served", e);
        }
    }
}
