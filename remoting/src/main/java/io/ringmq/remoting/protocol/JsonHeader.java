package io.ringmq.remoting.protocol;

import io.netty.buffer.ByteBuf;
import io.ringmq.remoting.protocol.JsonCursor.SyntaxException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The JSON header: one object, such as
 * {@code {"code":105,"extFields":{"topic":"T"},"flag":0,"language":"JAVA","opaque":7,"remark":"text","version":479}}.
 *
 * <p>Only code is required. Values of extFields are strings; numbers and booleans, which some clients send bare, are
 * taken as their text. Unknown keys are ignored.
 */
final class JsonHeader {
    /** Of the answer to a send. */
    private static final int USUAL_CHARS = 384;

    private @Nullable Integer code;
    private @Nullable Integer opaque;
    private Language language = Language.OTHER;
    private int version;
    private int flags;
    private @Nullable String remark;
    private Map<String, String> fields = Map.of();

    private JsonHeader() {}

    static Command decode(ByteBuffer in, ByteBuffer body) {
        JsonHeader header = new JsonHeader();
        try {
            header.read(new JsonCursor(in));
            if (header.code == null) {
                throw new SyntaxException("no code");
            }
            return header.command(header.code, header.opaque == null ? 0 : header.opaque, body);
        } catch (SyntaxException e) {
            throw header.malformed(String.valueOf(e.getMessage()), e);
        }
    }

    private MalformedFrameException malformed(String reason, Exception cause) {
        Command request = code == null || opaque == null
                ? null
                : command(code, opaque, Command.EMPTY_BODY).withFields(Map.of());
        return new MalformedFrameException("JSON header: " + reason, request, cause);
    }

    private Command command(int knownCode, int knownOpaque, ByteBuffer body) {
        return new Command(knownCode, language, version, knownOpaque, flags, remark, fields, body, HeaderEncoding.JSON);
    }

    private void read(JsonCursor in) {
        in.expect('{');
        for (boolean first = true; in.nextMember(first); first = false) {
            switch (in.name()) {
                case "code" -> code = in.integer();
                case "opaque" -> opaque = in.integer();
                case "version" -> version = in.integer();
                case "flag" -> flags = in.integer();
                case "language" -> language = Language.ofName(in.scalar());
                case "remark" -> remark = in.takesNull() ? null : in.scalar();
                case "extFields" -> fields = readFields(in);
                default -> in.skip();
            }
        }
        in.expectEnd();
    }

    private static Map<String, String> readFields(JsonCursor in) {
        if (in.takesNull()) {
            return Map.of();
        }
        FieldMap fields = new FieldMap();
        in.expect('{');
        int count = 0;
        for (boolean first = true; in.nextMember(first); first = false) {
            if (++count > CommandCodec.MAX_FIELDS) {
                throw new SyntaxException("more than " + CommandCodec.MAX_FIELDS + " fields");
            }
            String name = in.name();
            if (!in.takesNull()) {
                fields.put(name, in.scalar());
            }
        }
        return fields;
    }

    /** Writes to the buffer once: each write checks its bounds and its count of references. */
    static void encode(Command command, ByteBuf out) {
        StringBuilder json = new StringBuilder(USUAL_CHARS);
        json.append("{\"code\":").append(command.code()).append(",\"extFields\":{");
        int firstField = json.length();
        command.fields().forEach((name, value) -> {
            appendQuoted(name, json.length() == firstField ? json : json.append(','));
            appendQuoted(value, json.append(':'));
        });
        json.append("},\"flag\":")
                .append(command.flags())
                .append(",\"language\":\"")
                .append(command.language());
        json.append("\",\"opaque\":").append(command.opaque());
        String remark = command.remark();
        if (remark != null) {
            appendQuoted(remark, json.append(",\"remark\":"));
        }
        json.append(",\"serializeTypeCurrentRPC\":\"JSON\",\"version\":")
                .append(command.version())
                .append('}');
        out.writeBytes(json.toString().getBytes(StandardCharsets.UTF_8));
    }

    private static void appendQuoted(String text, StringBuilder json) {
        json.append('"');
        int plainStart = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < ' ' || c == '"' || c == '\\') {
                json.append(text, plainStart, i).append(escaped(c));
                plainStart = i + 1;
            }
        }
        json.append(text.substring(plainStart)).append('"');
    }

    private static String escaped(char c) {
        if (c == '"' || c == '\\') {
            return "\\" + c;
        }
        return c < 0x10 ? "\\u000" + Integer.toHexString(c) : "\\u00" + Integer.toHexString(c);
    }
}
