package io.ringmq.broker.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.config.EffectiveSetting.Source;
import io.ringmq.server.settings.ConfigException;
import io.ringmq.server.settings.SettingKey;
import io.ringmq.server.settings.SettingSources;
import io.ringmq.server.settings.SettingVariables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A broker takes its settings from a file, the environment and arguments. */
class SettingSourcesTest {
    private final Map<String, String> environment = new HashMap<>(Map.of(
            "RINGMQ_BROKER_NODE_ID", "n0",
            "RINGMQ_BROKER_MEMBERS", "n0=127.0.0.1:10900",
            "RINGMQ_BROKER_DATA_DIR", "data"));

    @TempDir
    Path directory;

    private @Nullable Path file;

    @BeforeEach
    void setWorkingDirectory() {
        environment.put("RINGMQ_WORKING_DIR", directory.toString());
    }

    @Test
    void everyKeyHasAVariableAndNoFileIsNeeded() throws IOException {
        for (SettingKey<?> key : Keys.ALL) {
            String words = key.name().replaceAll("([A-Z])", "_$1").toUpperCase(Locale.ROOT);
            environment.putIfAbsent("RINGMQ_BROKER_" + words, key.defaultText());
        }

        assertEquals(
                List.of(Source.ENVIRONMENT),
                load().effective().stream()
                        .map(EffectiveSetting::source)
                        .distinct()
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "lb", "lb:7", "fd00::1", "[fd00::1]:7", "r=lb:7", "r=[fd00::1]:7"})
    void everyShownValueCanBeWrittenIntoTheSettingsAgain(String ringAddress) throws IOException {
        BrokerConfig config = load("rings=r:1", "ringAddress=" + ringAddress);

        BrokerConfig again = load(config.effective().stream()
                .map(setting -> setting.key() + "=" + setting.value())
                .toArray(String[]::new));

        assertEquals(config.node(), again.node());
        assertEquals(ringAddress + " ARGUMENT", shown(again, "ringAddress"));
    }

    @Test
    void toolsGetTheMeaningsWithoutLinks() {
        for (SettingKey<?> key : Keys.ALL) {
            String meaning = EffectiveSetting.of(key, "", "", Source.DEFAULT).meaning();
            assertFalse(meaning.contains("]("), meaning);
        }
    }

    @Test
    void anArgumentOverridesAVariableAndAVariableTheFile() throws IOException {
        writeFile("zone=a\nioThreads=1\nworkerThreads=1\nflushDiskType=ASYNC_FLUSH\nclusterName=old");
        environment.putAll(Map.of(
                "RINGMQ_BROKER_IO_THREADS", "2",
                "RINGMQ_BROKER_WORKER_THREADS", "2",
                "RINGMQ_BROKER_BROKER_CLUSTER_NAME", "new"));

        BrokerConfig config = load("workerThreads=3", "flush=sync", "rings=r:1;s:2", "ringAddress=s=lb:7");

        assertEquals(
                "a FILE, 2 ENVIRONMENT, 3 ARGUMENT, sync ARGUMENT, new ENVIRONMENT, r:1;s:2 ARGUMENT, false DEFAULT",
                shown(config, "zone", "ioThreads", "workerThreads", "flush", "clusterName", "rings", "join"));
        assertEquals(Map.of("s", "lb:7"), config.node().ringAddresses().byRing());
    }

    @Test
    void onlyThePathsInTheFileAreRelativeToIt() throws IOException {
        writeFile("tlsTrusted=ca.pem");
        Path key = Files.createFile(directory.resolve("some.key"));

        BrokerConfig config = load("adminKeyFile=some.key", "tlsKey=some.key");

        assertEquals(directory.resolve("data"), config.node().dataDir());
        assertEquals(Optional.of(key), config.adminKeyFile());
        assertEquals(key, config.network().tls().key());
        assertEquals(directory.resolve("etc/ca.pem"), config.network().tls().trusted());
    }

    @Test
    void eachProblemNamesItsOrigin() throws IOException {
        writeFile("ioThreads=0");
        environment.putAll(Map.of("RINGMQ_BROKER_HTTP_PROT", "1", "RINGMQ_BROKER_ZONE", ""));

        assertContains(
                refusal("workerThreads=0", "grpcPrt=1", "flush=sync", "flush=async"),
                "the settings from " + file + " and the environment and --set cannot be used:",
                "line 1: ioThreads 0 is outside 1 to 64",
                "RINGMQ_BROKER_HTTP_PROT: unknown key 'httpProt'; did you mean 'httpPort'?",
                "RINGMQ_BROKER_ZONE: zone is empty",
                "--set: workerThreads 0 is outside 1 to 256",
                "--set: unknown key 'grpcPrt'; did you mean 'grpcPort'?",
                "--set: flush is given twice");
        assertContains(refusal("zone=a", "zone"), "--set number 2 has no '='");
    }

