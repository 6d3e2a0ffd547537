package io.ringmq.broker.config;

import static io.ringmq.server.settings.Settings.Foreign.same;

import io.ringmq.server.rocketmq.RocketMqKeys;
import io.ringmq.server.rocketmq.RocketMqKeys.Advice;
import io.ringmq.server.rocketmq.Verdict;
import io.ringmq.server.settings.ServerKeys;
import io.ringmq.server.settings.Settings.Foreign;
import io.ringmq.server.settings.SettingsFile.Line;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The keys of RocketMQ's broker.conf that a broker accepts, and what it says of the others. */
final class RocketMqNames {
    private static final String CONVERT = ". `ringmq migrate settings FILE` converts a whole broker.conf";

    static final List<Foreign> ACCEPTED = List.of(
            same("brokerClusterName", Keys.CLUSTER_NAME),
            same("brokerIP1", Keys.ADVERTISED_ADDRESS),
            same("flushDiskType", Keys.FLUSH),
            same("maxMessageSize", Keys.MAX_MESSAGE_BYTES),
            same("tls.server.mode", ServerKeys.TLS_MODE),
            same("tls.server.certPath", ServerKeys.TLS_CERTIFICATE),
            same("tls.server.keyPath", ServerKeys.TLS_KEY),
            same("tls.server.trustCertPath", ServerKeys.TLS_TRUSTED));

    private RocketMqNames() {}

    /** The accepted keys, and advice for RocketMQ's other keys among some lines. */
    static List<Foreign> in(Map<String, Line> lines) {
        Set<String> usable = Stream.concat(
                        Keys.ALL.stream().map(key -> key.name()),
                        ACCEPTED.stream().map(Foreign::name))
                .collect(Collectors.toSet());
        List<Foreign> all = new ArrayList<>(ACCEPTED);
        lines.forEach((name, line) -> {
            if (!usable.contains(name)) {
                String hint = all.size() == ACCEPTED.size() ? CONVERT : "";
                RocketMqKeys.advice(name, line.text().strip())
                        .ifPresent(advice -> all.add(Foreign.other(name, instead(advice) + hint)));
            }
        });
        return all;
    }

    private static String instead(Advice advice) {
        return advice.verdict() == Verdict.TAKEN
                ? advice.text()
                : advice.verdict().words() + ": " + advice.text();
    }

    static String markdown() {
        StringBuilder table = new StringBuilder("| key of RocketMQ | here |\n| --- | --- |\n");
        ACCEPTED.forEach(foreign -> table.append("| `%s` | %s |\n".formatted(foreign.name(), foreign.instead())));
        return table.toString();
    }
}
