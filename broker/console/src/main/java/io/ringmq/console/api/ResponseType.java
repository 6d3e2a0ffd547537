package io.ringmq.console.api;

import io.ringmq.server.http.HttpResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The type of what an endpoint returns. The compiler checks it against the endpoint, and the OpenAPI description is
 * generated from it.
 *
 * @param type the class of the JSON, or null if there is only a file
 * @param arguments the type arguments of that class
 * @param nullable whether the data may be null
 * @param file the media type of a file that the endpoint may return instead, or null
 * @param download whether the JSON is a file too, and therefore has no envelope
 */
@SuppressWarnings("UnusedTypeParameter") // it ties the declaration to the endpoint
record ResponseType<T>(
        @Nullable Class<?> type,
        List<Class<?>> arguments,
        boolean nullable,
        @Nullable String file,
        boolean download) {
    private static final String CSV = "text/csv";

    static <T> ResponseType<T> json(Class<T> type) {
        return new ResponseType<>(type, List.of(), false, null, false);
    }

    static <T> ResponseType<T> nullable(Class<T> type) {
        return new ResponseType<>(type, List.of(), true, null, false);
    }

    static <T> ResponseType<List<T>> list(Class<T> item) {
        return new ResponseType<>(List.class, List.of(item), false, null, false);
    }

    static <T> ResponseType<ResultPage<T>> page(Class<T> item) {
        return new ResponseType<>(ResultPage.class, List.of(item), false, null, false);
    }

    static ResponseType<Object> pageOrCsv(Class<?> item) {
        return new ResponseType<>(ResultPage.class, List.of(item), false, CSV, false);
    }

    static ResponseType<HttpResponse> jsonOrCsvFile(Class<?> type) {
        return new ResponseType<>(type, List.of(), false, CSV, true);
    }

    static ResponseType<HttpResponse> file(String mediaType) {
        return new ResponseType<>(null, List.of(), false, mediaType, true);
    }
}
