package io.ringmq.chaos.greedy;

import java.util.List;
import java.util.Random;
import java.util.Set;

/** How much the greedy client does. Every generator is asked once in any case. */
public enum Appetite {
    /** Repeats the requests that are notorious, and a few others drawn by lot, which have an eighth of their size. */
    SAMPLE(500, 700),
    /** Repeats the requests of every generator with rights, and in manners drawn by lot with and without. */
    WHOLE(400, 6_000);

    /** Of a hundred generators, in a sample. */
    private static final int DRAWN_PERCENT = 2;

    private final long boutMs;
    private final long fillingMs;

    /** A bout to come. */
    record Course(Manner manner, Callers.Standing standing) {}

    Appetite(long boutMs, long fillingMs) {
        this.boutMs = boutMs;
        this.fillingMs = fillingMs;
    }

    /** How often the sizes of a generator have shrunk before its first request. */
    int firstStep(Generator greed) {
        return this == SAMPLE && greed.notorious().isEmpty() ? Draw.EIGHTH : 0;
    }

    /** How long a bout lasts before the bystander is asked, unless a table is full earlier. */
    long lastingMs(Generator greed, Course course) {
        boolean fills =
                greed.stage() == Greed.Stage.FILL && course.equals(new Course(Manner.FLOOD, Callers.Standing.MIGHTY));
        return fills ? fillingMs : boutMs;
    }

    /** @param checked whether the cluster tells users apart */
    List<Course> courses(Generator greed, boolean checked, Random random) {
        Set<Course> courses = new java.util.LinkedHashSet<>();
        if (this == WHOLE) {
            courses.add(new Course(Manner.FLOOD, Callers.Standing.MIGHTY));
        }
        greed.notorious().forEach(manner -> courses.add(new Course(manner, Callers.Standing.MIGHTY)));
        // A sample shares its processors, so what it draws takes memory.
        Manner[] slow = {Manner.SLOW_READING, Manner.SLOW_WRITING};
        if (this == WHOLE || random.nextInt(100) < DRAWN_PERCENT) {
            courses.add(new Course(any(this == WHOLE ? Manner.values() : slow, random), Callers.Standing.MIGHTY));
        }
        if (checked && (this == WHOLE || random.nextInt(100) < DRAWN_PERCENT)) {
            Callers.Standing without = random.nextInt(3) == 0 ? Callers.Standing.STRANGER : Callers.Standing.POWERLESS;
            courses.add(new Course(any(this == WHOLE ? Manner.values() : slow, random), without));
        }
        return List.copyOf(courses);
    }

    private static <T> T any(T[] choices, Random random) {
        return choices[random.nextInt(choices.length)];
    }
}
