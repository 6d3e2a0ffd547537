package io.ringmq.console.api;

import io.ringmq.remoting.protocol.Command;
import io.ringmq.server.access.AuthProxy;
import io.ringmq.server.access.Right;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** Users of any name with the secret "right", who may make changes. A proxy can name only "ada" and "viewer". */
final class TestUsers implements ConsoleAuthenticator {
    final List<String> audited = new CopyOnWriteArrayList<>();
    volatile boolean enforced;
    volatile boolean valid = true;
    volatile boolean hasRights = true;
    volatile boolean current = true;
    volatile AuthProxy proxy = AuthProxy.NONE;

    @Override
    public boolean isEnabled() {
        return enforced;
    }

    @Override
    public @Nullable Principal login(String user, String secret, InetAddress from) {
        return secret.equals("right") ? new User(user) : null;
    }

    @Override
    public boolean knowsUsers() {
        return current;
    }

    @Override
    public AuthProxy proxy() {
        return proxy;
    }

    @Override
    public @Nullable Principal loginByProxy(String person, @Nullable String groupUser, InetAddress from) {
        String user = person.equals("ada") ? person : groupUser;
        return user == null ? null : new User(user);
    }

    private final class User implements Principal {
        private final String name;

        User(String name) {
            this.name = name;
        }

        @Override
        public String user() {
            return name;
        }

        @Override
        public boolean isValid() {
            return valid;
        }

        @Override
        public boolean isConfirmed() {
            return current;
        }

        @Override
        public boolean mayChange() {
            return true;
        }

        @Override
        public boolean mayOperate() {
            return false;
        }

        @Override
        public boolean has(Right right) {
            return hasRights;
        }

        @Override
        public Command onBehalf(Command request) {
            return request;
        }

        @Override
        public void audit(String action, String subject, String outcome) {
            audited.add("change " + action);
        }

        @Override
        public void auditRepeatable(String action, String subject, String outcome) {
            audited.add(action);
        }

        @Override
        public void auditFailure(String action, String subject, String why) {
            audited.add(action + " " + subject + " failed");
        }
    }
}
