package io.ringmq.broker.grpc;

import apache.rocketmq.v2.Code;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.IntPredicate;

/** What parsing would make of a request, measured without making it: two bytes on the wire can be an object of fifty. */
final class RequestShape {
    /** About the memory of a string, a small message or an entry of a map. */
    static final int FIELD_BYTES = 64;

    /** The objects of a usual request are part of what each call is counted for. */
    private static final int FREE_BYTES = 4 << 10;

    private int fields;
    private int entries;
    private int textBytes;
    private int bodyBytes;

    private RequestShape() {}

    /** @throws CodedException BAD_REQUEST if the bytes are no message of this type */
    static RequestShape of(Descriptor type, ByteBuffer bytes) {
        RequestShape shape = new RequestShape();
        try {
            shape.entries =
                    shape.measure(type, UnsafeByteOperations.unsafeWrap(bytes).newCodedInput());
        } catch (IOException e) {
            throw Rpcs.malformed(e);
        }
        return shape;
    }

    /** Returns the number of entries in the message's own lists. No type of the protocol contains itself. */
    private int measure(Descriptor type, CodedInputStream in) throws IOException {
        int listed = 0;
        long seen = 0;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (field == null || WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                fields += field != null && field.isRepeated() ? 1 : 0;
                in.skipField(tag);
                continue;
            }
            if (field.isRepeated()) {
                listed++;
            } else if ((seen & 1L << field.getIndex()) != 0) {
                // A parser merges them, and copies all that it has so far for each.
                throw new CodedException(Code.BAD_REQUEST, "the request repeats the field " + field.getFullName());
            }
            seen |= 1L << field.getIndex();
            measure(field, in.readRawVarint32(), in);
        }
        return listed;
    }

    private void measure(FieldDescriptor field, int length, CodedInputStream in) throws IOException {
        fields++;
        if (field.getType() == FieldDescriptor.Type.MESSAGE) {
            int outer = in.pushLimit(length);
            int unused = measure(field.getMessageType(), in);
            in.popLimit(outer);
            return;
        }
        in.skipRawBytes(length);
        switch (field.getType()) {
            case BYTES -> bodyBytes += length;
            case STRING -> textBytes += length;
            default -> fields += length; // a packed list, with at most a number a byte
        }
    }

    /** Of the lists of the request itself, such as its messages. */
    int entries() {
        return entries;
    }

    /** These are not copied. */
    int bodyBytes() {
        return bodyBytes;
    }

    /**
     * Takes room for the objects.
     *
     * @throws CodedException if there are too many, or there is none
     */
    void require(int maxFields, IntPredicate room) {
        if (fields > maxFields) {
            throw new CodedException(
                    Code.PAYLOAD_TOO_LARGE,
                    "the request has " + fields + " fields and entries of lists, the maximum is " + maxFields
                            + ": send less at once");
        }
        int bytes = fields * FIELD_BYTES + textBytes;
        if (bytes > FREE_BYTES && !room.test(bytes)) {
            throw new CodedException(Code.TOO_MANY_REQUESTS, "too many requests wait for their answers; ask again");
        }
    }
}
