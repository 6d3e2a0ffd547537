package io.ringmq.broker.offset;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ringmq.broker.offset.PositionRule.Reset;
import io.ringmq.broker.offset.PositionRule.Standing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PositionRuleTest {
    @Test
    void theManualHasTheVerdictsOnEveryPosition() throws IOException {
        List<String> rows = new ArrayList<>();
        for (Reset reset : Reset.values()) {
            for (Standing standing : Standing.values()) {
                rows.add(row(
                        reset,
                        standing,
                        PositionRule.ofPull(reset, standing, true),
                        PositionRule.ofCommit(reset, standing, true),
                        PositionRule.ofPull(reset, standing, false),
                        PositionRule.ofCommit(reset, standing, false)));
            }
        }

        List<String> table = Files.readAllLines(Path.of("../../docs/adr/0041-a-history-has-an-identity.md")).stream()
                .dropWhile(line -> !line.equals("### The rule"))
                .filter(line -> line.startsWith("| "))
                .skip(1)
                .toList();
        assertEquals(table, rows);
    }

    private static String row(Enum<?>... cells) {
        return Stream.of(cells)
                .map(cell -> cell.name().toLowerCase(Locale.ROOT).replace('_', ' '))
                .collect(Collectors.joining(" | ", "| ", " |"));
    }

    @ParameterizedTest
    @CsvSource({
        "5, -1, false, NONE",
        "5, 5, false, REACHED",
        "5, 5, true, REACHED",
        "4, 5, false, MISSED",
        "4, 5, true, BEHIND",
        "6, 5, true, MISSED"
    })
    void onlyARestoreLeavesAConsumerBehindItsReset(long offset, long resetOffset, boolean isOfRestore, Reset expected) {
        assertEquals(expected, Reset.of(offset, resetOffset, isOfRestore));
    }
}
