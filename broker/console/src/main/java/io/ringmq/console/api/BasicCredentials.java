package io.ringmq.console.api;

import io.ringmq.console.cluster.ApiException;
import io.ringmq.server.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The user and secret of HTTP Basic authentication (RFC 7617). */
record BasicCredentials(String user, String secret) {
    static final String CHALLENGE = "Basic realm=\"RingMQ\", charset=\"UTF-8\"";
    private static final Pattern SPACES = Pattern.compile("\\s+");

    /**
     * Returns the credentials of a request, or null if it has none of this scheme.
     *
     * @throws ApiException if they are malformed
     */
    static @Nullable BasicCredentials of(HttpRequest request) {
        String[] parts =
                SPACES.split(String.valueOf(request.header("Authorization")).strip(), 2);
        if (!parts[0].equalsIgnoreCase("Basic")) {
            return null;
        }
        String[] pair = decode(parts.length == 2 ? parts[1] : "").split(":", 2);
        if (pair.length < 2) {
            throw malformed();
        }
        // A secret has no line break, but "echo USER:SECRET | base64" adds one.
        return new BasicCredentials(pair[0], withoutSuffix(withoutSuffix(pair[1], "\n"), "\r"));
    }

    /**
     * Returns whether a secret in this request is safe from the network: it came over TLS or from this machine, and no
     * proxy says that it has received it in plain text.
     */
    static boolean isAllowed(HttpRequest request) {
        return !request.forwardedProtocol().equals("http")
                && (request.isHttps() || request.remoteAddress().getAddress().isLoopbackAddress());
    }

    private static String withoutSuffix(String text, String suffix) {
        return text.endsWith(suffix) ? text.substring(0, text.length() - suffix.length()) : text;
    }

    private static String decode(String base64) {
        try {
            return new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw malformed();
        }
    }

    private static ApiException malformed() {
        return ApiException.badParameter("Authorization", "must be Basic, followed by USER:SECRET in Base64");
    }

    @Override
    public String toString() {
        return user;
    }
}
