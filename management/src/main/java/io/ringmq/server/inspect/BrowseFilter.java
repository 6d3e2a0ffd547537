package io.ringmq.server.inspect;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.message.SysFlags;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.HeaderReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The optional header fields that narrow a {@link Queries.BrowseQuery}.
 *
 * @param before only messages before this log position are returned
 * @param tag the tag of the messages; empty for any
 * @param text a text that their bodies contain in UTF-8; empty for any
 * @param liteTopic their lite topic; empty for any
 */
public record BrowseFilter(long before, String tag, String text, String liteTopic) {
    public static final BrowseFilter ALL = new BrowseFilter(Long.MAX_VALUE, "", "");

    public BrowseFilter(long before, String tag, String text) {
        this(before, tag, text, "");
    }

    public static BrowseFilter of(Command request) {
        Long before = new HeaderReader(request).optionalNumber("before");
        return new BrowseFilter(
                before == null ? Long.MAX_VALUE : Math.max(0, before),
                request.fields().getOrDefault("tag", ""),
                request.fields().getOrDefault("text", ""),
                request.fields().getOrDefault("liteTopic", ""));
    }

    /** Returns the request with these fields. */
    public Command addTo(Command request) {
        return request.withField("before", Long.toString(before))
                .withField("tag", tag)
                .withField("text", text)
                .withField("liteTopic", liteTopic);
    }

    public boolean matchesProperties(WireMessage message) {
        return matches(tag, message, PropertyNames.TAGS) && matches(liteTopic, message, PropertyNames.LITE_TOPIC);
    }

    private static boolean matches(String wanted, WireMessage message, String property) {
        return wanted.isEmpty() || wanted.equals(MessageProperties.find(message.properties(), property));
    }

    /** Returns the bytes to search for the text. Only the start of a compressed body is decompressed. */
    public static ByteBuffer searchedBody(WireMessage message) {
        byte[] plain = (message.sysFlag() & SysFlags.COMPRESSED) == 0
                ? null
                : CompressedBodies.decompressPrefix(message.sysFlag(), message.body(), Queries.MAX_BODY_BYTES);
        return plain == null ? message.body() : ByteBuffer.wrap(plain);
    }

    /** Returns whether a body contains the text. This takes linear time for any text. */
    public boolean matchesText(ByteBuffer body) {
        return ByteBufUtil.indexOf(
                        Unpooled.wrappedBuffer(text.getBytes(StandardCharsets.UTF_8)), Unpooled.wrappedBuffer(body))
                >= 0;
    }
}
