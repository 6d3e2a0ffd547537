package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.client.consumer.ConsumeOutcome;
import io.ringmq.client.consumer.PushConsumer;
import io.ringmq.client.consumer.StartPosition;
import io.ringmq.client.producer.Message;
import io.ringmq.client.producer.Producer;
import io.ringmq.cluster.ClusterView;
import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.Distribution;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Installs RingMQ on a machine without Java from the tarball and, after removing that, from the Debian package. The
 * messages survive both: the second test begins with what the first has left, and the third with what the first release
 * had stored.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@LongRun
class PackageIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String TOPIC = "packages";
    /** The messages in the first release's stored data. StoredFormatTest (broker) describes the rest of that data. */
    private static final int STORED_THEN = 120;

    private static final String FROM_TARBALL =
            "rm -rf /root/ringmq*; tar -C /root -xzf /files/ringmq-*.tar.gz; /root/ringmq-*/install.sh";
    private static final String FROM_DEB = "dpkg --install --force-confold /files/ringmq_*.deb";
    private static final String TO_GRPC = "bash -c 'exec 3<>/dev/tcp/127.0.0.1/8081'";
    private static final String START = "/opt/ringmq/install.sh --start";

    private final Await await = new Await(Clock.systemUTC());
    private final Set<String> sent = new ConcurrentSkipListSet<>();

    @AutoClose
    private Machine machine;

    @BeforeAll
    void start(@TempDir Path packages) {
        Machine.assumeEngine();
        Path home = Distribution.fromSystemProperty().home();
        Machine.run(home.resolve("scripts").resolve("package").toString(), "--no-build", "--dir", packages.toString());
        Path stored = home.resolve("broker/src/test/resources/data-0.1.0.zip");
        Machine.run(
                "sh",
                "-euc",
                "mkdir \"$1\"; cd \"$1\"; \"$2/bin/jar\" -xf \"$3\"",
                "sh",
                packages.resolve("first-release").toString(),
                System.getProperty("java.home"),
                stored.toString());
        machine = Machine.start(packages);
    }

    @Test
    @Order(1)
    void aTarballIsInstalledUpgradedAndRemoved() {
        assertThrows(IllegalStateException.class, () -> machine.shell("command -v java"));
        machine.shell(FROM_TARBALL);
        machine.shell("grep -x grpcPort=8081 /etc/ringmq/broker.properties");
        machine.shell("sed -i 's/^bindAddress=127.0.0.1$/bindAddress=0.0.0.0/' /etc/ringmq/namesrv.properties\n"
                + "echo accessControl=disabled >>/etc/ringmq/namesrv.properties");
        machine.shell("cat >/etc/ringmq/broker.properties <<END\n" + settings() + "\nEND\n"
                + "echo 'RINGMQ_JAVA_OPTS=-Xmx256m -XX:TieredStopAtLevel=1' >/etc/ringmq/ringmq.env\n" + START);
        String flags = machine.shell("ringmq jcmd BrokerMain VM.flags");
        assertTrue(flags.contains("-XX:MaxHeapSize=" + (256 << 20)), flags);
        assertTrue(flags.contains("-XX:+UseCompactObjectHeaders"), flags);
        assertTheCacheFitsOrIsIgnored();
        send(100);
        assertAnUnknownOptionStopsTheUpgradeAndNotTheNode();
        assertReady(machine.shell(FROM_TARBALL));
        assertAdminToolHasBothNames();
        machine.reboot();
        assertConsumed("after-a-reboot");
        assertThrows(IllegalStateException.class, () -> machine.shell(TO_GRPC), "the upgrade has opened a port");
        assertTrue(machine.shell(FROM_DEB + " || true").contains("installed from its tarball"));
        machine.shell("/opt/ringmq/install.sh --uninstall");
        assertRemoved();
    }

    @Test
    @Order(2)
    void aDebianPackageIsInstalledUpgradedAndRemoved() {
        machine.shell(FROM_DEB);
        assertThrows(IllegalStateException.class, () -> machine.shell("grep grpcPort /etc/ringmq/broker.properties"));
        machine.shell("printf '%s\\n' embeddedNamesrvPort=9876 grpcPort=8081 >>/etc/ringmq/broker.properties");
        assertReady(machine.shell(START));
        machine.shell(TO_GRPC);
        assertTheCacheFitsOrIsIgnored();
        assertThrows(IllegalStateException.class, () -> machine.shell("systemctl is-active ringmq-namesrv"));
        assertConsumed("after-a-removal");
        send(100);
        assertReady(machine.shell(FROM_DEB));
        assertAdminToolHasBothNames();
        machine.reboot();
        assertConsumed("after-an-upgrade");
        machine.shell("dpkg --remove ringmq");
        assertRemoved();
    }

    /** Uses the data of one of three nodes of the first release, which continues alone here. */
    @Test
    @Order(3)
    void upgradeKeepsTheDataOfTheFirstRelease() {
        machine.shell(FROM_DEB);
        // The nodes that wrote the data knew each other by this address.
        String settings = settings().replace("n0=" + machine.address(), "n0=127.0.0.1");
        machine.shell("cat >/etc/ringmq/broker.properties <<END\n" + settings + "\nadvertisedAddress="
                + machine.address() + "\nclusterName=RingMQ\nembeddedNamesrvPort=9876\nEND\n"
                + "rm -rf /var/lib/ringmq/broker; cp -R /files/first-release /var/lib/ringmq/broker\n"
                + "chown -R ringmq:ringmq /var/lib/ringmq/broker\n"
                + "ringmq admin unsafe-recover --config /etc/ringmq/broker.properties --ring ring-0 --confirm ring-0");
        assertReady(machine.shell(START));
        try (ClusterView view = new ClusterView(machine.address() + ":9876")) {
            await.until("its offsets", TIMEOUT, () -> consumedThen(view) == STORED_THEN);
        }
        sent.clear();
        IntStream.range(0, STORED_THEN).forEach(i -> sent.add("body of kept-" + i));
        assertConsumed("kept", "of-the-next-release");
    }

    /** Returns the stored group's progress, summed over all queues. */
    private static long consumedThen(ClusterView view) {
        return IntStream.range(0, 4)
                .mapToLong(queue ->
                        view.committedOffset("ring-0", "readers", "kept", queue).orElse(0))
                .sum();
    }

    private String settings() {
        return String.join(
                "\n",
                "nodeId=n0",
                "members=n0=" + machine.address() + ":10900",
                "bindAddress=0.0.0.0",
                "accessControl=disabled",
                "dataDir=/var/lib/ringmq/broker",
                "segmentBytes=8MiB",
                "autoCreateTopicEnable=true");
    }

    private static void assertReady(String printed) {
        assertTrue(printed.contains("ringmq-broker is ready"), printed);
    }

    private void assertAnUnknownOptionStopsTheUpgradeAndNotTheNode() {
        String mainPid = "systemctl show -p MainPID ringmq-broker";
        String before = machine.shell(mainPid);
        machine.shell("echo 'JDK_JAVA_OPTIONS=\"-Xss1m -XX:+UseConcMarkSweepGC\"' >>/etc/ringmq/ringmq.env");
        String printed = machine.shell(FROM_TARBALL + " || true");
        assertTrue(printed.contains("has no option -XX:+UseConcMarkSweepGC"), printed);
        assertEquals(before, machine.shell(mainPid));
        machine.shell("sed -i /JDK_JAVA_OPTIONS/d /etc/ringmq/ringmq.env");
    }

    private void assertTheCacheFitsOrIsIgnored() {

        assertTrue(machine.shell("ringmq jcmd BrokerMain VM.info").contains("CDS archive(s) mapped at"));
        String version = machine.shell("ringmq version");
        machine.shell("cp -a /opt/ringmq /root/damaged; cd /root/damaged;"
                + " dd if=/dev/zero of=lib/broker.aot bs=1M seek=20 count=1 conv=notrunc; bin/ringmq broker --version;"
                + " rm -r /root/damaged");
        // With the first option, Java fails unless it can use the cache. The cache fits none of the others.
        for (String option :
                List.of("-XX:AOTMode=on", "-XX:+UseZGC", "-Dcom.sun.management.jmxremote", "-Xshare:off")) {
            assertEquals(version, machine.shell("RINGMQ_JAVA_OPTS=" + option + " ringmq broker --version 2>/dev/null"));
        }
    }

    private void assertAdminToolHasBothNames() {
        for (String tool : List.of("raft-admin", "ringmq admin")) {
            for (String command : List.of(" status", " unsafe-recover")) {
                String help = machine.shell(tool + command + " --help");
                assertTrue(help.contains("Usage: ringmq admin" + command), help);
            }
        }
    }

    private void assertRemoved() {
        String places =
                "/opt/ringmq /usr/bin/ringmq /usr/bin/raft-admin /etc/systemd/system/ringmq* /usr/lib/systemd/system/ringmq*";
        assertEquals("", machine.shell("ls -d " + places + " 2>/dev/null || true"));
    }

    private void send(int count) {
        try (Producer producer = Producer.builder()
                .nameservers(machine.address())
                .group(TOPIC)
                .timeout(TIMEOUT)
                .build()) {
            for (int i = 0; i < count; i++) {
                String text = "m" + sent.size();
                producer.send(Message.of(TOPIC, text));
                sent.add(text);
            }
        }
    }

    private void assertConsumed(String group) {
        assertConsumed(TOPIC, group);
    }

    /** A new group gets every message that was ever sent. */
    private void assertConsumed(String topic, String group) {
        Set<String> consumed = new ConcurrentSkipListSet<>();
        try (PushConsumer consumer = PushConsumer.builder()
                .nameservers(machine.address())
                .group(group)
                .subscribe(topic, "*")
                .startAt(StartPosition.EARLIEST)
                .listener(message -> {
                    consumed.add(message.text());
                    return ConsumeOutcome.CONSUMED;
                })
                .start()) {
            await.until("all messages to be consumed " + group, TIMEOUT, () -> consumed.containsAll(sent));
        }
    }
}
