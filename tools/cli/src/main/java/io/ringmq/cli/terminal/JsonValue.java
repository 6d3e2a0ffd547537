package io.ringmq.cli.terminal;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;

/** A value that writes itself as JSON. It is for objects that are printed too often to collect their {@link Fields}. */
public interface JsonValue {
    /** Writes one value. The generator escapes control characters, except those beyond ASCII in a text that it gets as bytes. */
    void writeTo(JsonGenerator json) throws IOException;
}
