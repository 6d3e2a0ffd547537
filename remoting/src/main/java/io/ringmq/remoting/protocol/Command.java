package io.ringmq.remoting.protocol;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One request or response. Immutable; the {@code with} methods return a changed copy that shares fields and body.
 *
 * @param code a {@link RequestCode}, or a {@link ResponseCode} in a response
 * @param version the sender's release, as its ordinal in the protocol's list of versions
 * @param opaque the id that correlates a response with its request within one connection; the transport assigns it
 * @param flags bit 0: response; bit 1: oneway, no response expected; bit 24: the body is compressed, between RingMQ's
 *     peers only; bit 25: the body may be compressed, which is never sent
 * @param remark a human-readable text, in responses
 * @param fields the header fields; read-only by convention
 * @param body the bytes between position and limit; read-only by convention, and empty if there is no body. Code that
 *     moves the position must use a {@link ByteBuffer#duplicate()}
 * @param encoding the header encoding in which the command was received or will be sent
 */
public record Command(
        int code,
        Language language,
        int version,
        int opaque,
        int flags,
        @Nullable String remark,
        Map<String, String> fields,
        ByteBuffer body,
        HeaderEncoding encoding) {

    /**
     * The RocketMQ version that RingMQ reports, V5_5_1. Clients enable SQL92 filters and newer admin calls based on it.
     */
    public static final int VERSION = 515;

    /** The empty body. */
    public static final ByteBuffer EMPTY_BODY = ByteBuffer.allocate(0).asReadOnlyBuffer();

    private static final int FLAG_RESPONSE = 1;
    private static final int FLAG_ONEWAY = 2;
    private static final int FLAG_COMPRESSED = 1 << 24;
    private static final int FLAG_COMPRESSIBLE = 1 << 25;

    public Command {
        Objects.requireNonNull(language, "language");
        Objects.requireNonNull(fields, "fields");
        Objects.requireNonNull(body, "body");
        Objects.requireNonNull(encoding, "encoding");
    }

    /** Returns a request with a JSON header and no body. */
    public static Command request(int code, Map<String, String> fields) {
        return new Command(code, Language.JAVA, VERSION, 0, 0, null, fields, EMPTY_BODY, HeaderEncoding.JSON);
    }

    /** Returns a request with a JSON header and no body. */
    public static Command request(int code, Header header) {
        return request(code, header.toFields());
    }

    public boolean isResponse() {
        return (flags & FLAG_RESPONSE) != 0;
    }

    public boolean isOneway() {
        return (flags & FLAG_ONEWAY) != 0;
    }

    /**
     * Returns a response to this request with the same opaque and encoding, an empty field map (stock clients fail on
     * null), and no body.
     */
    public Command reply(int responseCode, @Nullable String remark) {
        return new Command(
                responseCode,
                Language.JAVA,
                VERSION,
                opaque,
                flags | FLAG_RESPONSE,
                remark,
                Map.of(),
                EMPTY_BODY,
                encoding);
    }

    /** Returns a copy of this request that expects no response. */
    public Command oneway() {
        return withFlags(flags | FLAG_ONEWAY);
    }

    /** Returns a copy of this request that expects a response. */
    public Command answered() {
        return withFlags(flags & ~FLAG_ONEWAY);
    }

    /** Returns a copy of this request whose body the transport compresses, if the server accepts that. */
    public Command compressible() {
        return withFlags(flags | FLAG_COMPRESSIBLE);
    }

    public boolean isCompressible() {
        return (flags & FLAG_COMPRESSIBLE) != 0;
    }

    public boolean isCompressed() {
        return (flags & FLAG_COMPRESSED) != 0;
    }

    public Command withCompressedBody(ByteBuffer compressed) {
        return withBody(compressed).withFlags((flags & ~FLAG_COMPRESSIBLE) | FLAG_COMPRESSED);
    }

    /** Returns a copy with a body that is not compressed, and that the transport leaves as it is. */
    public Command withPlainBody(ByteBuffer plain) {
        return withBody(plain).withFlags(flags & ~(FLAG_COMPRESSED | FLAG_COMPRESSIBLE));
    }

    public Command withOpaque(int newOpaque) {
        return new Command(code, language, version, newOpaque, flags, remark, fields, body, encoding);
    }

    public Command withFields(Map<String, String> newFields) {
        return new Command(code, language, version, opaque, flags, remark, newFields, body, encoding);
    }

    public Command withRemark(@Nullable String newRemark) {
        return new Command(code, language, version, opaque, flags, newRemark, fields, body, encoding);
    }

    public Command withHeader(Header header) {
        return withFields(header.toFields());
    }

    /** Returns a copy with one field added or changed. */
    public Command withField(String name, String value) {
        Map<String, String> changed = new FieldMap(fields);
        changed.put(name, value);
        return withFields(changed);
    }

    /** Returns a copy with some fields removed and others added or changed. */
    public Command replacingFields(Predicate<String> removed, Map<String, String> added) {
        Map<String, String> changed = new FieldMap(fields, removed);
        added.forEach(changed::put);
        return withFields(changed);
    }

    public Command withBody(ByteBuffer newBody) {
        return new Command(code, language, version, opaque, flags, remark, fields, newBody, encoding);
    }

    public Command withBody(byte[] newBody) {
        return withBody(ByteBuffer.wrap(newBody));
    }

    public Command withEncoding(HeaderEncoding newEncoding) {
        return new Command(code, language, version, opaque, flags, remark, fields, body, newEncoding);
    }

    Command withCode(int newCode) {
        return new Command(newCode, language, version, opaque, flags, remark, fields, body, encoding);
    }

    private Command withFlags(int newFlags) {
        return new Command(code, language, version, opaque, newFlags, remark, fields, body, encoding);
    }
}
