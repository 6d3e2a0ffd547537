package io.ringmq.console.cluster;

import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.ResponseCode;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * What came of a request to a node.
 *
 * @param code of the response; SERVICE_NOT_AVAILABLE also if there was none
 * @param remark why it failed
 * @param unanswered whether the request may have reached the node, and no response came
 */
public record Reply(int code, String remark, Map<String, String> fields, ByteBuffer body, boolean unanswered) {
    static Reply none(String why) {
        return new Reply(ResponseCode.SERVICE_NOT_AVAILABLE, why, Map.of(), Command.EMPTY_BODY, true);
    }

    static Reply unsent(String why) {
        return new Reply(ResponseCode.SERVICE_NOT_AVAILABLE, why, Map.of(), Command.EMPTY_BODY, false);
    }

    static Reply of(@Nullable Command answer, @Nullable Throwable failure) {
        if (answer != null) {
            return new Reply(
                    answer.code(),
                    Objects.requireNonNullElse(answer.remark(), "code " + answer.code()),
                    answer.fields(),
                    answer.body(),
                    false);
        }
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return none(cause == null || cause.getMessage() == null ? "no answer in time" : cause.getMessage());
    }

    public boolean succeeded() {
        return code == ResponseCode.SUCCESS;
    }

    /** Why a ring has not made a change. If it is "unavailable", the ring may have made it nevertheless. */
    public ApiException failure(String ring) {
        return switch (code) {
            case ResponseCode.NO_PERMISSION -> ApiException.forbidden(remark);
            case ResponseCode.SERVICE_NOT_AVAILABLE, ResponseCode.SYSTEM_ERROR ->
                ApiException.unavailable(ring + ": " + remark);
            case ResponseCode.REQUEST_CODE_NOT_SUPPORTED ->
                ApiException.refused(ring + " cannot do this until it is upgraded: " + remark.strip());
            default -> ApiException.refused(remark);
        };
    }

    /** Whether the ring has answered that it has no such thing. */
    public boolean foundNothing() {
        return code == ResponseCode.TOPIC_NOT_EXIST
                || code == ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST
                || code == ResponseCode.QUERY_NOT_FOUND;
    }
}
