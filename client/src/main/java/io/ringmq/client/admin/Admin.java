package io.ringmq.client.admin;

import java.util.List;

/**
 * Manages the topics, groups and users of a cluster, and looks at its messages. Thread-safe; close it in the end.
 *
 * <p>Every call blocks. It asks all rings that the nameservers know at that moment, follows their leaders, and waits for an
 * election. It fails with an {@link AdminException} unless every ring has answered, so no figure is a part of the truth.
 *
 * <p>Each ring makes a change on its own. The exception names the rings that a change has reached, and repeating the call
 * completes it.
 */
public final class Admin implements AutoCloseable {
    private final Cluster cluster;
    private final Topics topics;
    private final TableAdmin tables;
    private final Groups groups;
    private final Users users;
    private final Messages messages;
    private final DeadLetters deadLetters;

    Admin(Cluster cluster) {
        this.cluster = cluster;
        topics = new Topics(cluster);
        tables = new TableAdmin(cluster);
        groups = new Groups(cluster);
        users = new Users(cluster);
        messages = new Messages(cluster);
        deadLetters = new DeadLetters(cluster, messages);
    }

    public static AdminBuilder builder() {
        return new AdminBuilder();
    }

    /** Names of the rings that a call would ask now, sorted. */
    public List<String> rings() {
        return cluster.rings().stream().map(Ring::name).toList();
    }

    /** Names of the brokers of Apache RocketMQ at the same nameservers, sorted. No call asks or changes them. */
    public List<String> foreignBrokers() {
        return cluster.foreignBrokers();
    }

    public Topics topics() {
        return topics;
    }

    /** Topics that keep the last value of each key; {@link io.ringmq.client.table.Tables} reads and writes them. */
    public TableAdmin tables() {
        return tables;
    }

    /** Consumer groups and their offsets. */
    public Groups groups() {
        return groups;
    }

    /** Users and their rights. */
    public Users users() {
        return users;
    }

    public DeadLetters deadLetters() {
        return deadLetters;
    }

    /** Messages by id and by key. */
    public Messages messages() {
        return messages;
    }

    /** Ends connections and threads. Calls that are under way fail. Idempotent. */
    @Override
    public void close() {
        cluster.close();
    }
}
