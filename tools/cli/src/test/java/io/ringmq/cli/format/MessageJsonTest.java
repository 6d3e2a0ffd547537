package io.ringmq.cli.format;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.cli.terminal.Output;
import io.ringmq.cli.terminal.Streams;
import io.ringmq.client.consumer.ReceivedMessage;
import io.ringmq.client.producer.Message;
import io.ringmq.remoting.body.MessageQueue;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.message.RowProperties;
import io.ringmq.remoting.message.WireMessage;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MessageJsonTest {
    @Test
    void parsesAHandWrittenLine() {
        assertEquals(
                Message.of("t", new byte[] {0, -1})
                        .withKeys("17")
                        .withProperty("price", "1.10")
                        .withProperty("id", "9007199254740993"),
                parse("""
                        {"bodyBase64":"AP8=", "tag":null, "keys":17, "properties":{"price":1.10,"id":9007199254740993}}"""));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{}",
                "17",
                "true",
                "{\"a\":1,\"a\":2}",
                "[1.10, 1e400, 9007199254740993]",
                "{ \"body\":\"}\\u00e9订单😀\" }"
            })
    void aJsonBodyIsSentAsWritten(String body) {
        assertEquals(
                Message.of("t", body).withProperty("body", "😀").withKeys("k"),
                parse("{\"properties\":{\"body\":\"😀\"},\"body\": " + body + " ,\"keys\":\"k\"}"));
    }

    /** The parser reads a long line in pieces of 4,000 characters. */
    @Test
    void aJsonBodyMayBeLargeAndStartAnywhere() {
        String body = "[" + "1,".repeat(100_000) + "1]";
        for (int spaces = 3_980; spaces < 4_010; spaces++) {
            assertEquals(Message.of("t", body), parse("{" + " ".repeat(spaces) + "\"body\":" + body + " }"));
        }
    }

    @Test
    void printedLineMayHaveExtraFields() {
        assertEquals(
                Message.of("t", "x"), parse("{\"consumedBy\":[{}],\"id\":\"A\",\"topic\":\"old\",\"body\":\"x\"}"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"tea", "green tea", "tea ", " milk", "Jan  5", " ", "a\tb\n"})
    void aPrintedLineParsesToTheSameMessage(String key) {
        // The SDK makes no message with both a priority and an ordering key, but stock producers do.
        Map<String, String> properties = Map.of(
                PropertyNames.KEYS, key,
                PropertyNames.TAGS, " paid ",
                PropertyNames.SHARDING_KEY, "account 17",
                PropertyNames.PRIORITY, "3",
                RowProperties.TOMBSTONE, RowProperties.KEPT,
                RowProperties.TTL_MS, "60000");
        for (String body : List.of("", "\0", "\uFEFFa\r\n\u2028")) {
            Message message = new Message("t", UTF_8.encode(body), properties, 7);
            assertEquals(message, parse(printed(message)));
        }
    }

    @Test
    void printsEveryMemberInItsPlace() {
        Message message = Message.of("t", "\"a\\ ~")
                .withTag("paid")
                .withKeys("k", "", "l")
                .withPriority(3)
                .withLiteTopic("room")
                .withProperty("z", "\177")
                .withProperty("b", "😀\u202e");
        assertEquals("""
                {"topic":"t","ring":"ring-0","queue":0,"offset":0,"id":"A","storedAt":"1970-01-01T00:00:00Z",\
                "tag":"paid","keys":["k","l"],"orderingKey":null,"properties":{"b":"😀\\u202e","z":"\\u007F"},\
                "systemProperties":{"%s":"3","%s":"room"},"flag":0,"priority":3,"liteTopic":"room","key":"k  l",\
                "body":"\\"a\\\\ ~"}
                """.formatted(PropertyNames.PRIORITY, PropertyNames.LITE_TOPIC), printed(message));
        assertTrue(printed(Message.of("t", "\177\u009b")).endsWith("\"body\":\"\\u007F\\u009b\"}\n"));
    }

    private static String printed(Message message) {
        InetSocketAddress host = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        String properties =
                MessageProperties.with(MessageProperties.encode(message.properties()), PropertyNames.UNIQ_KEY, "A");
        WireMessage stored =
                new WireMessage("t", 0, message.flag(), 0, 0, 0, 0, host, 0, host, 0, 0, message.body(), properties);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Output output = new Output(
                new Streams(InputStream.nullInputStream(), out, out, Set.of()), Clock.systemUTC(), () -> true);
        output.jsonLine(new MessageJsonWriter().of(ReceivedMessage.of(new MessageQueue("t", "ring-0", 0), stored)));
        output.flush();
        return out.toString(UTF_8);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            hello                                   | no JSON at column
            {                                       | jq -c
            ["a"]                                   | not a JSON object
            {"body":"a"} {"body":"b"}               | unexpected text after
            {"order":17}                            | leave out --json
            {"body":{"order":}}                     | no JSON at column 18
            {"body":{"order":17},}                  | no JSON at column 22
            {"body":{},"body":{}}                   | Duplicate field
            {"bodyBase64":{}}                       | is not a string
            {"body":"a","tags":"x"}                 | 'tags' is unknown
            {"body":"a","body":"b"}                 | Duplicate field
            {"body":"a","bodyBase64":""}            | both body and bodyBase64
            {"bodyBase64":"a?"}                     | no Base64
            {"body":"\\ud800"}                      | surrogate
            {"body":"a","tag":"\\udc00"}            | surrogate
            {"body":"a","keys":["\\ud800"]}         | surrogate
            {"body":"a","properties":{"\\ud800":1}} | surrogate
            {"body":"a","properties":{"p":"\\ud800"}} | surrogate
            {"body":"a","keys":["a b"]}             | has a space
            {"body":"a","keys":["a"],"key":"b "}    | key and keys differ
            {"body":"a","keys":[["a"]]}             | a key is not a string
            {"body":"a","flag":4294967296}          | 32-bit
            {"body":"a","properties":{"DELAY":"3"}} | reserved
            {"body":"a","properties":{"region":""}} | 'region' is empty
            """)
    void aBadLineIsExplained(String line, String part) {
        String reason = String.valueOf(
                assertThrows(IllegalArgumentException.class, () -> parse(line)).getMessage());
        assertTrue(reason.contains(part), reason);
    }

    /** Uses as many properties as fit into a message. Copying the message once per property would take minutes. */
    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void handlesThousandsOfProperties() {
        String line = IntStream.range(0, 5_000)
                .mapToObj(i -> "\"" + Integer.toString(i, 36) + "\":1")
                .collect(Collectors.joining(",", "{\"body\":\"x\",\"properties\":{", "}}"));
        for (int i = 0; i < 10; i++) {
            assertEquals(5_000, parse(line).properties().size());
        }
    }

    @Test
    void distinguishesTextFromBinary() {
        assertEquals("\033[1m订单\n", BodyText.text(UTF_8.encode("\033[1m订单\n")));
        assertNull(BodyText.text(UTF_8.encode("a\0")));
        assertNull(BodyText.text(UTF_8.encode("\033".repeat(2000))));
        ByteBuffer broken = ISO_8859_1.encode("x".repeat(5000) + "\u009b2J\u00e8\u00ae");
        assertNull(BodyText.text(broken));
        assertEquals("x".repeat(5000) + "\\x9b2J\\xe8\\xae", BodyText.readable(broken));
    }

    @Test
    void aLineNamesItsQueueOnlyWithANumber() {
        MessageJson.Line line = MessageJson.parse("t", "{\"ring\":\"r\",\"queue\":3,\"body\":\"x\"}");
        assertEquals(new MessageJson.Line(Message.of("t", "x"), "r", 3), line);
        for (String other : List.of("-1", "\"3\"", "[3]", "3.5", "4294967296")) {
            assertEquals(
                    new MessageJson.Line(Message.of("t", "x"), "", null),
                    MessageJson.parse("t", "{\"ring\":{},\"queue\":" + other + ",\"body\":\"x\"}"));
        }
    }

    private static Message parse(String line) {
        return MessageJson.parse("t", line).message();
    }
}
