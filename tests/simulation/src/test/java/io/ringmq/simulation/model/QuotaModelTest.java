package io.ringmq.simulation.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class QuotaModelTest {
    private final QuotaModel model = new QuotaModel("ring-0", 3);

    @Test
    void storingMoreThanTheQuotaAndItsBurstsIsAViolation() {
        model.stored(500, null, 0);
        model.stored(500, "first leader", 1_000);
        model.stored(644, "second leader", 11_000);
        assertEquals(Optional.empty(), model.violation());
        model.stored(645, "second leader", 11_000);
        assertTrue(model.violation().isPresent());
    }
}
