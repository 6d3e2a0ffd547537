package io.ringmq.server.value;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * An object or array inside a JSON text, exactly as it was written. Parsing and printing it could change its numbers.
 *
 * @param start the index of its first character in the enclosing text
 */
public record NestedJson(int start, String text) {
    /** Keeps no member names, so that any number of them takes no memory. */
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build();

    /**
     * Returns the value of an object's member, or null if that is missing or neither an object nor an array.
     *
     * @throws IOException if the text up to the end of that value is not JSON
     */
    public static @Nullable NestedJson find(String object, String member) throws IOException {
        try (JsonParser json = FACTORY.createParser(object)) {
            if (json.nextToken() != JsonToken.START_OBJECT) {
                return null;
            }
            while (json.nextToken() == JsonToken.FIELD_NAME) {
                boolean wanted = json.currentName().equals(member);
                JsonToken value = json.nextToken();
                if (wanted) {
                    return value.isStructStart() ? read(json, object) : null;
                }
                json.skipChildren();
            }
            return null;
        }
    }

    /**
     * Returns the object or array that begins at the parser's current token, and moves the parser to its end.
     *
     * @param object the enclosing text, whose characters have the same positions as in the parser's input
     */
    public static NestedJson read(JsonParser json, String object) throws IOException {
        int start = (int) json.currentTokenLocation().getCharOffset();
        int end = (int) json.skipChildren().currentLocation().getCharOffset();
        return new NestedJson(start, object.substring(start, end));
    }

    /** Returns the enclosing text with this value emptied. All other characters keep their positions. */
    public String emptiedIn(String object) {
        return object.substring(0, start + 1)
                + " ".repeat(text.length() - 2)
                + object.substring(start + text.length() - 1);
    }
}
