package io.ringmq.cluster;

import io.ringmq.remoting.tls.TlsFiles;
import io.ringmq.remoting.transport.ClientTls;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** An authority and the one certificate that it issues to all servers of a local cluster, as PEM files in a directory. */
public record Certificates(Path dir) {
    private static final String DAYS = "825";
    private static final String NEW_KEY =
            "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -pkeyopt ec_param_enc:named_curve -nodes";

    /** The certificate that clients trust. */
    public Path authority() {
        return dir.resolve("authority.pem");
    }

    /** The certificate of the servers. */
    public Path certificate() {
        return dir.resolve("node.pem");
    }

    /** Its key, in PKCS #8 and without a password. */
    public Path key() {
        return dir.resolve("node.key");
    }

    /** Options of the JVM with which a stock client speaks TLS and verifies the authority. */
    public List<String> stockOptions() {
        return List.of(
                "-Dtls.enable=true",
                "-Dtls.test.mode.enable=false",
                "-Dtls.client.authServer=true",
                "-Dtls.client.trustCertPath=" + authority());
    }

    /** How our own clients speak TLS with the servers. */
    public ClientTls clientTls() {
        return new ClientTls(TlsFiles.read(null, null, authority()), true);
    }

    public void makeAuthority() throws IOException {
        Files.createDirectories(dir);
        openssl("req -x509 " + NEW_KEY
                + " -keyout authority.key -out authority.pem -subj /CN=RingMQ-local-authority -days " + DAYS);
    }

    /** Writes a new key and a new certificate for localhost and some IP addresses. */
    public void issue(List<String> hosts) throws IOException {
        String addresses = hosts.stream().distinct().map(host -> ",IP:" + host).collect(Collectors.joining());
        Files.writeString(dir.resolve("node.ext"), "subjectAltName=DNS:localhost" + addresses + "\n");
        openssl("req -new " + NEW_KEY + " -keyout node.key -out node.csr -subj /CN=localhost");
        openssl(
                "x509 -req -in node.csr -CA authority.pem -CAkey authority.key -CAcreateserial -extfile node.ext -out node.pem -days "
                        + DAYS);
    }

    private void openssl(String arguments) throws IOException {
        Process process;
        try {
            process = new ProcessBuilder(("openssl " + arguments).split(" "))
                    .directory(dir.toFile())
                    .redirectErrorStream(true)
                    .start();
        } catch (IOException e) {
            throw new IllegalStateException("certificates are made with openssl; install it: " + e.getMessage(), e);
        }
        process.getOutputStream().close();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.onExit().join().exitValue() != 0) {
            throw new IllegalStateException("openssl " + arguments + " failed: " + printed);
        }
    }
}
