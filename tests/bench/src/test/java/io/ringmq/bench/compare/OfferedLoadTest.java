package io.ringmq.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ringmq.bench.report.Metric;
import io.ringmq.bench.report.Result;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OfferedLoadTest {
    @Test
    void theRatesAreSharesOfTheMedianOfTheSlowerSide() {
        List<Result> saturated = List.of(
                result("window", "a", 5_000),
                result("window", "b", 100),
                result("pair", "", 50),
                result("window", "b", 2_000),
                result("window", "b", 9_000));

        assertEquals(
                List.of(new OfferedLoad("half", 1_000), new OfferedLoad("four-fifths", 1_600)),
                OfferedLoad.sharesOfSlower(saturated));
    }

    private static Result result(String type, String side, double rate) {
        return new Result(type, Map.of("side", side), Map.of(Metric.MESSAGES_PER_SECOND.field(), rate));
    }
}
