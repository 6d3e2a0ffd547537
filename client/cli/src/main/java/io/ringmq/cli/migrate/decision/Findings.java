package io.ringmq.cli.migrate.decision;

import io.ringmq.remoting.body.GroupBodies.SubscriptionGroupBody;
import io.ringmq.remoting.message.GroupNames;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Finds what a ring does not offer, or does differently. */
public final class Findings {
    /** Settings that applications notice, by RocketMQ's names, with ours. */
    private static final Map<String, String> NOTICED = new TreeMap<>(Map.of(
            "autoCreateTopicEnable", "autoCreateTopicEnable",
            "autoCreateSubscriptionGroup", "autoCreateSubscriptionGroup",
            "maxMessageSize", "maxMessageBytes",
            "messageDelayLevel", "messageDelayLevel",
            "timerMaxDelaySec", "timerMaxDelaySec"));

    /** Features that a ring lacks, by the setting and value that switch them on. */
    private static final Map<String, String> LACKING = new TreeMap<>(
            Map.of(
                    "enableLmq=true", "a ring has no light message queues, and their messages are not counted",
                    "defaultMessageRequestMode=POP",
                            "on a ring groups pull unless told otherwise; run 'mqadmin setConsumeMode' for each before 'prepare'"));

    private Findings() {}

    public static List<Finding> of(Inventory inventory) {
        Set<Finding> findings = new LinkedHashSet<>();
        inventory.topics().forEach(topic -> addOfTopic(inventory, topic, findings));
        inventory.groups().values().forEach(group -> addOfGroup(inventory, group, findings));
        for (Catalog broker : inventory.old()) {
            addOfSettings(broker, inventory.rings(), findings);
            Leftovers.unseen(broker).forEach(text -> findings.add(Finding.warning("broker " + broker.name(), text)));
        }
        return List.copyOf(findings);
    }

    /** The release that the protocol means by a number, such as 4.9.8. */
    public static String release(int version) {
        // Every release from 4.0.0 on has two numbers, and each digit runs from 0 to 9.
        int digits = 400 + Math.floorDiv(version - 212, 2);
        return digits < 400 || digits > 599
                ? "version " + version
                : digits / 100 + "." + digits / 10 % 10 + "." + digits % 10;
    }

    private static void addOfTopic(Inventory inventory, Placement topic, Set<Finding> findings) {
        String subject = "topic " + topic.name();
        String obstacle = inventory.obstacle(topic);
        if (obstacle != null) {
            findings.add(Finding.blocker(subject, obstacle + " (--skip leaves it behind)"));
            return;
        }
        if (topic.old().values().stream().anyMatch(config -> config.attributes().containsKey("reserve.time"))) {
            findings.add(Finding.warning(
                    subject, "a ring keeps the messages of all topics equally long; reserve.time has no effect"));
        }
        if (topic.state() == State.BOTH && topic.origins().isEmpty()) {
            findings.add(Finding.warning(
                    subject, "a ring has a writable topic of this name, which already gets a share of the messages"));
        }
    }

    private static void addOfGroup(Inventory inventory, SubscriptionGroupBody group, Set<Finding> findings) {
        String name = group.groupName();
        Consumer<String> warn = text -> findings.add(Finding.warning("group " + name, text));
        String invalid = GroupNames.reasonInvalid(name);
        if (invalid != null) {
            warn.accept("it is not copied: " + invalid);
        }
        if (inventory.old().stream()
                .anyMatch(broker -> broker.restrictedGroups().contains(name))) {
            warn.accept("it is forbidden to read some topics, which a ring only enforces as a right; see 'ringmq acl'");
        }
        for (Catalog ring : inventory.rings()) {
            SubscriptionGroupBody known = ring.groups().get(name);
            if (known != null
                    && !Preparation.hasDefaults(known)
                    && !Preparation.behaviour(known).equals(Preparation.behaviour(group))) {
                warn.accept("it has other settings on ring " + ring.name() + ", and keeps them");
            }
        }
        RunningGroup running = inventory.running().get(name);
        if (running != null && running.orderly().isEmpty()) {
            warn.accept("it does not tell whether it consumes in order; name its topics with --ordered or --unordered");
        }
        if (running != null && running.broadcast() != null) {
            warn.accept(
                    "it broadcasts: a client that does not run during the switch may start at the end of the ring's queues");
        } else if (running != null && running.pulls()) {
            warn.accept(
                    "its application pulls by itself: if it assigns queues or stores offsets, it must add the ring's queues");
        }
    }

    private static void addOfSettings(Catalog broker, List<Catalog> rings, Set<Finding> findings) {
        LACKING.forEach((setting, text) -> {
            String[] parts = setting.split("=", 2);
            if (parts[1].equalsIgnoreCase(broker.settings().get(parts[0]))) {
                findings.add(Finding.warning("setting " + setting, text));
            }
        });
        for (Catalog ring : rings) {
            NOTICED.forEach((theirs, ours) -> {
                String was = broker.settings().get(theirs);
                String is = ring.settings().getOrDefault(theirs, ring.settings().get(ours));
                if (was != null && is != null && !was.equals(is)) {
                    findings.add(Finding.warning(
                            "setting " + theirs,
                            "it is " + was + " on the old brokers; " + ours + " is " + is + " on ring " + ring.name()));
                }
            });
        }
    }
}
