package io.ringmq.broker.admin;

import io.ringmq.broker.access.AccessControl;
import io.ringmq.server.admin.AdminKey;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The node-level services that a ring needs to serve admin requests.
 *
 * @param key signs and verifies requests
 * @param control null for a node without access control
 * @param restartReport gives the progress of the last rolling restart of the node's console, or null
 */
public record AdminAccess(
        AdminKey key, AdminNode node, @Nullable AccessControl control, Supplier<@Nullable String> restartReport) {
    /** Creates the services of a node without a console. */
    public AdminAccess(AdminKey key, AdminNode node, @Nullable AccessControl control) {
        this(key, node, control, () -> null);
    }
}
