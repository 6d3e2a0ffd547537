package io.ringmq.broker.filter;

import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Iterator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * An immutable set of tag hashes in a sorted array. Similar tags have consecutive hashes, with which {@code Set.copyOf}
 * can take quadratic time to build and linear time to search.
 */
public final class TagHashes extends AbstractSet<Integer> {
    private final int[] sorted;

    public TagHashes(IntStream hashes) {
        int[] all = hashes.sorted().toArray();
        sorted = IntStream.range(0, all.length)
                .filter(i -> i == 0 || all[i] != all[i - 1])
                .map(i -> all[i])
                .toArray();
    }

    @Override
    public boolean contains(@Nullable Object hash) {
        return hash instanceof Integer number && Arrays.binarySearch(sorted, number) >= 0;
    }

    @Override
    public Iterator<Integer> iterator() {
        return Arrays.stream(sorted).iterator();
    }

    @Override
    public int size() {
        return sorted.length;
    }
}
