package io.ringmq.broker.main;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.budget.DiskUsage;
import io.ringmq.broker.config.BrokerConfig;
import io.ringmq.broker.state.FeatureLevel;
import io.ringmq.remoting.protocol.ConnectionFailedException;
import io.ringmq.remoting.transport.Connection;
import io.ringmq.remoting.transport.ConnectionListener;
import io.ringmq.remoting.transport.EventLoops;
import io.ringmq.remoting.transport.HandlerTable;
import io.ringmq.remoting.transport.RemotingServer;
import io.ringmq.remoting.transport.ServerOptions;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class NodeResourcesTest {
    @Test
    void directoryRecordsItsFeatureLevelAndRejectsOlderReleases(@TempDir Path directory) throws IOException {
        try (DataDirectory data = DataDirectory.lock(directory)) {
            data.claim("c", "n0");
            data.recordLevel(FeatureLevel.LEVEL_1);
            assertEquals(
                    "ringmq-node 1",
                    Files.readAllLines(directory.resolve("IDENTITY")).get(0));
            data.recordLevel(FeatureLevel.LEVEL_2);
            data.claim("c", "n0");
            data.recordLevel(FeatureLevel.LEVEL_1);
            assertEquals(
                    "ringmq-node 2",
                    Files.readAllLines(directory.resolve("IDENTITY")).get(0));
            data.recordLevel(99);
            String refusal = String.valueOf(
                    assertThrows(IOException.class, () -> data.claim("c", "n0")).getMessage());
            assertTrue(refusal.contains("these data have feature level 99"), refusal);
        }
    }

    @Test
    void aDataDirectoryIsLockedByOneProcess(@TempDir Path root) throws IOException {
        try (DataDirectory first = DataDirectory.lock(root)) {
            assertTrue(first.usage().usableBytes() > 0);
            assertTrue(first.usage().usedPercent() > 0);
            IOException refusal = assertThrows(IOException.class, () -> DataDirectory.lock(root));
            assertTrue(String.valueOf(refusal.getMessage()).contains("in use by another broker process"));
        }
        DataDirectory.lock(root).close();
    }

    @Test
    void aDataDirectoryBelongsToOneNodeOfOneCluster(@TempDir Path root) throws IOException {
        try (DataDirectory data = DataDirectory.lock(root)) {
            data.claim("c", "n0");
            data.claim("c", "n0");
            assertRefusal("holds the data of node 'n0' of cluster 'c'", () -> data.claim("c", "n1"));
            assertRefusal("this is node 'n0' of cluster 'd'", () -> data.claim("d", "n0"));
            Path identity = root.resolve("IDENTITY");
            String whole = Files.readString(identity);
            Files.writeString(identity, whole.replace("node=n0", "node=n9"));
            assertRefusal("is damaged", () -> data.claim("c", "n9"));
            Files.writeString(identity, whole.substring(0, whole.length() / 2));
            assertRefusal("is damaged", () -> data.claim("c", "n0"));
            Files.writeString(identity, "");
            assertRefusal("is damaged", () -> data.claim("c", "n0"));
            Files.writeString(identity, whole);
            data.claim("c", "n0");
        }
    }

    @Test
    void reportsTheOwnerOfADirectory(@TempDir Path root) throws IOException {
        assertEquals(Optional.empty(), NodeIdentity.owner(root));
        try (DataDirectory data = DataDirectory.lock(root)) {
            data.claim("c", "n0");
        }
        assertEquals(Optional.of(new BrokerConfig.Owner("c", "n0")), NodeIdentity.owner(root));
    }

    @Test
    void aRenamedRingDoesNotStartEmpty(@TempDir Path root) throws IOException {
        try (DataDirectory data = DataDirectory.lock(root)) {
            data.expectRings(List.of("a", "b"));
            Files.createDirectories(root.resolve("lost+found"));
            Path unused = data.raft("a");
            data.expectRings(List.of("a", "b"));
            assertRefusal("has data of the rings [a]", () -> data.expectRings(List.of("c")));
            assertRefusal("none of [b], which would begin with nothing", () -> data.expectRings(List.of("b")));
            Path another = data.raft("b");
            data.expectRings(List.of("b"));
            data.recordRetired("a", true);
            data.expectRings(List.of("b", "c"));
            data.recordRetired("a", false);
            assertRefusal("has data of the rings [a]", () -> data.expectRings(List.of("b", "c")));
            assertTrue(Files.exists(unused) && Files.exists(another));
        }
    }

    @Test
    void anUnusableDataDirectoryIsNamed(@TempDir Path root) throws IOException {
        Path file = Files.createFile(root.resolve("file"));
        assertRefusal(
                "dataDir " + file + " cannot be used: it is a file, no directory", () -> DataDirectory.lock(file));
        assertRefusal("Not a directory", () -> DataDirectory.lock(file.resolve("below")));
    }

    @Test
    void aPortInUseIsReportedWithARemedy() throws IOException {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                EventLoops loops = new EventLoops("test", 1);
                RemotingServer server = new RemotingServer(
                        ServerOptions.defaults("127.0.0.1", other.getLocalPort()),
                        HandlerTable.EMPTY,
                        new ConnectionListener() {
                            @Override
                            public void opened(Connection connection) {}

                            @Override
                            public void closed(Connection connection) {}
                        },
                        loops)) {
            ConnectionFailedException failure = assertThrows(ConnectionFailedException.class, server::start);
            assertEquals(
                    "cannot listen on 127.0.0.1:" + other.getLocalPort() + ": Address already in use",
                    failure.getMessage());
            assertTrue(BrokerMain.remedy(failure).contains("stop the process that has this port"));
        }
        assertTrue(BrokerMain.remedy(new IOException("x", new BindException("Cannot assign requested address")))
                .contains("bindAddress must be an address of this host"));
        assertEquals("", BrokerMain.remedy(new IOException("x")));
    }

    @Test
    void theBootIdIsTheContentOfAFileOrUnknown(@TempDir Path root) throws IOException {
        Path file = root.resolve("boot_id");
        assertNull(BootId.read(file));
        Files.writeString(file, "\n");
        assertNull(BootId.read(file));
        Files.writeString(file, "5f0c\n");
        assertEquals("5f0c", BootId.read(file));
    }

    private static void assertRefusal(String because, Executable claim) {
        IOException refusal = assertThrows(IOException.class, claim);
        assertTrue(String.valueOf(refusal.getMessage()).contains(because), refusal.getMessage());
    }

    @Test
    void writesAreRefusedWhileTheDiskIsFull() {
        AtomicLong free = new AtomicLong(100);
        DiskSpace space = new DiskSpace(() -> new DiskUsage(10, free.get()), 50, () -> 0, () -> false);
        space.check();
        assertNull(space.refusalReason());

        free.set(49);
        space.check();
        assertTrue(String.valueOf(space.refusalReason()).contains("disk is full"));

        free.set(50);
        space.check();
        assertNull(space.refusalReason());
    }

    @Test
    void aRefusalNamesTheBackupIfThatKeepsTheLog() {
        DiskSpace space = new DiskSpace(() -> new DiskUsage(951, 49), 50, () -> 0, () -> true);
        space.check();

        assertTrue(String.valueOf(space.refusalReason()).contains("backupWhenDiskFull=gap"));
    }

    @Test
    void writesAreRefusedIfTheDiskCannotBeQueried() {
        DiskSpace space = new DiskSpace(
                () -> {
                    throw new IOException("gone");
                },
                50,
                () -> 0,
                () -> false);
        space.check();
        assertNotNull(space.refusalReason());
    }

    @Test
    void everythingIsClosedInReverseEvenIfSomethingFails() {
        List<String> closed = new ArrayList<>();
        Closer resources = new Closer();
        resources.add(() -> closed.add("first"));
        resources.add(() -> {
            throw new IOException("stuck");
        });
        resources.add(() -> closed.add("last"));
        resources.close();
        assertEquals(List.of("last", "first"), closed);
    }
}
