package io.ringmq.server.rocketmq;

import io.ringmq.remoting.message.BrokerNames;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A name, ports and a directory for a node that may run beside the old broker. The files of one broker's master and slaves give
 * the same name and members.
 */
final class Placement {
    /** Between a port of the old broker and its counterpart, so that brokers on one host give different ones. */
    private static final int PORT_SHIFT = 500;

    private static final int MAX_PORT = 65_535;
    private static final int RAFT_PORT = 10_900;
    private static final int NAMESERVER_PORT = 9_876;
    private static final int MAX_NAME_CHARS = 60;
    private static final Pattern PEER = Pattern.compile("(\\w{1,64})-([\\w.-]{1,255}):(\\d{1,5})");

    private final BrokerConf conf;
    private final Set<Integer> used;
    private final int listenPort;

    Placement(BrokerConf conf) {
        this.conf = conf;
        listenPort = conf.listenPort();
        used = new HashSet<>(conf.ports());
        used.addAll(List.of(listenPort - 2, listenPort, listenPort + 1));
    }

    /** The value of {@code rings}. */
    String ring() {
        String old = conf.text("brokerName", "\\S+", "a name").orElse("0");
        int at = old.indexOf('@');
        String room = old.substring(0, at + 1).matches("[a-zA-Z][\\w-]{0,20}@") ? old.substring(0, at + 1) : "";
        String name = room + "ring-" + old.substring(room.length()).replaceAll("[^\\w-]", "_");
        if (name.length() > MAX_NAME_CHARS) {
            name = name.substring(0, MAX_NAME_CHARS - 8) + Integer.toHexString(old.hashCode());
        }
        name = BrokerNames.isStandby(name) ? name + "-0" : name;
        int port = free(listenPort + PORT_SHIFT);
        conf.decide("brokerName", Verdict.TAKEN, "the ring is named " + name + ", since the old broker keeps its name");
        conf.decide(
                "listenPort",
                Verdict.TAKEN,
                "the ring has the port " + port + ", so it can share a host with the old broker");
        conf.instead("brokerName", "the ring is named " + name);
        conf.instead("listenPort", "the ring has the port " + port);
        return name + ":" + port;
    }

    /** A proposal: the hosts of a DLedger group, or else placeholders. */
    String members() {
        List<String> members = new ArrayList<>();
        for (Matcher peer = PEER.matcher(conf.value("dLegerPeers")); peer.find(); ) {
            members.add(
                    peer.group(1) + "=" + peer.group(2) + ":" + shifted(Integer.parseInt(peer.group(3)) + PORT_SHIFT));
        }
        if (!members.isEmpty()) {
            return String.join(",", members);
        }
        int port = free(RAFT_PORT);
        return IntStream.range(0, 3)
                .mapToObj(i -> "n" + i + "=HOST" + i + ":" + port)
                .collect(Collectors.joining(","));
    }

    /** A proposal that leaves RocketMQ's nameserver its port on a shared host. */
    int nameserverPort() {
        return free(NAMESERVER_PORT + PORT_SHIFT);
    }

    /** The embedded nameservers of the proposed members. */
    String nameservers() {
        return Stream.of(members().split(",", -1))
                .map(member ->
                        member.substring(member.indexOf('=') + 1, member.lastIndexOf(':') + 1) + nameserverPort())
                .distinct()
                .collect(Collectors.joining(";"));
    }

    String nodeId() {
        String self = conf.value("dLegerSelfId");
        return self.matches("\\w{1,64}") && conf.value("dLegerPeers").contains(self + "-") ? self : "n0";
    }

    /** A proposal: beside the old store, which is likely to be on the large disk. */
    String dataDir() {
        Matcher store = Pattern.compile("((?:/[\\w.-]+){2,20}+)/*").matcher(conf.value("storePathRootDir"));
        return store.matches() ? store.group(1) + "-ringmq" : "/var/lib/ringmq/broker";
    }

    private int free(int wanted) {
        int port = shifted(wanted);
        for (int tries = 0; tries < PORT_SHIFT && (used.contains(port) || used.contains(port - 2)); tries++) {
            port = shifted(port + 20);
        }
        return port;
    }

    private static int shifted(int port) {
        return port > MAX_PORT ? 1_024 + port % MAX_PORT : port;
    }
}
