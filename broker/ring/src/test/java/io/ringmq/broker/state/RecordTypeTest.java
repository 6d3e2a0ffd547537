package io.ringmq.broker.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ringmq.broker.lite.LiteState;
import io.ringmq.broker.ring.RingParts;
import io.ringmq.store.state.MemoryStateStore;
import java.lang.reflect.Field;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RecordTypeTest {

    @Test
    void everyTypeHasANumberAndAnOwner() throws IllegalAccessException {
        RingParts parts = RingParts.load(new MemoryStateStore(), ApplyListener.NONE);
        Set<Byte> types = new HashSet<>();
        for (Field field : RecordType.class.getDeclaredFields()) {
            if (field.getType() == byte.class) {
                types.add(field.getByte(null));
                assertNotNull(parts.fold().owner(field.getByte(null)), "nobody applies records " + field.getName());
            }
        }
        assertEquals(
                types.size(),
                List.of(RecordType.class.getDeclaredFields()).stream()
                        .filter(field -> field.getType() == byte.class)
                        .count());
    }

    @Test
    void noTypeHasTwoOwners() {
        MemoryStateStore store = new MemoryStateStore();
        SharedState shared = SharedState.load(store);
        List<StatePart> twice = List.of(LiteState.load(store, shared), LiteState.load(store, shared));
        assertThrows(IllegalArgumentException.class, () -> new RingState(store, shared, twice, ApplyListener.NONE));
    }
}
