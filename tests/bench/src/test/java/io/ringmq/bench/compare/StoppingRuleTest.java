package io.ringmq.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.bench.report.Interval;
import io.ringmq.bench.report.Metric;
import io.ringmq.bench.report.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntToDoubleFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoppingRuleTest {
    private static final Metric RATE = Metric.MESSAGES_PER_SECOND;

    private final StoppingRule rule = StoppingRule.withinATenth(RATE, 40);

    @Test
    void equalPairsStopAtTheMinimum() {
        assertEquals(
                "msg/s after 8 pairs: **2.00x** (2.00x to 2.00x), within a tenth",
                rule.verdict(measure(pair -> 2)).orElseThrow());
    }

    @Test
    void noiseTakesMorePairs() {
        assertEquals(18, measure(pair -> pair % 2 == 0 ? 1.2 : 1 / 1.2).size());
    }

    @Test
    void theMaximumEndsAComparisonThatStaysImprecise() {
        String verdict = rule.verdict(measure(pair -> pair % 2 == 0 ? 2 : 0.5)).orElseThrow();
        assertTrue(verdict.contains("after 40 pairs") && verdict.contains("NOT within a tenth"), verdict);
    }

    /** Stopping at the first narrow interval costs some of the 95 %. */
    @ParameterizedTest
    @ValueSource(doubles = {0.05, 0.15, 0.2, 0.4})
    void theFinalIntervalHoldsTheTrueRatioInAtLeast92OfAHundredRuns(double deviation) {
        Random random = new Random(1);
        int held = 0;
        for (int run = 0; run < 2_000; run++) {
            Interval interval = Interval.of(measure(pair -> Math.exp(deviation * random.nextGaussian())), RATE)
                    .orElseThrow();
            held += Math.abs(Math.log(interval.mean())) <= Math.log(interval.factor()) ? 1 : 0;
        }
        assertTrue(held >= 1_840, held + " of 2,000");
    }

    private List<Result> measure(IntToDoubleFunction ratio) {
        List<Result> pairs = new ArrayList<>();
        while (!rule.isEnough(pairs)) {
            pairs.add(new Result("pair", Map.of(), Map.of(RATE.field(), ratio.applyAsDouble(pairs.size()))));
        }
        return pairs;
    }
}
