package io.ringmq.console.api;

import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.transport.ThrottledLog;
import io.ringmq.server.access.Right;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The principal in a cluster without users: a holder of the admin key, or a client on the node itself. Such a cluster
 * has no audit log, so the actions go to the node's log.
 */
record AnonymousPrincipal(
        ConsoleAuthenticator accounts,
        InetAddress from,
        boolean mayOperate,
        ThrottledLog refusals,
        ThrottledLog traffic)
        implements ConsoleAuthenticator.Principal {
    static final Logger LOG = LoggerFactory.getLogger(AnonymousPrincipal.class);

    @Override
    public @Nullable String user() {
        return null;
    }

    @Override
    public boolean isValid() {
        return !accounts.isEnabled();
    }

    @Override
    public boolean mayChange() {
        return mayOperate;
    }

    @Override
    public boolean has(Right right) {
        return true;
    }

    @Override
    public Command onBehalf(Command request) {
        return request;
    }

    @Override
    public void audit(String action, String subject, String outcome) {
        LOG.info(line(action, subject, outcome));
    }

    @Override
    public void auditRepeatable(String action, String subject, String outcome) {
        traffic.info(line(action, subject, outcome));
    }

    @Override
    public void auditFailure(String action, String subject, String reason) {
        refusals.info(line(action, subject, "failed: " + reason));
    }

    private String line(String action, String subject, String outcome) {
        return "console at " + from.getHostAddress() + ": " + action + " " + subject + ": " + outcome;
    }
}
