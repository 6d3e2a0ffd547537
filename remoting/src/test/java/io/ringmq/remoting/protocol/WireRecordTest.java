package io.ringmq.remoting.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ringmq.remoting.body.AccessBodies.AclBody;
import io.ringmq.remoting.body.BrokerBodies.DataVersion;
import io.ringmq.remoting.body.GroupBodies.RetryPolicyBody;
import io.ringmq.remoting.body.GroupBodies.SubscriptionGroupBody;
import io.ringmq.remoting.body.GroupBodies.SubscriptionGroupTable;
import io.ringmq.remoting.body.MalformedBodyException;
import io.ringmq.remoting.protocol.Wire.TopicOrGroup;
import io.ringmq.store.GeneratedSection;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class WireRecordTest {
    /** Matches the classes whose components do not declare their fields. */
    private static final Pattern BY_HAND =
            Pattern.compile("(SendHeaders|PullHeaders|TableBodies|StepBody|ListPages|ConsumerBuffers).*"
                    + "|\\w+Fields.*|.*\\$(ListFilters|DeleteSubscriptionGroupHeader|SearchOffsetHeader|BatchAckBody|BatchAck"
                    + "|ConsumedBody|ConsumeStatsListBody|RequestModeTable|ResetOffsetListBody|RetryPolicyBody)");

    private record Sample(
            @TopicOrGroup String topic,
            @Wire(value = "n", orElse = "7") int count,
            @Wire(optional = true) @Nullable Long offset)
            implements Header {
        Sample {
            if (count < 0) {
                throw new CommandException(ResponseCode.SYSTEM_ERROR, "negative");
            }
        }
    }

    private record SameName(int a, @Wire("a") int b) {}

    private record BadDefault(@Wire(orElse = "yes") boolean on) {}

    @Test
    void namesAndDefaultsOnTheWireDoNotChangeByAccident() throws Exception {
        StringBuilder list = new StringBuilder();
        for (Class<?> type : boundRecords()) {
            list.append(type.getName().substring(type.getPackageName().length() + 1))
                    .append(WireRecord.of(type).fields().stream()
                            .map(WireRecordTest::describe)
                            .collect(joining(" ", ": ", "\n")));
        }
        GeneratedSection.check("remoting/src/test/resources/wire-fields.txt", "fields", list.toString());
    }

    @Test
    void exactlyTheNullableComponentsAreOptional() throws Exception {
        for (Class<?> type : boundRecords()) {
            for (WireField field : WireRecord.of(type).fields()) {
                RecordComponent component = type.getRecordComponents()[field.index()];
                assertEquals(
                        component.getAnnotatedType().isAnnotationPresent(Nullable.class),
                        field.isOptional(),
                        type.getName() + "." + component.getName());
            }
        }
    }

    @Test
    void aHeaderIsWrittenInTheOrderOfItsComponentsWithoutNulls() {
        assertEquals(
                "{topic=t, n=1, offset=2}", new Sample("t", 1, 2L).toFields().toString());
        assertEquals("{topic=t, n=1}", new Sample("t", 1, null).toFields().toString());
    }

    @Test
    void missingFieldsOfAHeaderAreDefaultsOrNullOrErrors() {
        assertEquals(new Sample("t", 7, null), read(Map.of("topic", "t", "unknown", "x")));
        assertEquals("command code 1: required field 'topic' is missing", errorOf(Map.of()));
    }

    @Test
    void theNameOfATopicOrGroupIsLimited() {
        assertEquals(255, read(Map.of("topic", "t".repeat(255))).topic().length());
        assertEquals(
                "command code 1: field 'topic' must be a name of at most 255 characters but is '" + "t".repeat(64)
                        + "...'",
                errorOf(Map.of("topic", "t".repeat(256))));
    }

    @Test
    void anExceptionOfTheConstructorIsNotWrapped() {
        assertEquals("negative", errorOf(Map.of("topic", "t", "n", "-1")));
    }

    @Test
    void missingBodyFieldsGetStockBrokerDefaults() {
        assertEquals(
                new SubscriptionGroupTable(DataVersion.NONE, Map.of("g", SubscriptionGroupBody.defaults("g"))),
                SubscriptionGroupTable.decode(UTF_8.encode("{subscriptionGroupTable:{g:{groupName:\"g\"}}}")));
        assertEquals(
                new RetryPolicyBody(RetryPolicyBody.Type.CUSTOMIZED, RetryPolicyBody.Exponential.DEFAULT, List.of()),
                RetryPolicyBody.decode("{exponentialRetryPolicy:{}}"));
    }

    @Test
    void aRequiredListMustBePresent() {
        assertEquals(
                "AclInfo lacks the member 'policies'",
                assertThrows(MalformedBodyException.class, () -> AclBody.decode(UTF_8.encode("{}")))
                        .getMessage());
    }

    @Test
    void wrongDeclarationsAreRejected() {
        assertThrows(IllegalArgumentException.class, () -> WireRecord.of(SameName.class));
        assertThrows(IllegalArgumentException.class, () -> WireRecord.of(BadDefault.class));
    }

    private static Sample read(Map<String, String> fields) {
        return HeaderReader.read(Command.request(1, fields), Sample.class);
    }

    private static @Nullable String errorOf(Map<String, String> fields) {
        return assertThrows(CommandException.class, () -> read(fields)).getMessage();
    }

    private static String describe(WireField field) {
        return field.name()
                + (field.isOptional() ? "?" : "")
                + (field.defaultValue() == null ? "" : "=" + field.defaultValue());
    }

    private static List<Class<?>> boundRecords() throws Exception {
        Path classes = Path.of(
                Wire.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        List<Class<?>> records = new ArrayList<>();
        for (String part : List.of("header", "body")) {
            try (Stream<Path> files = Files.list(classes.resolve("io/ringmq/remoting/" + part))) {
                for (Path file : files.sorted().toList()) {
                    String name = file.getFileName().toString().replace(".class", "");
                    Class<?> type = Class.forName("io.ringmq.remoting." + part + "." + name);
                    if (type.isRecord() && !BY_HAND.matcher(name).matches()) {
                        records.add(type);
                    }
                }
            }
        }
        return records;
    }
}
