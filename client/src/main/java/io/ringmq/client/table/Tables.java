package io.ringmq.client.table;

/**
 * The client of tables. Thread-safe; one serves a whole process. Close it in the end.
 *
 * <pre>{@code
 * try (Tables tables = Tables.builder().nameservers("ns1:9876").open()) {
 *     Table config = tables.table("config");
 *     long version = config.put("mode", "fast");
 *     config.update("mode", "safe", version);
 * }
 * }</pre>
 *
 * <p><b>Retries.</b> Calls follow the leader and are repeated until the timeout. A write or a step takes effect at most once, however
 * often it is repeated.
 *
 * <p><b>Failures.</b> A write or a step that fails does so in one of three ways:
 *
 * <ul>
 *   <li>{@link ConflictException}: a condition does not hold. Nothing was stored.
 *   <li>{@link UnknownOutcomeException}: no answer came in time. It is stored once or not at all.
 *   <li>Any other {@link io.ringmq.client.route.ClientException}, or an {@link IllegalArgumentException}: it was refused, or never
 *       sent. Nothing was stored.
 * </ul>
 */
public final class Tables implements AutoCloseable {
    private final TableCalls calls;
    private final Commits commits;

    Tables(TableCalls calls, Commits commits) {
        this.calls = calls;
        this.commits = commits;
    }

    /** Starts describing a client. */
    public static TablesBuilder builder() {
        return new TablesBuilder();
    }

    /**
     * The table of this name, which {@link io.ringmq.client.admin.TableAdmin#create} has created. No broker is asked yet.
     *
     * @throws IllegalArgumentException if no topic can have the name
     */
    public Table table(String name) {
        calls.requireOpen();
        return new Table(Keys.topic(name), calls, commits);
    }

    /** Starts a step: writes, messages and the progress of a reader that are committed together. */
    public Step step() {
        calls.requireOpen();
        return new Step(commits);
    }

    /** Ends connections, threads and watches. Calls that are under way fail. May be called again. */
    @Override
    public void close() {
        calls.close();
    }
}