    @Test
    void aConflictNamesTheOriginsOfItsKeys() {
        assertContains(refusal("nodeId=n7"), "(members is from RINGMQ_BROKER_MEMBERS, nodeId is from --set)");
        for (String other : List.of("httpPort=7", "grpcPort=7", "embeddedNamesrvPort=7", "rings=r:7")) {
            assertContains(refusal("healthPort=7", other), "healthPort 7 is already used", "healthPort is from --set");
        }
    }

    @Test
    void theVariablesOfKubernetesAndOfOtherProgramsAreNoSettings() throws IOException {
        List<EffectiveSetting> before = load().effective();
        for (String service : List.of("RINGMQ", "RINGMQ_BROKER", "RINGMQ_BROKER_0", "RINGMQ_BROKER_GRPC")) {
            Map.of(
                            "_SERVICE_HOST", "10.96.0.7",
                            "_SERVICE_PORT", "8081",
                            "_SERVICE_PORT_GRPC_TLS", "8081",
                            "_PORT", "tcp://10.96.0.7:8081",
                            "_PORT_8081_TCP", "tcp://10.96.0.7:8081",
                            "_PORT_8081_TCP_PROTO", "tcp",
                            "_PORT_8081_TCP_PORT", "8081",
                            "_PORT_8081_TCP_ADDR", "10.96.0.7")
                    .forEach((suffix, value) -> environment.put(service + suffix, value));
        }
        environment.putAll(Map.of("RINGMQ_TLS_KEY", "k", "RINGMQ_LOG_DIR", "l", "RINGMQ_NAMESRV_HTTP_PORT", "1"));
        assertEquals(before, load().effective());

        environment.put("RINGMQ_BROKER_GRPC_PORT", "8082");
        assertEquals("8082 ENVIRONMENT", shown(load(), "grpcPort"));
        environment.put("RINGMQ_BROKER_HTTP_PORT", "tcp://no-service:1");
        assertContains(refusal(), "RINGMQ_BROKER_HTTP_PORT: httpPort 'tcp://no-service:1' is not a port");
    }

    @Test
    void aSecretInThePlaceOfItsFileIsNotShown() throws IOException {
        List<String> secrets = List.of(
                "s3cret", "/s3cret", "ab/s3cret=", "\"s3cret", "a\ns3cret", "-----BEGIN PRIVATE KEY-----\ns3cret");
        for (String secret : secrets) {
            for (String key : List.of(
                    "adminKeyFile",
                    "secondAdminKeyFile",
                    "superUserFile",
                    "tlsKey",
                    "tls.server.keyPath",
                    "adminKey",
                    "innerClientAuthenticationCredentials")) {
                String message = refusal(key + "=" + secret);
                assertFalse(message.contains("s3cret"), message);
                assertFalse(refusal(key + "=" + secret, key + "=other").contains("s3cret"), key);
            }
        }
        writeFile("tlsKey=-----BEGIN PRIVATE KEY-----\\ns3cret");
        assertFalse(refusal().contains("s3cret"));

        writeFile("");
        Path missing = directory.resolve("missing.key");
        assertEquals(Optional.of(missing), load("adminKeyFile=" + missing).adminKeyFile(), "a later check names it");
    }

    private void writeFile(String text) throws IOException {
        file = Files.writeString(
                Files.createDirectories(directory.resolve("etc")).resolve("broker.properties"), text);
    }

    private BrokerConfig load(String... arguments) throws IOException {
        return BrokerConfig.load(
                new SettingSources(file, SettingVariables.ofBroker(environment), List.of(arguments)),
                at -> Optional.empty());
    }

    private String refusal(String... arguments) {
        return String.valueOf(
                assertThrows(ConfigException.class, () -> load(arguments)).getMessage());
    }

    private static String shown(BrokerConfig config, String... keys) {
        Map<String, String> all = new HashMap<>();
        config.effective().forEach(setting -> all.put(setting.key(), setting.value() + " " + setting.source()));
        return String.join(", ", List.of(keys).stream().map(all::get).toList());
    }

    private static void assertContains(String message, String... parts) {
        for (String part : parts) {
            assertTrue(message.contains(part), message);
        }
    }
}
