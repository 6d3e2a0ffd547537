package io.ringmq.chaos.workload;

import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.message.WireMessage;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32;

/**
 * A message that can be told from every other: its body is the id, a line feed, and random bytes, mostly digits, which compress. Its key is the id; its tag
 * and its amount, drawn by lot, decide which consumers want it.
 *
 * @param body bytes between position and limit; its position does not move
 * @param crc of body and properties
 */
record Payload(String id, ByteBuffer body, Map<String, String> properties, long crc) {
    static final String AMOUNT = "amount";
    /** Of the amounts from 0 to 999, the filter wants those below this. */
    static final int FILTERED_BELOW = 60;

    private static final int AMOUNTS = 1_000;
    /** One message in so many is for each of the consumers that pop. */
    private static final int POPPED_EVERY = 16;

    private static final int INCOMPRESSIBLE_EVERY = 16;
    private static final int MIN_FILLING_BYTES = 16;
    private static final int MAX_FILLING_BYTES = 1024;
    private static final int MAX_ID_BYTES = 64;

    static Payload of(String id, RandomGenerator random) {
        byte[] name = (id + "\n").getBytes(StandardCharsets.US_ASCII);
        byte[] filling = new byte[random.nextInt(MIN_FILLING_BYTES, MAX_FILLING_BYTES)];
        random.nextBytes(filling);
        if (random.nextInt(INCOMPRESSIBLE_EVERY) > 0) {
            for (int i = 0; i < filling.length; i++) {
                filling[i] = (byte) ('0' + Math.floorMod(filling[i], 10));
            }
        }
        ByteBuffer body = ByteBuffer.allocate(name.length + filling.length);
        body.put(name).put(filling).flip();
        String tag = switch (random.nextInt(POPPED_EVERY)) {
            case 0 -> Way.POP.label();
            case 1 -> Way.ORDERED_POP.label();
            default -> "plain";
        };
        Map<String, String> properties = Map.of(
                PropertyNames.KEYS,
                id,
                PropertyNames.TAGS,
                tag,
                AMOUNT,
                Integer.toString(random.nextInt(AMOUNTS)),
                "account",
                Long.toHexString(random.nextLong()));
        return new Payload(id, body.asReadOnlyBuffer(), properties, crc(body, properties));
    }

    /** The properties, and one that tells the ring what to do with the message. */
    Map<String, String> propertiesWith(String name, String value) {
        Map<String, String> all = new HashMap<>(properties);
        all.put(name, value);
        return all;
    }

    /** Whether a consumer that selects messages wants this one. */
    boolean isFor(Way way) {
        return way == Way.FILTER
                ? Integer.parseInt(properties.getOrDefault(AMOUNT, "")) < FILTERED_BELOW
                : way.label().equals(properties.get(PropertyNames.TAGS));
    }

    static long crc(WireMessage message) {
        return crc(message.body(), MessageProperties.parse(message.properties()));
    }

    /** CRC-32 of the body, of tag and keys, and of every property whose name is not one that clients and brokers set. */
    static long crc(ByteBuffer body, Map<String, String> properties) {
        CRC32 crc = new CRC32();
        crc.update(body.duplicate());
        new TreeMap<>(properties).forEach((name, value) -> {
            if (name.equals(PropertyNames.TAGS) || name.equals(PropertyNames.KEYS) || !PropertyNames.isReserved(name)) {
                crc.update((name + "=" + value + "\n").getBytes(StandardCharsets.UTF_8));
            }
        });
        return crc.getValue();
    }

    /** The id in a body; a name for what it is if the body has none. The position of the body stays. */
    static String id(ByteBuffer body) {
        StringBuilder id = new StringBuilder();
        for (int at = body.position(); at < body.limit() && id.length() < MAX_ID_BYTES; at++) {
            if (body.get(at) == '\n') {
                return id.toString();
            }
            byte letter = body.get(at);
            // A damaged id must stay one word in the history.
            id.append(letter > ' ' && letter < 0x7f ? (char) letter : '?');
        }
        return "no-id-" + crc(body, Map.of());
    }
}
