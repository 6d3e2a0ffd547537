package io.ringmq.broker.main;

import io.ringmq.broker.access.NodeAccess;
import io.ringmq.broker.admin.AdminAccess;
import io.ringmq.broker.config.BrokerConfig;
import io.ringmq.broker.config.NodeSettings;
import io.ringmq.broker.config.RingEndpoint;
import io.ringmq.console.api.ConsoleAuthenticator;
import io.ringmq.console.api.ConsoleServer;
import io.ringmq.console.cluster.ClusterView;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.server.access.AuthProxy;
import io.ringmq.server.access.GuessLimit;
import io.ringmq.server.access.Right;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Creates the console of this node. */
final class NodeConsole {
    private NodeConsole() {}

    static ConsoleServer open(
            BrokerConfig config, MemberTransport transport, @Nullable AdminAccess admin, NodeAccess access) {
        NodeSettings node = config.node();
        ClusterView.LocalNode home = new ClusterView.LocalNode(
                node.clusterName(),
                node.nodeId(),
                node.nameservers(),
                node.bootstrap().members().stream()
                        .collect(Collectors.toMap(
                                member -> member.host() + ":" + member.port(), member -> member.nodeId())),
                node.rings().stream()
                        .collect(Collectors.toMap(
                                RingEndpoint::name,
                                ring -> RingSettingsFactory.identity(config, ring)
                                        .clientAddress())),
                admin == null ? null : admin.key());
        ClusterView.Time time =
                new ClusterView.Time(Clock.systemUTC(), () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
        SecureRandom random = new SecureRandom();
        return new ConsoleServer(
                new ClusterView(home, transport, time, random),
                new Users(access, config.security().authProxy()),
                node.dataDir(),
                random);
    }

    private record Users(NodeAccess access, AuthProxy proxy) implements ConsoleAuthenticator {
        @Override
        public boolean isEnabled() {
            return access.enforced();
        }

        @Override
        public ConsoleAuthenticator.@Nullable Principal login(String user, String secret, InetAddress from) {
            return loggedIn(access.login(user, secret, from));
        }

        @Override
        public ConsoleAuthenticator.@Nullable Principal loginByProxy(
                String person, @Nullable String groupUser, InetAddress from) {
            return loggedIn(access.loginByProxy(person, groupUser, from));
        }

        @Override
        public @Nullable GuessLimit guesses() {
            return access.guesses();
        }

        @Override
        public boolean knowsUsers() {
            return access.knowsUsers();
        }

        @Override
        public boolean hasUser(String name) {
            return access.hasUser(name);
        }

        private @Nullable LoggedIn loggedIn(NodeAccess.@Nullable Login login) {
            return login == null ? null : new LoggedIn(access, login);
        }
    }

    private record LoggedIn(NodeAccess access, NodeAccess.Login login) implements ConsoleAuthenticator.Principal {
        @Override
        public String user() {
            return login.user();
        }

        @Override
        public boolean isValid() {
            return access.isValid(login);
        }

        @Override
        public boolean isConfirmed() {
            return access.isConfirmed(login);
        }

        @Override
        public boolean mayChange() {
            return access.mayChange(login);
        }

        @Override
        public boolean mayOperate() {
            return access.isSuper(login);
        }

        @Override
        public boolean has(Right right) {
            return access.has(login, right);
        }

        @Override
        public String deny(String action, Right right) {
            return access.deny(login, action, right);
        }

        @Override
        public Command onBehalf(Command request) {
            return access.onBehalfOf(login, request);
        }

        @Override
        public void audit(String action, String subject, String outcome) {
            access.audit(login, action, subject, outcome);
        }

        @Override
        public void auditRepeatable(String action, String subject, String outcome) {
            access.auditRepeatable(login, action, subject, outcome);
        }

        @Override
        public void auditFailure(String action, String subject, String reason) {
            access.auditFailure(login, action, subject, reason);
        }
    }
}
