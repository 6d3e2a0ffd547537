package io.ringmq.namesrv.route;

import io.ringmq.server.registration.RegistrationFields.Taken;
import io.ringmq.server.registration.RegistrationFields.TopicPart;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The topics of one broker group as its leader published them. Immutable.
 *
 * @param byName queues by topic
 * @param version version they were published under; null before the first publication
 * @param publisher address of the leader that published them
 * @param serial of the last part that was taken; 0 if no part can build on these topics
 * @param leftOut whether topics have found no room since the last first page
 * @param writeWiped true while an operator has taken the permission to write away
 */
record PublishedTopics(
        TopicTree byName,
        @Nullable TopicVersion version,
        String publisher,
        long serial,
        boolean leftOut,
        boolean writeWiped) {
    static final PublishedTopics NONE = new PublishedTopics(TopicTree.EMPTY, null, "", 0, false, false);

    /**
     * Topics after a leader's registration. The same version from the same leader of a ring changes nothing, so that a topic
     * deleted here stays deleted until the broker's topics change.
     *
     * <p>A ring sends all its topics, a page of them or changes, and they replace the ones here. Foreign brokers send portions,
     * several under one version, which are merged.
     *
     * @param maxBytes new topics are left out that would take the group beyond it; known ones are still changed and removed
     */
    PublishedTopics publish(Registration registration, long maxBytes) {
        TopicVersion published = registration.version();
        TopicPart part = registration.part();
        boolean same = !registration.isForeign()
                && published.equals(version)
                && registration.address().equals(publisher);
        if ((same && part.serial() == 0 && !leftOut) || (part.follows() != 0 && !isBaseOf(registration))) {
            return this;
        }
        TopicTree next = byName;
        for (String name : gone(registration)) {
            next = next.without(name);
        }
        boolean lacks = leftOut && part.follows() != 0;
        for (Map.Entry<String, TopicQueues> topic : registration.topics().entrySet()) {
            TopicTree grown = next.with(topic.getKey(), topic.getValue());
            if (grown.bytes() <= Math.max(maxBytes, next.bytes())) {
                next = grown;
            } else {
                lacks = true;
            }
        }
        return new PublishedTopics(next, published, registration.address(), part.serial(), lacks, writeWiped);
    }

    private boolean isBaseOf(Registration registration) {
        return isFrom(registration) && serial == registration.part().follows();
    }

    private boolean isFrom(Registration registration) {
        return version != null
                && version.term() == registration.version().term()
                && publisher.equals(registration.address());
    }

    private List<String> gone(Registration registration) {
        TopicPart part = registration.part();
        if (part.removed() != null) {
            return part.removed();
        }
        List<String> gone = new ArrayList<>();
        if (registration.term() != 0) {
            byName.forEach(part.after(), part.upTo(), (name, queues) -> {
                if (!registration.topics().containsKey(name)) {
                    gone.add(name);
                }
            });
        }
        return gone;
    }

    /** What became of the topics of the leader's registration that has led to these. */
    Taken taken(Registration registration) {
        if (!isFrom(registration) || serial != registration.part().serial()) {
            return Taken.NONE;
        }
        return leftOut ? Taken.SOME : Taken.ALL;
    }

    /** A leader that sends changes would not know of this one, so it has to begin anew. */
    PublishedTopics without(String topic) {
        return new PublishedTopics(byName.without(topic), version, publisher, 0, leftOut, writeWiped);
    }

    PublishedTopics with(String topic, TopicQueues queues) {
        return new PublishedTopics(byName.with(topic, queues), version, publisher, serial, leftOut, writeWiped);
    }

    PublishedTopics withWriteWiped(boolean wiped) {
        return new PublishedTopics(byName, version, publisher, serial, leftOut, wiped);
    }

    /** Queues of a topic with the permissions that hold now; null if the group does not have the topic. */
    @Nullable
    TopicQueues queues(String topic) {
        TopicQueues queues = byName.get(topic);
        return queues != null && writeWiped ? queues.withoutWrite() : queues;
    }
}
