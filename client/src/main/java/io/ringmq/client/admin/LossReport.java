package io.ringmq.client.admin;

import java.util.List;

/**
 * The losses that nobody has dismissed.
 *
 * @param losses sorted by group and topic
 * @param unknownRings the rings that may have further losses: they have not responded, or their leader runs release 0.4 or
 *     earlier
 */
public record LossReport(List<Loss> losses, List<String> unknownRings) {
    public LossReport {
        losses = List.copyOf(losses);
        unknownRings = List.copyOf(unknownRings);
    }
}
