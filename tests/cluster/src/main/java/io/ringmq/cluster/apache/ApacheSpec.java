package io.ringmq.cluster.apache;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A small Apache RocketMQ cluster for tests.
 *
 * @param dir holds settings, logs and process ids, and the data below {@code data}
 * @param namesrvAddress where the brokers register
 * @param brokerLines further lines of the brokers' properties files
 */
public record ApacheSpec(
        Path dir, ApacheLayout layout, String namesrvAddress, boolean accessControl, List<String> brokerLines) {
    /**
     * Settings for small files, and long timeouts for a busy machine: by default a send that has queued for 200 ms is
     * refused.
     */
    private static final String SMALL = """
            mappedFileSizeCommitLog=16777216
            mappedFileSizeConsumeQueue=200000
            mappedFileSizeTimerLog=1040000
            maxHashSlotNum=10000
            maxIndexNum=40000
            waitTimeMillsInSendQueue=5000
            osPageCacheBusyTimeOutMills=5000
            autoCreateTopicEnable=false
            """;

    public ApacheSpec {
        brokerLines = List.copyOf(brokerLines);
    }

    /** A cluster on free ports, with a nameserver of its own and without access control. */
    public static ApacheSpec of(ApacheMode mode, Path dir) {
        ApacheLayout layout = ApacheLayout.free(mode, dir.toAbsolutePath().resolve("data"));
        return new ApacheSpec(dir.toAbsolutePath(), layout, layout.namesrvAddress(), false, List.of());
    }

    /** A copy whose brokers register with another nameserver. */
    public ApacheSpec withNameserver(String address) {
        return new ApacheSpec(dir, layout, address, accessControl, brokerLines);
    }

    /** A copy with the users of {@link ApacheAccess}. */
    public ApacheSpec withAccessControl() {
        return new ApacheSpec(dir, layout, namesrvAddress, true, brokerLines);
    }

    public ApacheSpec withBrokerLines(String... more) {
        return new ApacheSpec(
                dir,
                layout,
                namesrvAddress,
                accessControl,
                Stream.concat(brokerLines.stream(), Stream.of(more)).toList());
    }

    public ApacheAccess access() {
        return new ApacheAccess(layout);
    }

    /** The settings of a process. */
    public Path file(String process) {
        return dir.resolve(process + ".conf");
    }

    /** Whether Apache's nameserver runs: for routes, or only for the controller in it. */
    boolean hasNameserver() {
        return namesrvAddress.equals(layout.namesrvAddress()) || layout.mode() == ApacheMode.CONTROLLER;
    }

    void save() throws IOException {
        Files.createDirectories(dir);
        Files.writeString(file(ApacheLayout.NAMESERVER), layout.nameserverSettings());
        Files.writeString(file(ApacheLayout.PROXY), layout.proxySettings());
        List<String> lines = new ArrayList<>(SMALL.lines().toList());
        lines.add("namesrvAddr=" + namesrvAddress);
        if (accessControl) {
            access().writeFiles();
            lines.addAll(access().brokerSettings().lines().toList());
        }
        lines.addAll(brokerLines);
        for (int node = 0; node < layout.mode().brokers(); node++) {
            Files.writeString(
                    file(ApacheLayout.nodeName(node)), layout.brokerSettings(node) + String.join("\n", lines) + "\n");
            writeLogSettings(ApacheLayout.nodeName(node), "logback_broker.xml");
        }
        writeLogSettings(ApacheLayout.NAMESERVER, "logback_namesrv.xml");
    }

    /** Servers of 4.9 do not start without this file; those of 5.5 have theirs in the jar. */
    private void writeLogSettings(String process, String name) throws IOException {
        Path file = layout.dataDir().resolve(process).resolve("conf").resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, """
                <configuration>
                  <appender name="out" class="ch.qos.logback.core.ConsoleAppender"><encoder><pattern>%d %p %c %m%n</pattern></encoder></appender>
                  <root level="WARN"><appender-ref ref="out"/></root>
                </configuration>
                """);
    }
}
