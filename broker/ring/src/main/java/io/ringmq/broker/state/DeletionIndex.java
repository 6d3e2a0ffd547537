package io.ringmq.broker.state;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the keys that belong to a topic or group, so that a thousand deletions share one scan of the state. The first lookup of
 * a run builds the index, and its owner clears it after the run. Only the apply thread may use this class.
 */
public final class DeletionIndex<K> {
    private final Consumer<DeletionIndex<K>> scan;
    private @Nullable Map<String, List<K>> byName;

    /** Creates an index. The scan must {@link #add} all current keys to its argument. */
    public DeletionIndex(Consumer<DeletionIndex<K>> scan) {
        this.scan = scan;
    }

    /** Must be called for each new key. */
    public void add(String name, K key) {
        if (byName != null) {
            byName.computeIfAbsent(name, any -> new ArrayList<>(1)).add(key);
        }
    }

    /** Removes and returns the keys of a name. They may repeat, and include keys that the run has deleted. */
    public List<K> remove(String name) {
        if (byName == null) {
            byName = new HashMap<>();
            scan.accept(this);
        }
        return Objects.requireNonNullElse(byName.remove(name), List.of());
    }

    public void clear() {
        byName = null;
    }
}
