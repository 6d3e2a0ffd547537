package io.ringmq.client.table;

import io.ringmq.client.call.Answers;
import io.ringmq.client.internal.Arguments;
import io.ringmq.client.route.ClientException;
import io.ringmq.remoting.body.TableBodies;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A topic as a table: the last value of each key. Reads and writes are linearizable. Thread-safe.
 *
 * <p>Each change gets the table's next <em>version</em>, which writes return. Versions only grow, so one can serve as a fencing number.
 * An absent key has version 0. Calls fail as {@link Tables} describes.
 */
public final class Table {
    private final String name;
    private final TableCalls calls;
    private final Commits commits;

    Table(String name, TableCalls calls, Commits commits) {
        this.name = name;
        this.calls = calls;
        this.commits = commits;
    }

    /** The name of its topic. */
    public String name() {
        return name;
    }

    /** The value of a key; empty if it is absent. */
    public Optional<Entry> get(String key) {
        return Answers.await(getAsync(key));
    }

    /** As {@link #get}, without waiting. The result is completed on an I/O thread, which must not block. */
    public CompletableFuture<Optional<Entry>> getAsync(String key) {
        return calls.get(name, Keys.key(key))
                .thenApply(page -> page.rows().stream().findFirst().map(Entry::new));
    }

    /**
     * All keys that begin with a prefix, in the order of their bytes in UTF-8. They are fetched page by page as the stream is read,
     * and each page has its own moment; {@link #watch} gives the image of one moment.
     *
     * @param prefix empty for all keys
     */
    public Stream<Entry> range(String prefix) {
        TableBodies.Page first = fetch(prefix, "", TableBodies.MAX_ROWS);
        return Stream.iterate(first, Objects::nonNull, page -> page.more() ? following(page, prefix) : null)
                .flatMap(page -> page.rows().stream())
                .map(Entry::new);
    }

    /**
     * One page of the keys that begin with a prefix.
     *
     * @param after {@link Page#next} of the page before; empty for the first page
     * @param limit the most keys; a page has at most 1,000, and about a MiB
     */
    public Page range(String prefix, String after, int limit) {
        TableBodies.Page page = fetch(prefix, after, Arguments.positive("the limit", limit));
        return new Page(
                page.rows().stream().map(Entry::new).toList(),
                page.revision(),
                page.more() ? Optional.of(page.lastKey()) : Optional.empty());
    }

    private TableBodies.Page following(TableBodies.Page before, String prefix) {
        TableBodies.Page page = fetch(prefix, before.lastKey(), TableBodies.MAX_ROWS);
        if (page.tableId() != before.tableId()) {
            throw new ClientException(
                    "table '" + name + "' was deleted and created again while it was read; read it again", null);
        }
        return page;
    }

    private TableBodies.Page fetch(String prefix, String after, int limit) {
        return Answers.await(
                calls.range(name, Keys.keyOrEmpty("prefix", prefix), Keys.keyOrEmpty("key", after), limit));
    }

    /** Gives a key a value, and returns its version. */
    public long put(String key, byte[] value) {
        return write(Write.put(key, value));
    }

    /** As {@link #put(String, byte[])}, for a text in UTF-8. */
    public long put(String key, String value) {
        return write(Write.put(key, value));
    }

    /** As {@link #put(String, byte[])} if the key is absent; else a {@link ConflictException}. */
    public long create(String key, byte[] value) {
        return update(key, value, 0);
    }

    /** As {@link #create(String, byte[])}, for a text in UTF-8. */
    public long create(String key, String value) {
        return update(key, value, 0);
    }

    /** As {@link #put(String, byte[])} if the key has this version; else a {@link ConflictException}. */
    public long update(String key, byte[] value, long version) {
        return write(Write.put(key, value).ifVersion(version));
    }

    /** As {@link #update(String, byte[], long)}, for a text in UTF-8. */
    public long update(String key, String value, long version) {
        return write(Write.put(key, value).ifVersion(version));
    }

    /** Deletes a key, also one that is absent, and returns the version of that change. */
    public long delete(String key) {
        return write(Write.delete(key));
    }

    /** As {@link #delete(String)} if the key has this version; else a {@link ConflictException}. */
    public long delete(String key, long version) {
        return write(Write.delete(key).ifVersion(version));
    }

    /** Makes any write, such as one with a time to live, and returns its version. */
    public long write(Write write) {
        return new Step(commits).write(this, write).commit().versions().get(0);
    }

    /**
     * As {@link #write}, without waiting. Writes that are under way together take effect in any order. The result is completed on an
     * I/O thread, which must not block.
     */
    public CompletableFuture<Long> writeAsync(Write write) {
        return new Step(commits)
                .write(this, write)
                .commitAsync()
                .thenApply(result -> result.versions().get(0));
    }

    /**
     * Watches the keys that begin with a prefix: first an image of them, then every change. The application polls.
     *
     * @param prefix empty for all keys
     */
    public Watch watch(String prefix) {
        return new Watch(calls, new WatchCursor(name, prefix, fetch(prefix, "", TableBodies.MAX_ROWS)));
    }

    /**
     * As {@link #watch(String)}, with a thread of its own that gives each event to a listener. The listener may block. If it throws,
     * or a broker refuses, the watch ends: see {@link Watch#ended}.
     */
    public Watch watch(String prefix, Consumer<WatchEvent> listener) {
        Objects.requireNonNull(listener, "the listener is null");
        Watch watch = watch(prefix);
        watch.listen(listener);
        return watch;
    }
}
