package io.ringmq.server.inspect;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonView;
import io.ringmq.remoting.message.MessageIds;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.message.SysFlags;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.server.inspect.RecordJson.Int64;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A message as the HTTP API shows it.
 *
 * @param handled whether a dead letter has been resent or dismissed; null for any other message
 * @param resent whether a handled dead letter was resent rather than dismissed; null if its ring does not remember
 */
public record MessageView(
        String ring,
        @Int64 long position,
        @Nullable String id,
        String offsetId,
        String topic,
        int queue,
        @Int64 long offset,
        @Nullable String tag,
        List<String> keys,
        long bornAt,
        String bornHost,
        long storedAt,
        int retries,
        Map<String, String> properties,
        Body body,
        @Nullable Boolean handled,
        @Nullable Boolean resent) {
    /** The number of body bytes that lists show. */
    public static final int PREVIEW_BYTES = 256;

    /** Returns the view of a stored message, with up to {@code bodyBytes} of its body. */
    public static MessageView of(String ring, WireMessage stored, int bodyBytes) {
        Map<String, String> properties = new TreeMap<>(MessageProperties.parse(stored.properties()));
        List<String> keys = Stream.of(
                        properties.getOrDefault(PropertyNames.KEYS, "").split(" "))
                .filter(key -> !key.isEmpty())
                .toList();
        return new MessageView(
                ring,
                stored.physicalOffset(),
                properties.get(PropertyNames.UNIQ_KEY),
                MessageIds.encode(stored.storeHost(), stored.physicalOffset()),
                stored.topic(),
                stored.queueId(),
                stored.queueOffset(),
                properties.get(PropertyNames.TAGS),
                keys,
                stored.bornTimestampMs(),
                stored.bornHost().getHostString() + ":" + stored.bornHost().getPort(),
                stored.storeTimestampMs(),
                stored.reconsumeTimes(),
                properties,
                Body.of(stored.sysFlag(), stored.body(), bodyBytes),
                null,
                null);
    }

    /** Returns a copy of this dead letter that records whether it has been resent or dismissed. */
    public MessageView withHandled(boolean isHandled, @Nullable Boolean wasResent) {
        return new MessageView(
                ring,
                position,
                id,
                offsetId,
                topic,
                queue,
                offset,
                tag,
                keys,
                bornAt,
                bornHost,
                storedAt,
                retries,
                properties,
                body,
                isHandled,
                wasResent);
    }

    /**
     * The first bytes of a message body.
     *
     * @param bytes the stored size of the complete body
     * @param compressed whether the body is still compressed because decompression failed
     */
    public record Body(int bytes, boolean truncated, boolean compressed, String base64) {
        /** Returns up to {@code maxBytes} of a stored body. */
        public static Body of(int sysFlag, ByteBuffer stored, int maxBytes) {
            boolean compressed = (sysFlag & SysFlags.COMPRESSED) != 0;
            byte[] inflated = compressed ? CompressedBodies.decompressPrefix(sysFlag, stored, maxBytes + 1) : null;
            ByteBuffer content = inflated == null ? stored.duplicate() : ByteBuffer.wrap(inflated);
            byte[] shown = new byte[Math.min(maxBytes, content.remaining())];
            content.get(shown);
            return new Body(
                    stored.remaining(),
                    content.hasRemaining(),
                    compressed && inflated == null,
                    Base64.getEncoder().encodeToString(shown));
        }

        /**
         * Returns the body as text, or null if it is not UTF-8. A character that the truncation has split is dropped.
         */
        @JsonProperty(access = JsonProperty.Access.READ_ONLY)
        @JsonView(RecordJson.Derived.class)
        public @Nullable String text() {
            ByteBuffer content = ByteBuffer.wrap(Base64.getDecoder().decode(base64));
            CharBuffer text = CharBuffer.allocate(content.remaining());
            boolean binary = compressed
                    || StandardCharsets.UTF_8
                            .newDecoder()
                            .decode(content, text, !truncated)
                            .isError();
            return binary ? null : text.flip().toString();
        }
    }
}
