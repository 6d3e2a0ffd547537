package io.ringmq.store;

/** The size of the small caches that each ring has for its indexes and packs. They come out of the heap that no budget may use. */
public final class CacheSize {

    /** A 512th of the heap, and at most 2 MiB. */
    public static final int BYTES = Math.clamp(Runtime.getRuntime().maxMemory() / 512, 256 << 10, 2 << 20);

    private CacheSize() {}
}
