package io.ringmq.console.api;

import io.ringmq.console.cluster.ApiException;
import io.ringmq.console.inspect.Json;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Where a watch stands. The watcher keeps it as its cursor, so it means the same on every node.
 *
 * @param scope a hash of table and prefix, of which alone the position tells
 * @param ring null until the first page of the image is read
 * @param revision all changes up to this version were told, or will be with the image
 * @param afterKey behind which key the image goes on; null when all its pages are read
 * @param readyAt the revision at which the image is complete; null while that is unknown, and once it was told
 */
record WatchPosition(
        int scope,
        @Nullable String ring,
        long tableId,
        long revision,
        @Nullable String afterKey,
        @Nullable Long readyAt) {

    /** The position in the parameter {@code cursor}; without one, the beginning. */
    static WatchPosition of(Parameters given, String table, String prefix) {
        int scope = Objects.hash(table, prefix);
        if (!given.has("cursor")) {
            return beginning(scope);
        }
        try {
            WatchPosition read = Json.decode(
                    ByteBuffer.wrap(Base64.getUrlDecoder().decode(given.exact("cursor"))), WatchPosition.class);
            if (read.scope == scope && read.revision >= 0 && (read.ring != null || "".equals(read.afterKey))) {
                return read;
            }
        } catch (IllegalArgumentException e) {
            throw ApiException.badParameter("cursor", "must be that of an earlier answer");
        }
        throw ApiException.badParameter("cursor", "must be that of an earlier answer with the same table and prefix");
    }

    static WatchPosition beginning(int scope) {
        return new WatchPosition(scope, null, 0, 0, "", null);
    }

    WatchPosition at(long newRevision, @Nullable String newAfterKey, @Nullable Long newReadyAt) {
        return new WatchPosition(scope, ring, tableId, newRevision, newAfterKey, newReadyAt);
    }

    String cursor() {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(Json.encode(this));
    }
}
