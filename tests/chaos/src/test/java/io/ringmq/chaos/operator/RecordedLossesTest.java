package io.ringmq.chaos.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ringmq.remoting.message.GroupNames;
import org.junit.jupiter.api.Test;

class RecordedLossesTest {
    private static final Group READER = new Group("reader1", Group.Kind.READER, "orders");

    private static String row(String group, String topic, String reason, int messages) {
        return "{\"group\": \"" + group + "\",\n \"topic\": \"" + topic + "\", \"reason\": \"" + reason
                + "\", \"messages\": " + messages + "},";
    }

    @Test
    void onlyNewRecordsOfTheGroupItsTopicAndTheReasonCount() {
        RecordedLosses before = RecordedLosses.parse(row("reader1", "orders", "purge", 5));
        RecordedLosses after = RecordedLosses.parse(row("reader1", "orders", "purge", 6)
                + row(GroupNames.expiredId("reader1"), "orders", "purge", 20)
                + row("reader12", "orders", "purge", 300)
                + row("reader1", "events", "purge", 4_000)
                + row("reader1", "orders", "disk-full", 50_000));

        assertEquals(21, after.since(before, READER, "purge"));
    }
}
