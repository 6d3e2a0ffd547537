package io.ringmq.broker.main;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.tls.TlsFiles;
import io.ringmq.remoting.transport.ClientTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes move from plain text to TLS one after the other, in the steps of docs/how-to/security.md. */
@Timeout(180)
@Tag("slow")
class TlsRolloutTest {
    static final Path FILES = Path.of("../remoting/src/test/resources/tls").toAbsolutePath();
    private static final byte[] RAFT_HELLO = {0x52, 0x51, 0x52, 0x46, 0, 1, 2, 0};

    @Test
    void theRingServesAfterEachRestartAndRefusesPlainTextAtTheEnd(@TempDir Path dir) {
        Path authority = FILES.resolve("authority.pem");
        ClientTls tls = new ClientTls(TlsFiles.read(null, null, authority), true);
        try (Nodes nodes = new Nodes(dir).startAll();
                RingClient plain = new RingClient(nodes, "rollout");
                RingClient encrypted = new RingClient(nodes, "rollout", tls)) {
            plain.createTopic(0);
            assertTrue(acceptsPlainText(nodes.raftPort(0)));

            nodes.set("tlsCertificate=" + FILES.resolve("server.pem"), "tlsKey=" + FILES.resolve("server.key"));
            restartAll(nodes.set("tlsTrusted=" + authority, "tlsMode=permissive"), plain, "permissive");
            restartAll(nodes.set("tlsBetweenNodes=true"), plain, "between");
            restartAll(nodes.set("tlsMode=enforcing"), encrypted, "enforcing");

            Command statistics = Command.request(RequestCode.GET_BROKER_RUNTIME_INFO, Map.of());
            for (int node = 0; node < Nodes.FOUNDERS; node++) {
                assertFalse(acceptsPlainText(nodes.raftPort(node)));
                assertTrue(plain.tryOnce(nodes.clientAddress(node, 0), statistics)
                        .filter(response -> response.code() == ResponseCode.SUCCESS)
                        .isEmpty());
            }
            assertEquals(
                    Stream.concat(plain.acknowledged().stream(), encrypted.acknowledged().stream())
                            .toList(),
                    encrypted.stored());
        }
    }

    private static void restartAll(Nodes nodes, RingClient client, String step) {
        for (int node = 0; node < Nodes.FOUNDERS; node++) {
            nodes.restart(node);
            client.send(step + node, 1, 32);
        }
    }

    private static boolean acceptsPlainText(int raftPort) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), raftPort)) {
            socket.getOutputStream().write(RAFT_HELLO);
            return socket.getInputStream().read() >= 0;
        } catch (IOException e) {
            return false; // closed before everything was read
        }
    }
}
