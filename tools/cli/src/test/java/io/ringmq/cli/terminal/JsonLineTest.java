package io.ringmq.cli.terminal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class JsonLineTest {
    private static final List<String> ALPHABETS = List.of("a\"\\ ~/", "\"", "ab\"\n\177é订\u202e\uD83D");
    private static final int[] LENGTHS = {0, 1, 20, 16_382, 16_383, 16_384, 40_000};
    private static final long[] NUMBERS = {0, 9, 10, -1, 1_000_000, Long.MAX_VALUE, Long.MIN_VALUE};

    @Test
    void writesWhatTheGeneratorWrites() throws IOException {
        Random random = new Random(1);
        ByteArrayOutputStream actual = new ByteArrayOutputStream();
        JsonLine line = new JsonLine(actual);
        List<Object> values = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            int alphabet = random.nextInt(ALPHABETS.size());
            String text = text(random, ALPHABETS.get(alphabet), LENGTHS[random.nextInt(LENGTHS.length)]);
            long number = NUMBERS[i % NUMBERS.length];
            line.append(JsonLine.syntax(i == 0 ? "[" : ","));
            (alphabet < 2 && random.nextBoolean() ? line.printableAscii(text.getBytes(UTF_8)) : line.string(text))
                    .append(JsonLine.syntax(","))
                    .number(number);
            values.addAll(List.of(text, number));
        }
        line.append(JsonLine.syntax("]")).end();

        ByteArrayOutputStream expected = new ByteArrayOutputStream();
        JsonFormat.write(expected, values);
        assertEquals(expected.toString(UTF_8) + "\n", actual.toString(UTF_8));
    }

    private static String text(Random random, String alphabet, int length) {
        StringBuilder text = new StringBuilder();
        random.ints(length, 0, alphabet.length()).forEach(at -> text.append(alphabet.charAt(at)));
        return text.toString();
    }
}
