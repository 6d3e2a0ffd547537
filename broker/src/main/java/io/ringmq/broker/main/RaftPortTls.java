package io.ringmq.broker.main;

import io.ringmq.broker.config.NetworkSettings;
import io.ringmq.broker.config.NodeSettings;
import io.ringmq.raft.tls.CertificateNames;
import io.ringmq.raft.tls.RaftTls;
import io.ringmq.remoting.tls.RenewalPolicy;
import io.ringmq.remoting.tls.TlsFiles;
import io.ringmq.remoting.transport.TlsSettings;
import java.io.IOException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Derives the Raft server's TLS configuration from the settings, and rejects settings with which nodes could not
 * connect to each other.
 */
record RaftPortTls(NetworkSettings network, NodeSettings node) {
    private static final Logger LOG = LoggerFactory.getLogger(RaftPortTls.class);
    private static final String FOR_CLIENTS = "1.3.6.1.5.5.7.3.2";
    private static final String FOR_ANYTHING = "2.5.29.37.0";

    /**
     * Returns the TLS configuration.
     *
     * @param files the certificate files that the settings name, if any
     * @throws IOException if the settings cannot work; the message has the line to write
     */
    RaftTls of(@Nullable TlsFiles files) throws IOException {
        TlsSettings.Mode mode = network.tls().mode();
        if (mode == TlsSettings.Mode.DISABLED && !network.tlsBetweenNodes()) {
            return RaftTls.NONE;
        }
        if (files == null || network.tls().trusted() == null) {
            throw new IOException(
                    "tlsTrusted is missing: nodes verify each other's certificates; write tlsTrusted=FILE, the"
                            + " authority that signs those of all nodes");
        }
        X509Certificate nodeCertificate = files.certificate();
        if (nodeCertificate == null) {
            throw new IOException(
                    "tlsCertificate is missing: with tlsBetweenNodes=true this node has to show one to the"
                            + " others; write tlsCertificate=FILE and tlsKey=FILE");
        }
        if (node.bootstrap().members().size() > 1) {
            check(mode, nodeCertificate);
        }
        files.setRenewalPolicy(new RenewalPolicy(hosts(), network.tlsBetweenNodes()));
        return new RaftTls(files::context, port(mode), network.tlsBetweenNodes(), files::watch);
    }

    /** Returns the host names by which nodes and clients may reach this node or its nameserver. */
    private List<String> hosts() {
        Stream<String> nameserverHosts = node.nameserverPort().isEmpty()
                ? Stream.empty()
                : node.nameservers().stream().map(address -> address.replaceFirst(":\\d+$", ""));
        Stream<String> externalHosts = node.rings().stream()
                .map(network.external()::addressesOf)
                .flatMap(external -> Stream.of(external.address(), external.ringAddress()))
                .filter(address -> !address.isEmpty())
                .map(address -> address.replaceFirst(":\\d+$", ""));
        return Stream.of(Stream.of(node.self().host(), network.advertisedAddress()), nameserverHosts, externalHosts)
                .flatMap(hosts -> hosts)
                .toList();
    }

    private static RaftTls.PortMode port(TlsSettings.Mode mode) {
        return switch (mode) {
            case DISABLED -> RaftTls.PortMode.PLAIN;
            case PERMISSIVE -> RaftTls.PortMode.BOTH;
            case ENFORCING -> RaftTls.PortMode.TLS;
        };
    }

    private void check(TlsSettings.Mode mode, X509Certificate nodeCertificate) throws IOException {
        if (mode == TlsSettings.Mode.ENFORCING && !network.tlsBetweenNodes()) {
            throw new IOException(
                    "tlsBetweenNodes is false, but with tlsMode=enforcing nodes take nothing but TLS from each"
                            + " other; write tlsBetweenNodes=true");
        }
        String problem = problem(nodeCertificate);
        if (problem != null && network.tlsBetweenNodes()) {
            throw new IOException(problem);
        }
        if (problem != null) {
            LOG.warn("tlsBetweenNodes cannot be turned on yet: {}", problem);
        }
    }

    /** Returns why the other nodes would reject the certificate, or null if they would accept it. */
    private @Nullable String problem(X509Certificate nodeCertificate) {
        String host = node.self().host();
        CertificateNames names = CertificateNames.of(nodeCertificate);
        if (!names.matches(host)) {
            return "the certificate in tlsCertificate names " + names + ", but this node is " + host
                    + " in members; make one that has " + host + " among its subject alternative names";
        }
        return isForClients(nodeCertificate)
                ? null
                : "the certificate in tlsCertificate is for servers only, and nodes connect to each other; make one whose"
                        + " extended key usage has clientAuth, too, or that has none";
    }

    private static boolean isForClients(X509Certificate nodeCertificate) {
        try {
            List<String> uses = nodeCertificate.getExtendedKeyUsage();
            return uses == null || uses.contains(FOR_CLIENTS) || uses.contains(FOR_ANYTHING);
        } catch (CertificateParsingException e) {
            return false;
        }
    }
}
