package io.ringmq.console.api;

import io.ringmq.server.http.HttpRequest;
import io.ringmq.server.http.HttpResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Serves the front end's files, or the API's description, from one flat directory on the class path. They contain no cluster data, so they need no
 * login.
 */
final class StaticPages {
    private static final Pattern NAME = Pattern.compile("/([\\w-]+\\.(\\w+))");
    private static final Map<String, String> TYPES = Map.of(
            "html",
            "text/html; charset=utf-8",
            "js",
            "text/javascript; charset=utf-8",
            "css",
            "text/css; charset=utf-8",
            "txt",
            "text/plain; charset=utf-8",
            "json",
            "application/json",
            "svg",
            "image/svg+xml");

    private final String directory;

    StaticPages(String directory) {
        this.directory = directory;
    }

    HttpResponse serve(HttpRequest request) {
        return serve(request, request.path());
    }

    /** Serves the file at this path of the directory, whatever the request's path is. */
    HttpResponse serve(HttpRequest request, String path) {
        boolean start = path.equals("/");
        Matcher name = NAME.matcher(start ? "/index.html" : path);
        String type = name.matches() ? TYPES.get(name.group(2)) : null;
        byte[] content = type == null ? null : read(name.group(1));
        if (type == null || content == null) {
            return HttpResponse.text(
                    404,
                    start
                            ? "This broker was built without the pages of the console. Its API is at /api/v1/."
                            : "There is no such page. The console is at /, beside /api/v1/, /metrics, /health, /live and /ready.");
        }
        if (!request.method().equals("GET")) {
            return HttpResponse.text(405, "This path accepts only GET.").withHeader("Allow", "GET");
        }
        String tag = tag(content);
        boolean known = tag.equals(request.header("If-None-Match"));
        return HttpResponse.of(known ? 304 : 200, type, known ? new byte[0] : content)
                .withHeader("ETag", tag)
                .withHeader("Cache-Control", "no-cache");
    }

    private static String tag(byte[] content) {
        CRC32C checksum = new CRC32C();
        checksum.update(content);
        return "\"%x-%x\"".formatted(content.length, checksum.getValue());
    }

    private byte @Nullable [] read(String name) {
        try (InputStream in = StaticPages.class.getResourceAsStream(directory + name)) {
            return in == null ? null : in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
