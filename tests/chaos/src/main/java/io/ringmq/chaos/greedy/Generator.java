package io.ringmq.chaos.greedy;

import java.util.List;
import java.util.stream.Stream;

/** One way in which requests can be expensive and still legal, in either protocol. */
sealed interface Generator permits Greed, GrpcGreed {
    /** For reports, and to select it. */
    String name();

    Greed.Stage stage();

    /** The manners that even a sample does not leave out. */
    List<Manner> notorious();

    static List<Generator> all() {
        return Stream.<Generator>concat(Greed.all().stream(), GrpcGreed.all().stream())
                .toList();
    }
}
