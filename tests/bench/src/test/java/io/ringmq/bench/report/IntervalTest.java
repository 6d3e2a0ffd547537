package io.ringmq.bench.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IntervalTest {
    @ParameterizedTest
    @CsvSource({"1, 12.706", "5, 2.571", "6, 2.447", "7, 2.365", "10, 2.228", "24, 2.064", "120, 1.980"})
    void percentilesMatchStudentsDistribution(int degrees, double percentile) {
        assertEquals(percentile, Interval.t(degrees), 0.002);
    }

    @Test
    void theIntervalIsSymmetricInLogarithms() {
        // In powers of two the mean is 1 and the standard error is 1 / sqrt(3).
        Interval interval = Interval.of(List.of(1.0, 2.0, 4.0)).orElseThrow();
        assertEquals(2, interval.mean(), 1e-9);
        assertEquals(Math.pow(2, 4.303 / Math.sqrt(3)), interval.factor(), 1e-9);
        assertEquals("**2.00x** (0.36x to 11.19x)", interval.text());
    }

    @Test
    void onePairOrAStalledSideGivesNoInterval() {
        assertEquals(Optional.empty(), Interval.of(List.of(2.0)));
        assertEquals(Optional.empty(), Interval.of(List.of(2.0, 0.0, 2.0)));
    }
}
