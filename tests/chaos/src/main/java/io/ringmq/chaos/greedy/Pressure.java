package io.ringmq.chaos.greedy;

import java.util.Map;
import java.util.Optional;

/** The requests of one generator, repeated in one manner by one kind of caller until it is closed. For one thread. */
interface Pressure extends AutoCloseable {
    /** Opens the connections of a manner that asks once and then holds on. */
    void begin();

    /** Goes on for a moment. */
    void turn();

    /** Whether even the smallest requests have found no room for a while. */
    boolean hasFilled();

    /** An answer that tells of an exception in the server. */
    Optional<String> failure();

    /** How many answers of each code were read. */
    Map<?, Integer> answers();

    @Override
    void close();
}
