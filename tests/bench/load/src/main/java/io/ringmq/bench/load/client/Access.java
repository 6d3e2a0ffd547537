package io.ringmq.bench.load.client;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * What a client needs to be let in.
 *
 * @param trusted PEM file of the authority; null for plain text
 * @param userFile with accessKey and secretKey; null to sign nothing
 */
public record Access(@Nullable Path trusted, @Nullable Path userFile) {
    public static final Access OPEN = new Access(null, null);
}
