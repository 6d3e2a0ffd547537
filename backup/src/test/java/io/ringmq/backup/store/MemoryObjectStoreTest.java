package io.ringmq.backup.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemoryObjectStoreTest extends ObjectStoreContract {
    @Override
    protected ObjectStore open() {
        return new MemoryObjectStore(() -> 0);
    }

    @Test
    void forEachReadsAllPages() throws IOException {
        ObjectStore store = open();
        for (int i = 0; i < 2 * ObjectStore.MAX_PAGE; i++) {
            store.put("a/" + i, Content.of(new byte[0]));
        }
        List<ObjectStore.Entry> all = new ArrayList<>();

        store.forEach("a/", "", all::add);

        assertEquals(2 * ObjectStore.MAX_PAGE, all.size());
    }
}
