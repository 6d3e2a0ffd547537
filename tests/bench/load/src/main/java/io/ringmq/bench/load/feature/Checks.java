package io.ringmq.bench.load.feature;

import java.util.function.Supplier;

/** Ends a load that has got a wrong result. */
final class Checks {
    private Checks() {}

    static void require(boolean isRight, Supplier<String> what) {
        if (!isRight) {
            throw new IllegalStateException("wrong result: " + what.get());
        }
    }
}
