package io.ringmq.chaos.campaign;

import io.ringmq.chaos.fault.FaultKind;
import io.ringmq.chaos.greedy.GreedyClient;
import io.ringmq.chaos.workload.WorkloadOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/**
 * What a campaign is.
 *
 * @param seed decides faults, victims, durations and messages, as far as processes can be repeated at all
 * @param faults to draw from
 * @param atMost no fault begins after this time
 * @param maxStrikes nor after so many
 * @param load that nodes are under when a fault strikes
 * @param dir is made, and holds history, logs and, while the cluster runs, its data
 * @param generators is found in the names of those that the greedy client uses
 * @param zones whether each node is a zone, with consumers of its own; not with the greedy client
 */
public record CampaignOptions(
        long seed,
        List<FaultKind> faults,
        Duration atMost,
        int maxStrikes,
        int rings,
        String flush,
        WorkloadOptions load,
        Path dir,
        Pattern generators,
        boolean zones) {
    public CampaignOptions {
        faults = List.copyOf(faults);
        boolean greedy = faults.stream().anyMatch(kind -> kind.need().hasSmallHeaps());
        for (FaultKind kind : faults) {
            if (greedy && !kind.need().hasSmallHeaps() && kind.need() != FaultKind.Need.NOTHING) {
                throw new IllegalArgumentException("the greedy client stays on loopback and needs a large disk, so it"
                        + " does not go with " + kind.label() + "; give each a campaign of its own");
            }
        }
        if (faults.contains(FaultKind.GREEDY_OPEN)
                && faults.stream().anyMatch(kind -> kind.need() == FaultKind.Need.SMALL_HEAPS_AND_USERS)) {
            throw new IllegalArgumentException(
                    "greedy-open needs a cluster without access control; give it a campaign of its own");
        }
        zones = zones && !greedy;
        GreedyClient.requireAny(generators);
    }

    /** With all generators, and without zones. */
    public CampaignOptions(
            long seed,
            List<FaultKind> faults,
            Duration atMost,
            int maxStrikes,
            int rings,
            String flush,
            WorkloadOptions load,
            Path dir) {
        this(seed, faults, atMost, maxStrikes, rings, flush, load, dir, Pattern.compile(""), false);
    }
}
