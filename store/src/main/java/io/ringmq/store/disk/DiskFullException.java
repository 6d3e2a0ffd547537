package io.ringmq.store.disk;

import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Thrown by a {@link ReservedDisk} if an operation lacks space and the reserve cannot supply it. Unlike other errors,
 * this one loses nothing that was written before, and the operation may be repeated. A force never throws it.
 */
public final class DiskFullException extends IOException {
    /** The text of ENOSPC in English, which RocksDB uses in every locale. */
    public static final String NO_SPACE = "No space left on device";

    private static final long serialVersionUID = 1L;
    private static final int MAX_CAUSES = 16;

    /** The JDK reports an error number only as text, in the language of the process. */
    private static final List<String> TEXTS = List.of(NO_SPACE, "Disk quota exceeded", localText());

    DiskFullException(String name, @Nullable IOException cause) {
        super("cannot write " + name + ": " + NO_SPACE + ", and the reserve is used up", cause);
    }

    /** Returns whether a failure, or one of its causes, reports a lack of disk space. */
    public static boolean isCauseOf(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .map(cause -> String.valueOf(cause.getMessage()))
                .anyMatch(message -> TEXTS.stream().anyMatch(message::contains));
    }

    /** Returns the text of ENOSPC in this process, from the device on which every write fails with it. */
    private static String localText() {
        Path full = Path.of("/dev/full");
        if (!Files.isWritable(full)) {
            return NO_SPACE;
        }
        try (FileOutputStream out = new FileOutputStream(full.toFile())) {
            out.write(0);
            return NO_SPACE;
        } catch (IOException e) {
            return Objects.requireNonNullElse(e.getMessage(), NO_SPACE);
        }
    }
}
