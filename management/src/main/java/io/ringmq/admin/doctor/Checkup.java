package io.ringmq.admin.doctor;

import io.ringmq.server.explain.Finding;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The result of a check of a cluster.
 *
 * @param healthy false if a finding needs attention, and while it is too early to tell for a group that is behind
 * @param rings the rings that were asked
 * @param findings the most severe first
 */
public record Checkup(boolean healthy, List<String> rings, List<Finding> findings) {
    static Checkup of(List<String> rings, Stream<Finding> findings) {
        List<Finding> sorted = findings.distinct()
                .sorted(Comparator.comparing(Finding::severity))
                .toList();
        return new Checkup(Finding.showHealth(sorted), rings, sorted);
    }

    public boolean needsAttention() {
        return findings.stream().anyMatch(Finding::needsAttention);
    }

    /** Returns the result without the findings that have one of these codes. */
    public Checkup ignoring(Set<String> codes) {
        return of(
                rings,
                findings.stream()
                        .filter(finding -> !codes.contains(finding.text().code())));
    }
}
