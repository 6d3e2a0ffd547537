package io.ringmq.admin.access;

import io.ringmq.admin.cluster.AdminClient;
import io.ringmq.admin.cluster.AdminException;
import io.ringmq.admin.member.Patience;
import io.ringmq.remoting.body.AccessBodies.AclBody;
import io.ringmq.remoting.body.AccessBodies.UserBody;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import java.util.Map;

/** The users of one ring. Calls wait for a leader, and throw {@link AdminException} if it refuses or patience ends. */
public final class Accounts {
    private final AdminClient admin;
    private final String ring;
    private final Patience patience;

    public Accounts(AdminClient admin, String ring, Patience patience) {
        this.admin = admin;
        this.ring = ring;
        this.patience = patience;
    }

    /** Creates an account; false, and nothing changes, if the ring has a user of that name. */
    public boolean add(Account account) {
        if (exists(account)) {
            return false;
        }
        write(RequestCode.AUTH_CREATE_USER, account);
        grant(account);
        return true;
    }

    /** Creates an account, or gives its user exactly this secret, type and rights and enables it; true if it is new. */
    public boolean put(Account account) {
        if (add(account)) {
            return true;
        }
        write(RequestCode.AUTH_UPDATE_USER, account);

        ask(Command.request(RequestCode.AUTH_DELETE_ACL, Map.of("subject", subject(account))));
        grant(account);
        return false;
    }

    private boolean exists(Account account) {
        return ask(Command.request(RequestCode.AUTH_GET_USER, Map.of("username", account.name())))
                .body()
                .hasRemaining();
    }

    private void write(int code, Account account) {
        UserBody user =
                new UserBody(account.name(), account.secret(), account.isSuper() ? "Super" : "Normal", "enable");
        ask(Command.request(code, Map.of("username", account.name())).withBody(user.encode()));
    }

    private void grant(Account account) {
        if (!account.policies().isEmpty()) {
            AclBody acl = new AclBody(subject(account), account.policies());
            ask(Command.request(RequestCode.AUTH_CREATE_ACL, Map.of("subject", subject(account)))
                    .withBody(acl.encode()));
        }
    }

    private static String subject(Account account) {
        return "User:" + account.name();
    }

    private Command ask(Command request) {
        while (true) {
            try {
                return admin.askLeader(ring, request);
            } catch (AdminException e) {
                if (!e.isTemporary() || !patience.waitsOn()) {
                    throw e;
                }
            }
        }
    }
}
