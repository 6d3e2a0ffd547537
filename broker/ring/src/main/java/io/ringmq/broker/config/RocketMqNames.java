package io.ringmq.broker.config;

import static io.ringmq.server.settings.Settings.RocketMqKey.same;

import io.ringmq.server.rocketmq.RocketMqKeys;
import io.ringmq.server.rocketmq.RocketMqKeys.Advice;
import io.ringmq.server.rocketmq.Verdict;
import io.ringmq.server.settings.LiveKeys;
import io.ringmq.server.settings.ServerKeys;
import io.ringmq.server.settings.Settings.RocketMqKey;
import io.ringmq.server.settings.SettingsFile.Line;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The keys of RocketMQ's broker.conf that a broker accepts, and the advice that it gives for the others. */
final class RocketMqNames {
    private static final String CONVERT = ". `ringmq migrate settings FILE` converts a whole broker.conf";

    static final List<RocketMqKey> ACCEPTED = List.of(
            same("brokerClusterName", Keys.CLUSTER_NAME),
            same("brokerIP1", Keys.ADVERTISED_ADDRESS),
            same("flushDiskType", Keys.FLUSH),
            same("maxMessageSize", LiveKeys.MAX_MESSAGE_BYTES),
            same("tls.server.mode", ServerKeys.TLS_MODE),
            same("tls.server.certPath", ServerKeys.TLS_CERTIFICATE),
            same("tls.server.keyPath", ServerKeys.TLS_KEY),
            same("tls.server.trustCertPath", ServerKeys.TLS_TRUSTED));

    private RocketMqNames() {}

    /** Returns the accepted keys, plus advice for any other RocketMQ keys that occur in the lines. */
    static List<RocketMqKey> in(Map<String, Line> lines) {
        Set<String> usable = Stream.concat(
                        Keys.ALL.stream().map(key -> key.name()),
                        ACCEPTED.stream().map(RocketMqKey::name))
                .collect(Collectors.toSet());
        List<RocketMqKey> all = new ArrayList<>(ACCEPTED);
        lines.forEach((name, line) -> {
            if (!usable.contains(name)) {
                String hint = all.size() == ACCEPTED.size() ? CONVERT : "";
                RocketMqKeys.advice(name, line.text().strip())
                        .ifPresent(advice -> all.add(RocketMqKey.other(name, adviceText(advice) + hint)));
            }
        });
        return all;
    }

    private static String adviceText(Advice advice) {
        return advice.verdict() == Verdict.TAKEN
                ? advice.text()
                : advice.verdict().displayName() + ": " + advice.text();
    }

    static String markdown() {
        StringBuilder table = new StringBuilder("| key of RocketMQ | here |\n| --- | --- |\n");
        ACCEPTED.forEach(key -> table.append("| `%s` | %s |\n".formatted(key.name(), key.advice())));
        return table.toString();
    }
}
