package io.ringmq.console.inspect;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonView;
import io.ringmq.console.inspect.Json.Int64;
import io.ringmq.remoting.message.MessageIds;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.message.SysFlags;
import io.ringmq.remoting.message.WireMessage;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A message as the HTTP API shows it. */
public record Message(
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
        @Nullable Boolean handled) {
    /** What lists show of a body. */
    public static final int PREVIEW_BYTES = 256;

    /** A stored message with up to {@code bodyBytes} of its body. */
    public static Message of(String ring, WireMessage stored, int bodyBytes) {
        Map<String, String> properties = new TreeMap<>(MessageProperties.parse(stored.properties()));
        List<String> keys = Stream.of(
                        properties.getOrDefault(PropertyNames.KEYS, "").split(" "))
                .filter(key -> !key.isEmpty())
                .toList();
        return new Message(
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
                null);
    }

    /** This dead letter, with whether it was resent or dismissed. */
    public Message marked(boolean isHandled) {
        return new Message(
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
                isHandled);
    }

    /**
     * The beginning of a body.
     *
     * @param bytes of the whole body as it is stored
     * @param compressed whether it is still compressed, because it could not be decompressed
     */
    public record Body(int bytes, boolean truncated, boolean compressed, String base64) {
        /** Up to {@code maxBytes} of a stored body. */
        public static Body of(int sysFlag, ByteBuffer stored, int maxBytes) {
            boolean compressed = (sysFlag & SysFlags.COMPRESSED) != 0;
            byte[] inflated = compressed ? CompressedBodies.beginning(sysFlag, stored, maxBytes + 1) : null;
            ByteBuffer content = inflated == null ? stored.duplicate() : ByteBuffer.wrap(inflated);
            byte[] shown = new byte[Math.min(maxBytes, content.remaining())];
            content.get(shown);
            return new Body(
                    stored.remaining(),
                    content.hasRemaining(),
                    compressed && inflated == null,
                    Base64.getEncoder().encodeToString(shown));
        }

        /** Null if it is not UTF-8. A character that the cut has split is left out. */
        @JsonProperty(access = JsonProperty.Access.READ_ONLY)
        @JsonView(Json.Derived.class)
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
