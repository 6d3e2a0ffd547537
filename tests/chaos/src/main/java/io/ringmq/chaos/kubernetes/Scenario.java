package io.ringmq.chaos.kubernetes;

import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The scenarios, in the order of a whole run. Each leaves the release healthy, so that any other can follow it. */
public enum Scenario {
    INSTALL("installs without values, and runs the notes, helm test and changes that must be refused", Installs::plain),
    RENDERED("applies rendered templates twice, with load balancers for clients outside", Installs::rendered),
    APPLY(
            "installs with a topic and a user in apply.file, and changes them in an upgrade",
            AppliedFile::installAndUpgrade),
    RESTORE("backs a release up to S3, deletes its namespace, and restores it", Backups::restore),
    KILL_LEADER("kills the leader's process", Faults::killLeader),
    DELETE_LEADER("deletes the leader's pod", Faults::deleteLeader),
    DRAIN("drains the leader's host, and tries to drain a second", Faults::drain),
    LOSE_VOLUME("deletes the leader's claim and kills its process", Faults::loseVolume),
    LOSE_HOST("unplugs the leader's host, and replaces it with an empty one", Faults::loseHost),
    RENEW("renews the certificate without a restart", Changes::renew),
    UPGRADE("changes the image", Changes::upgrade),
    ROLLBACK("rolls the last upgrade back", Changes::rollBack),
    UPGRADE_DEGRADED("upgrades and restarts while a pod is down", Changes::upgradeDegraded),
    HAPROXY("unplugs the leader's host while haproxy is enabled", Faults::loseHostBehindHaproxy),
    REINSTALL("uninstalls, and installs again on the old claims", Changes::reinstall),
    SMALL("limits each pod to half a processor and 512 MiB, under a heavier load for --minutes", Changes::small),
    ADD_RING("adds a ring, spreads the topics, and tries to roll back", Changes::addRing);

    private final String description;

    @SuppressWarnings("ImmutableEnumChecker") // a reference to a static method has no state
    private final Consumer<Trial> steps;

    Scenario(String description, Consumer<Trial> steps) {
        this.description = description;
        this.steps = steps;
    }

    /** Returns the scenario with a name such as {@code kill-leader}. */
    public static Scenario named(String name) {
        return Stream.of(values())
                .filter(scenario -> scenario.toString().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException("there is no scenario " + name + ", only " + List.of(values())));
    }

    public String description() {
        return description;
    }

    void run(Trial trial) {
        steps.accept(trial);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
