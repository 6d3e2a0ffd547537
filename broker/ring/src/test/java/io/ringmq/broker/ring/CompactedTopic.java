package io.ringmq.broker.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ringmq.remoting.header.TopicHeaders.CreateTopicHeader;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.time.Duration;
import java.util.List;

/** The compacted topic t of a ring, with one queue. */
public record CompactedTopic(TestRing ring) {
    public static CompactedTopic createIn(TestRing ring) {
        ring.handle(
                        RequestCode.UPDATE_AND_CREATE_TOPIC,
                        new CreateTopicHeader(
                                "t", "TBW102", 1, 1, 6, "SINGLE_TAG", 0, false, "+cleanup.policy=COMPACTION"))
                .response(ResponseCode.SUCCESS);
        ring.createTopic("filler", 1);
        return new CompactedTopic(ring);
    }

    /** Sends changes a second apart: "a=1" sets a key, "a=" deletes it. The value is also the tag and the property v. */
    public void write(String... changes) {
        for (String change : changes) {
            ring.timer.advance(1_000);
            int split = change.indexOf('=');
            put(change.substring(0, split), change.substring(split + 1));
        }
    }

    public void put(String key, String value) {
        String properties = MessageProperties.with("", PropertyNames.KEYS, key);
        if (!value.isEmpty() && value.length() < 16) {
            properties =
                    MessageProperties.with(MessageProperties.with(properties, PropertyNames.TAGS, value), "v", value);
        }
        ring.send("t", value, properties).response(ResponseCode.SUCCESS);
    }

    /** Makes retention delete everything that was written to the topic. */
    public void loseLog() {
        String filler = "x".repeat(TestRing.MAX_BODY_BYTES);
        for (long bytes = 0; bytes <= TestRing.SEGMENT_BYTES; bytes += filler.length()) {
            ring.send("filler", filler, "").response(ResponseCode.SUCCESS);
        }
        ring.deleteSegments();
        ring.parts().shared().trimIndex();
        assertEquals(ring.view().maxOffset("t", 0), ring.view().firstInLog("t", 0));
    }

    /** Advances time until the tombstones that are no longer in the log are removed. */
    public void dropTombstones() {
        ring.timer.fastForward(Duration.ofHours(50).toMillis());
    }

    /** Formats messages as offset, key and value, such as "3:a=1". */
    public static List<String> changes(List<WireMessage> messages) {
        return messages.stream()
                .map(message -> message.queueOffset() + ":" + key(message) + "=" + TestRing.text(message))
                .toList();
    }

    public static String key(WireMessage message) {
        return String.valueOf(MessageProperties.find(message.properties(), PropertyNames.KEYS));
    }
}
