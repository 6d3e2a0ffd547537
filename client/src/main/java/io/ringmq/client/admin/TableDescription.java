package io.ringmq.client.admin;

import io.ringmq.remoting.body.TableBodies.TableInfo;

/**
 * The figures of a table.
 *
 * @param id differs if the table is deleted and created again; its versions then begin anew
 * @param revision the version of its latest change
 * @param keys that have a value
 * @param bytes that it takes of the ring's budget for tables
 */
public record TableDescription(String name, String ring, long id, long revision, long keys, long bytes) {
    static TableDescription of(Ring ring, TableInfo info) {
        return new TableDescription(info.name(), ring.name(), info.id(), info.revision(), info.keys(), info.bytes());
    }
}
