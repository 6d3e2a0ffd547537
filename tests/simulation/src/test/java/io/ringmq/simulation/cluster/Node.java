package io.ringmq.simulation.cluster;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A machine with a wall clock, a disk and one replica of each ring. */
public final class Node {
    public final String name;
    public final List<Replica> replicas = new ArrayList<>();
    public final Clock clock = new WallClock();
    public final SimulatedDisk disk;

    /** The value of {@code maxLogBytes} in the node's file. */
    public long maxLogBytes = Long.MAX_VALUE;

    private final Scheduler scheduler;
    private final Runnable ended;
    private long clockErrorMs;
    private boolean clockWasSet;
    private int crashes;
    private int level;
    private boolean inMaintenance;

    Node(String name, Scheduler scheduler, Runnable ended) {
        this.ended = ended;
        this.name = name;
        this.scheduler = scheduler;
        disk = new SimulatedDisk(scheduler, replicas);
    }

    /** Kills the node, and returns its restart. A node that was crashed twice starts when both have been run. */
    public Runnable crash() {
        return end(Replica::crash);
    }

    /** Closes the rings in order, and returns the restart. */
    public Runnable stop() {
        return end(Replica::close);
    }

    private Runnable end(Consumer<Replica> how) {
        if (crashes++ == 0) {
            replicas.forEach(how);
            ended.run();
        }
        return () -> {
            if (--crashes == 0) {
                replicas.forEach(Replica::start);
            }
        };
    }

    boolean isDown() {
        return crashes > 0;
    }

    /** Returns the highest feature level of the node's release. */
    public int level() {
        return level;
    }

    /** Restarts the node with a release that supports a feature level, unless its own does. */
    public void upgrade(int newLevel) {
        if (newLevel > level) {
            Runnable restart = stop();
            level = newLevel;
            restart.run();
        }
    }

    public boolean isInMaintenance() {
        return inMaintenance;
    }

    void setMaintenance(boolean on) {
        inMaintenance = on;
        replicas.forEach(Replica::applyMaintenance);
    }

    /** Sets the wall clock forward, or back for a negative error, and returns the correction. */
    public Runnable shiftClock(long errorMs) {
        clockErrorMs += errorMs;
        clockWasSet = true;
        return () -> clockErrorMs -= errorMs;
    }

    /** Returns whether the wall clock has ever been wrong. */
    public boolean clockWasSet() {
        return clockWasSet;
    }

    public long clockErrorMs() {
        return clockErrorMs;
    }

    @Override
    public String toString() {
        return name;
    }

    private final class WallClock extends Clock {
        @Override
        public long millis() {
            return scheduler.millis() + clockErrorMs;
        }

        @Override
        public Instant instant() {
            return Instant.ofEpochMilli(millis());
        }

        @Override
        public ZoneId getZone() {
            return ZoneOffset.UTC;
        }

        @Override
        public Clock withZone(ZoneId zone) {
            return this;
        }
    }
}
