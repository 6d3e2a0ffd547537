package io.ringmq.console.api;

import io.ringmq.server.text.Text;
import java.util.Collection;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/** A problem that needs attention, with a link to the affected object. */
record HealthFinding(Severity severity, Text text, @Nullable Link link) {
    /** The severity of a finding, from worst to mildest. A critical ring accepts no messages. */
    enum Severity {
        CRITICAL,
        WARNING,
        INFO
    }

    /** The overall health, from worst to best. */
    enum Health {
        CRITICAL,
        UNKNOWN,
        WARNING,
        OK;

        static Health of(Collection<HealthFinding> findings) {
            return switch (findings.stream()
                    .map(HealthFinding::severity)
                    .min(Comparator.naturalOrder())
                    .orElse(Severity.INFO)) {
                case CRITICAL -> CRITICAL;
                case WARNING -> WARNING;
                case INFO -> OK;
            };
        }
    }

    record Link(String kind, String name) {}

    HealthFinding(Severity severity, Text text, String kind, String name) {
        this(severity, text, new Link(kind, name));
    }
}
