package io.ringmq.broker.state;

import io.ringmq.broker.state.ApplyResult.AppendedMessage;
import io.ringmq.remoting.message.RowProperties;
import io.ringmq.store.state.StateBatch;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Keeps the last message of each key of the compacted topics. Every message that enters such a topic passes here. */
@FunctionalInterface
public interface Compaction {
    /**
     * A message has got its place in a queue. Called on the applying thread.
     *
     * @param message its key has no {@linkplain #faultOfKey fault}
     * @param payload the message in the wire layout; not changed, and not used after the call
     */
    void appended(StateBatch batch, Topic topic, MessageFields message, ByteBuffer payload, AppendedMessage place);

    /** Why a text cannot be a key, with the remedy; null if it can. This is a rule of {@code apply}. */
    static @Nullable String faultOfKey(String key) {
        if (key.isEmpty()) {
            return "a message needs a key; set its keys (the property KEYS)";
        }
        int bytes = StateKeys.name(key).length;
        return bytes <= RowProperties.MAX_KEY_BYTES
                ? null
                : "the key has " + bytes + " bytes, the maximum is " + RowProperties.MAX_KEY_BYTES
                        + "; use a shorter one";
    }
}
