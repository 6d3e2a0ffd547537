package io.ringmq.console.cluster;

import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.ResponseCode;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a request to a node.
 *
 * @param code the response code, or SERVICE_NOT_AVAILABLE if there was no response
 * @param remark the reason for a failure
 * @param unanswered whether the request may have reached the node without a response coming back
 */
public record NodeReply(int code, String remark, Map<String, String> fields, ByteBuffer body, boolean unanswered) {
    static NodeReply noResponse(String reason) {
        return new NodeReply(ResponseCode.SERVICE_NOT_AVAILABLE, reason, Map.of(), Command.EMPTY_BODY, true);
    }

    static NodeReply unsent(String reason) {
        return new NodeReply(ResponseCode.SERVICE_NOT_AVAILABLE, reason, Map.of(), Command.EMPTY_BODY, false);
    }

    static NodeReply of(@Nullable Command response, @Nullable Throwable failure) {
        if (response != null) {
            return new NodeReply(
                    response.code(),
                    Objects.requireNonNullElse(response.remark(), "code " + response.code()),
                    response.fields(),
                    response.body(),
                    false);
        }
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return noResponse(cause == null || cause.getMessage() == null ? "no answer in time" : cause.getMessage());
    }

    public boolean succeeded() {
        return code == ResponseCode.SUCCESS;
    }

    /** Returns whether the node was too busy for the request. A full budget has the same code, but needs an operator. */
    public boolean isOverloaded() {
        return code == ResponseCode.SYSTEM_BUSY
                && (remark.startsWith("[OVERLOAD]") || remark.startsWith("[REJECTREQUEST]"));
    }

    /**
     * Returns the API error for a change that failed in a ring. If the error is "unavailable", the ring may have
     * applied the change anyway.
     */
    public ApiException failure(String ring) {
        return switch (isOverloaded() ? ResponseCode.SERVICE_NOT_AVAILABLE : code) {
            case ResponseCode.NO_PERMISSION -> ApiException.forbidden(remark);
            case ResponseCode.SERVICE_NOT_AVAILABLE, ResponseCode.SYSTEM_ERROR ->
                ApiException.unavailable(ring + ": " + remark);
            case ResponseCode.REQUEST_CODE_NOT_SUPPORTED ->
                ApiException.refused(ring + " cannot do this until it is upgraded: " + remark.strip());
            default -> ApiException.refused(remark);
        };
    }

    /** Returns whether the ring reported that the requested object does not exist. */
    public boolean isNotFound() {
        return code == ResponseCode.TOPIC_NOT_EXIST
                || code == ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST
                || code == ResponseCode.QUERY_NOT_FOUND;
    }
}
