package io.ringmq.console.api;

import io.ringmq.remoting.protocol.Command;
import io.ringmq.server.access.AuthProxy;
import io.ringmq.server.access.GuessLimit;
import io.ringmq.server.access.Right;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/** Authenticates console users against the cluster's access control. Thread-safe. */
public interface ConsoleAuthenticator {
    /** Returns whether access control is enabled. If it is not, nobody is logged in here. */
    boolean isEnabled();

    /** Returns the authenticated user, or null if the login is refused. */
    @Nullable
    Principal login(String user, String secret, InetAddress from);

    /** Returns the limit on guesses that the node's other ports use too, or null if they check no secrets. */
    default @Nullable GuessLimit guesses() {
        return null;
    }

    /** Returns false while this node may lack a change of users, and so cannot check a login. */
    default boolean knowsUsers() {
        return true;
    }

    default boolean hasUser(String name) {
        return false;
    }

    /** Returns the proxies that may name a user without its secret. */
    default AuthProxy proxy() {
        return AuthProxy.NONE;
    }

    /**
     * Returns the user of a person that a trusted proxy has authenticated, or null if the login is refused.
     *
     * @param person the name from the proxy, which may be any text that is not empty
     * @param groupUser the user that the person's groups map to, which applies if no user has the person's name
     */
    default @Nullable Principal loginByProxy(String person, @Nullable String groupUser, InetAddress from) {
        return null;
    }

    /** The audit log, under the name of one caller. */
    interface Audited {
        /** Writes an action that no ring checks to the audit log. */
        void audit(String action, String subject, String outcome);

        /** Like {@link #audit}, but rate-limited, for actions that a user can repeat indefinitely. */
        void auditRepeatable(String action, String subject, String outcome);

        /** Writes a refused or failed action to the audit log. */
        default void auditFailure(String action, String subject, String reason) {
            audit(action, subject, "failed: " + reason);
        }
    }

    /** A user who has logged in. */
    interface Principal extends Audited {
        /** Returns the user's name, or null in a cluster without users. */
        @Nullable
        String user();

        /** Returns false once the user has been disabled or deleted, or its secret is no longer valid. */
        boolean isValid();

        /** Returns false while this node cannot tell whether the user is still valid. */
        default boolean isConfirmed() {
            return true;
        }

        boolean mayChange();

        /** Returns whether the user may perform operations on rings, such as leader transfers and restarts. */
        boolean mayOperate();

        /** Returns whether the user has a right. The empty name stands for any resource of the type. */
        boolean has(Right right);

        /** Audits that the user lacks a right for an action, and returns the reason for the user. */
        default String deny(String action, Right right) {
            return user() + " lacks the right " + right;
        }

        /** Marks a request so that the receiving ring checks this user's permissions. */
        Command onBehalf(Command request);
    }
}
