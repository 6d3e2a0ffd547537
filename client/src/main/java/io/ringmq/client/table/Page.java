package io.ringmq.client.table;

import java.util.List;
import java.util.Optional;

/**
 * Some keys of a table, as they were at one moment.
 *
 * @param entries in the order of their keys' bytes in UTF-8; there may be none although more follow
 * @param revision the version of the table's latest change at that moment
 * @param next after which key the next page begins; empty if this is the last one
 */
public record Page(List<Entry> entries, long revision, Optional<String> next) {
    public Page {
        entries = List.copyOf(entries);
    }
}
