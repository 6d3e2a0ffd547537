package io.ringmq.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.cli.main.TestRun;
import io.ringmq.remoting.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** ClusterInitIT runs haproxy with these files. */
class HaproxyFolderTest {
    private static final String INIT = "init --nodes 10.0.0.1,n0.example.com,east=10.0.0.3 --dir prod";

    @TempDir
    private Path home = Path.of("");

    @Test
    void settingsCertificatesAndHaproxyAgree() throws IOException, GeneralSecurityException {
        succeed(INIT + " --ring-address MQ.example.com --balancers 10.0.0.11,10.0.0.12");
        assertTrue(succeed("add-node 10.0.0.4 --dir prod").contains("restart haproxy"));

        for (String node : List.of("n0", "east", "n3")) {
            assertTrue(Files.readAllLines(file(node + "/broker.properties"))
                    .containsAll(List.of("ringAddress=mq.example.com", "proxyProtocolFrom=10.0.0.11,10.0.0.12")));
            assertTrue(CertificateOptions.names(
                            PemFiles.certificates(file(node + "/node.pem")).getFirst())
                    .contains("mq.example.com"));
        }
        assertLines(
                "bind :10911",
                "bind :10909",
                "server n1 n0.example.com:10911 port 5557",
                "server east 10.0.0.3:5557",
                "use-server n3 if { srv_is_up(ring-0-leader/n3) }",
                "server n3 10.0.0.4:10911 port 5557");
        assertEquals(List.of(), matching(".*(192\\.0\\.2|/opt|\\bn2\\b|crt).*"));
        assertEquals(1, matching(".* send-proxy-v2").size());
        assertEquals(1, matching("default-server check-ssl .*/authority.pem\"").size());
        assertEquals(Files.readString(file("authority.pem")), Files.readString(file("haproxy.d/authority.pem")));
    }

    @Test
    void besideTheApplicationItListensOnLoopbackAndSendsNoHeader() throws IOException {
        succeed(INIT + " --ring-address localhost --open");

        assertLines("bind 127.0.0.1:10911");
        assertEquals(List.of(), matching(".*(send-proxy|ssl).*"));
    }

    @Test
    void theFilesFollowEditedAndDeletedFolders() throws IOException {
        succeed(INIT);
        assertFalse(succeed("add-node 10.0.0.4 --dir prod").contains("haproxy"));
        assertRefused("haproxy --dir prod", "no node has a ringAddress");
        String edit = "ringAddress=ring-0=127.0.0.1:10931\nelectionTimeoutMs=2s\ntlsClientCertificates=true\n";
        for (String node : List.of("n0", "n1", "east")) {
            Files.writeString(file(node + "/broker.properties"), edit, StandardOpenOption.APPEND);
        }
        assertRefused("haproxy --dir prod", "east and n3 differ in the ringAddress of ring-0");
        ClusterFolder.delete(file("n3"));

        assertTrue(succeed("haproxy --dir prod").contains("restart haproxy"));

        assertLines("bind 127.0.0.1:10929", "timeout check 2000ms", "server n0 10.0.0.1:10911 port 5557");
        assertEquals(1, matching("default-server crt .*").size());
        assertEquals(List.of(), matching(".*n3.*"));
        assertTrue(succeed("haproxy --dir prod").contains("is up to date"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --nodes a,b,c --ring-address b | give haproxy a host of its own
            --nodes 127.0.0.1 --ring-address lb | cannot reach the node on 127.0.0.1
            --nodes a --ring-address lb:1 | has a port
            --nodes a --ring-address 0.0.0.0 | is not the address of one machine
            --nodes a --balancers 10.0.0.9 | --balancers needs --ring-address
            --nodes a --ring-address lb --balancers lb | takes IP addresses
            """)
    void badOptionsWriteNothing(String options, String cause) {
        assertRefused("init --dir prod " + options, cause);
        assertFalse(Files.exists(file("")));
    }

    @Test
    void noNodeIsAddedAtTheAddressOfHaproxy() {
        succeed(INIT + " --ring-address lb");
        assertRefused("add-node lb --dir prod", "give haproxy a host of its own");
        assertFalse(Files.exists(file("n3")));
    }

    private void assertLines(String... lines) throws IOException {
        List<String> all = matching(".*");
        assertTrue(all.containsAll(List.of(lines)), String.join("\n", all));
    }

    private List<String> matching(String pattern) throws IOException {
        return Files.readAllLines(file("haproxy.d/ringmq.cfg")).stream()
                .map(String::strip)
                .filter(line -> !line.startsWith("#") && line.matches(pattern))
                .toList();
    }

    private void assertRefused(String command, String cause) {
        TestRun run = run(command);
        assertTrue(run.exitCode() != 0 && run.err().contains(cause), run::toString);
    }

    private String succeed(String command) {
        TestRun run = run(command);
        assertEquals(0, run.exitCode(), run::toString);
        return run.out() + run.err();
    }

    private TestRun run(String command) {
        return TestRun.of(home, Map.of("HOME", home.toString()), "", ("cluster " + command).split(" "));
    }

    private Path file(String name) {
        return home.resolve("prod").resolve(name);
    }
}
