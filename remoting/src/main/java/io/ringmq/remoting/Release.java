package io.ringmq.remoting;

/** The version of this release. */
public final class Release {
    /** The version of the POM; a test compares them. */
    public static final String VERSION = "0.5.0";

    private Release() {}
}
