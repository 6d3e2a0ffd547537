package io.ringmq.console.cluster;

import static io.ringmq.console.cluster.Phrase.arg;

import io.ringmq.remoting.cluster.Reply;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.server.text.Text;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Aborts an API request with an HTTP status and a message. */
public final class ApiException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int status;
    private final transient Text text;

    public ApiException(int status, Text text) {
        super(text.text());
        this.status = status;
        this.text = text;
    }

    public static ApiException badParameter(String name, String detail) {
        return new ApiException(400, Phrase.BAD_PARAMETER.with(arg("name", name), arg("detail", detail))).about(name);
    }

    public static ApiException forbidden(@Nullable String detail) {
        return new ApiException(403, Phrase.FORBIDDEN.with(arg("detail", detail)));
    }

    public static ApiException notFound(String kind, String name) {
        return new ApiException(404, Phrase.NOT_FOUND.with(arg("kind", kind), arg("name", name)));
    }

    public static ApiException exists(String kind, String name) {
        return new ApiException(409, Phrase.EXISTS.with(arg("kind", kind), arg("name", name)));
    }

    public static ApiException refused(@Nullable String detail) {
        return new ApiException(409, Phrase.REFUSED.with(arg("detail", detail)));
    }

    public static ApiException unavailable(@Nullable String detail) {
        return new ApiException(503, Phrase.UNAVAILABLE.with(arg("detail", detail)));
    }

    /** Returns the error for a change that failed in a ring. If it is "unavailable", the ring may have applied the change anyway. */
    public static ApiException of(Reply reply) {
        return switch (reply.isOverloaded() ? ResponseCode.SERVICE_NOT_AVAILABLE : reply.code()) {
            case ResponseCode.NO_PERMISSION -> forbidden(reply.remark());
            case ResponseCode.SERVICE_NOT_AVAILABLE, ResponseCode.SYSTEM_ERROR ->
                unavailable(reply.ring() + ": " + reply.remark());
            case ResponseCode.REQUEST_CODE_NOT_SUPPORTED ->
                refused(reply.ring() + " cannot do this until it is upgraded: " + reply.remark());
            default -> refused(reply.remark());
        };
    }

    /** Returns this error with the argument {@code field}, which names the parameter that has caused it. */
    public ApiException about(String field) {
        Map<String, String> args = new LinkedHashMap<>(text.args());
        args.put("field", field);
        return new ApiException(status, new Text(text.code(), args, text.text()));
    }

    public int status() {
        return status;
    }

    public Text text() {
        return text;
    }
}
