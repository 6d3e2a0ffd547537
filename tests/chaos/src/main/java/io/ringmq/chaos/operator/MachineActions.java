package io.ringmq.chaos.operator;

import java.time.Duration;
import java.util.List;

/** Fills one node's disk, or sets its clock wrong, for the length of a step. */
final class MachineActions {
    /** One between each two watermarks, one above them, and the last byte. */
    private static final List<Integer> PERCENTAGES = List.of(80, 86, 86, 95, 100);

    /** More than the hundredth of a disk for which a ring gives up a backlog. */
    private static final int BACKLOG_MEBIBYTES = 8;

    /** More than {@code fileReservedTime}, and less than the retention of an archived topic. */
    private static final Duration JUMP = Duration.ofDays(4);

    private final Site site;
    private final Applications applications;
    private final NodeActions nodes;
    private final RunContext context;
    private final Terminal terminal;
    private final Dice dice;

    MachineActions(Site site, Applications applications, NodeActions nodes, RunContext context) {
        this.site = site;
        this.applications = applications;
        this.nodes = nodes;
        this.context = context;
        terminal = new Terminal(site, context);
        dice = context.dice();
    }

    /** Only a majority without room may cause a loss, only to a group that can expire, and it must be recorded. */
    void fillDisk() {
        RecordedLosses before = RecordedLosses.read(terminal);
        prepareBacklogs();
        int node = chooseNode();
        int percent = dice.oneOf(PERCENTAGES);
        context.transcript().slip("another program fills the disk of " + name(node) + " to " + percent + " %");
        context.disks().fill(node, percent);
        try {
            applications.produce();
            applications.fillLogs();
            context.await().pause(TopicActions.DELETION);
            switch (dice.between(0, 3)) {
                case 0 -> nodes.restart(List.of(node));
                case 1 -> nodes.elect();
                default -> consumeSome();
            }
            applications.produce();
        } finally {
            context.disks().free(node);
        }
        context.transcript().note("the disk has room again");
        new BacklogCheck(site, context)
                .acceptRecorded(
                        applications.backlogs(),
                        before,
                        "disk-full",
                        group -> site.peers(node).size() == 1 && group.kind() != Group.Kind.CREATED);
    }

    /** Gives the rings something to delete and something to keep, in segments that are full. */
    private void prepareBacklogs() {
        Backlogs backlogs = applications.backlogs();
        String topic =
                dice.oneOf(backlogs.unarchivedTopics().isEmpty() ? backlogs.topics() : backlogs.unarchivedTopics());
        if (dice.oneIn(2)) {
            applications.sendLarge(topic, BACKLOG_MEBIBYTES);
        }
        for (Group group : backlogs.groups()) {
            if (group.kind() == Group.Kind.BROADCAST) {
                // A ring keeps messages only for a broadcasting group that has connected to it.
                Listener.connectOnce(group, site);
            } else if (group.kind() == Group.Kind.POP && dice.oneIn(2)) {
                applications.consumeSome(group);
            } else if (group.topic().equals(topic) && dice.oneIn(2)) {
                applications.drain(group);
            }
        }
        applications.fillLogs();
    }

    private void consumeSome() {
        if (!applications.backlogs().groups().isEmpty()) {
            site.awaitVoters(site.running());
            applications.consumeSome(dice.oneOf(applications.backlogs().groups()));
        }
    }

    /** Nothing excuses a loss here. The step runs no command, because the node refuses signatures of another time. */
    void setClock() {
        int node = chooseNode();
        boolean restarts = dice.oneIn(3);
        if (restarts) {
            // The ring may take the jump for downtime, and a broadcasting group has only fileReservedTime.
            applications.backlogs().groups().stream()
                    .filter(group -> group.kind() == Group.Kind.BROADCAST)
                    .forEach(applications::drain);
        }
        applications.fillLogs();
        Duration offset = dice.oneIn(4) ? JUMP.negated() : JUMP;
        context.transcript().slip("the clock of " + name(node) + " jumps by " + offset.toDays() + " days");
        context.clocks().set(name(node), offset);
        context.await().pause(Clocks.DELAY);
        if (restarts) {
            site.stop(node);
            site.start(List.of(node));
        } else {
            applications.produce();
        }
        applications.fillLogs();
        context.await().pause(TopicActions.DELETION);
        context.clocks().set(name(node), Duration.ZERO);
        context.await().pause(Clocks.DELAY);
        context.transcript().note("the clock is right again");
    }

    /** Prefers a leader. */
    private int chooseNode() {
        int any = dice.oneOf(site.running());
        String ring = dice.oneOf(site.rings);
        return dice.oneIn(2)
                ? any
                : site.view().leader(ring).map(site.spec()::nodeAt).orElse(any);
    }

    private String name(int node) {
        return site.spec().nodeName(node);
    }
}
