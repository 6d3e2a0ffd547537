package io.ringmq.cli.session;

import org.jspecify.annotations.Nullable;

/** A command could not do what it was asked to. The message is one line that names the cause and what to do. */
public final class CommandException extends RuntimeException {
    /** The exit code of a command that failed. */
    public static final int FAILED = 1;

    /** The exit code of a command line that makes no sense; nothing was done. */
    public static final int USAGE = 2;

    /** The exit code if a table lacks the key. */
    public static final int ABSENT = 4;

    /** The exit code of a write whose condition does not hold; nothing was stored. */
    public static final int CONFLICT = 5;

    /** The exit code of a write to a table that takes effect once or not at all. */
    public static final int UNKNOWN_OUTCOME = 6;

    private final int exitCode;

    public CommandException(String message) {
        this(FAILED, message, null);
    }

    public CommandException(String message, @Nullable Throwable cause) {
        this(FAILED, message, cause);
    }

    public CommandException(int exitCode, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.exitCode = exitCode;
    }

    /** The options contradict each other, or one is missing. */
    public static CommandException usage(String message) {
        return new CommandException(USAGE, message, null);
    }

    public int exitCode() {
        return exitCode;
    }
}
