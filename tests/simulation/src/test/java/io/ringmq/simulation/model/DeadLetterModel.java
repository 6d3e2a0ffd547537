package io.ringmq.simulation.model;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A message becomes a dead letter only after its group's last retry, or at a consumer's request. */
public final class DeadLetterModel implements Model {
    /** The retries of a group that its consumers have created. */
    public static final int DEFAULT_RETRIES = 16;

    private final int maxRetries;
    private final Set<String> allowed = new HashSet<>();
    private final List<String> violations = new ArrayList<>();

    public DeadLetterModel(int maxRetries) {
        this.maxRetries = maxRetries;
    }

    /** Records a delivery. The first attempt has the number 1. */
    public void delivered(String text, int attempt) {
        if (attempt > maxRetries) {
            allowed.add(text);
        }
    }

    /** Records that a consumer asks for a dead letter, or has failed in the last of the attempts that it chose. */
    public void requested(String text) {
        allowed.add(text);
    }

    /**
     * Records a dead letter.
     *
     * @param attempts the deliveries according to the dead letter, which include those in lost responses
     */
    public void read(String text, int attempts) {
        if (attempts <= maxRetries && !allowed.contains(text)) {
            violations.add(text + " became a dead letter before the last of " + maxRetries + " retries");
        }
    }

    @Override
    public Optional<String> violation() {
        return violations.stream().findFirst();
    }

    @Override
    public Optional<String> pending() {
        return Optional.empty();
    }
}
