package io.ringmq.broker.call;

import io.ringmq.broker.call.ClientEndpoint.Query;
import io.ringmq.broker.call.ClientEndpoint.Response;
import io.ringmq.broker.call.ClientEndpoint.TransactionCheck;
import io.ringmq.remoting.body.MessageQueue;
import io.ringmq.remoting.body.OffsetBodies.ResetOffsetBody;
import io.ringmq.remoting.body.OffsetBodies.ResetOffsetListBody;
import io.ringmq.remoting.header.GroupHeaders.NotifyConsumerIdsChangedHeader;
import io.ringmq.remoting.header.OffsetHeaders.ResetOffsetHeader;
import io.ringmq.remoting.header.TransactionHeaders.CheckTransactionStateHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.Language;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.transport.Connection;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A client of the remoting protocol. It is a value object, so no table is needed to map connections to endpoints. */
public record RemotingEndpoint(Connection connection) implements ClientEndpoint {
    @Override
    public String id() {
        return connection.id();
    }

    @Override
    public InetSocketAddress address() {
        return connection.remote();
    }

    @Override
    public String hostAndPort() {
        return connection.remoteAddress();
    }

    @Override
    public boolean isOpen() {
        return connection.isOpen();
    }

    @Override
    public void membersChanged(String group) {
        connection.sendOneway(
                Command.request(RequestCode.NOTIFY_CONSUMER_IDS_CHANGED, new NotifyConsumerIdsChangedHeader(group))
                        .oneway());
    }

    /** Makes a consumer drop what it has pulled from a queue, and continue at an offset. */
    public void resetOffset(String group, MessageQueue queue, long offset, Language language) {
        ResetOffsetHeader header = new ResetOffsetHeader(group, queue.topic(), queue.queueId(), offset, -1, true);
        Map<MessageQueue, Long> offsets = Map.of(queue, offset);
        connection.sendOneway(Command.request(RequestCode.RESET_CONSUMER_CLIENT_OFFSET, header)
                .withBody(
                        language == Language.CPP
                                ? new ResetOffsetListBody(offsets).encode()
                                : new ResetOffsetBody(offsets).encode())
                .oneway());
    }

    @Override
    public boolean checkTransaction(String ring, TransactionCheck check) {
        CheckTransactionStateHeader header = new CheckTransactionStateHeader(
                check.topic(),
                check.number(),
                check.physicalOffset(),
                check.messageId(),
                check.transactionId(),
                check.offsetMessageId());
        connection.sendOneway(Command.request(RequestCode.CHECK_TRANSACTION_STATE, header)
                .withBody(check.message())
                .oneway());
        return true;
    }

    @Override
    public CompletableFuture<Response> query(
            Query query, Map<String, String> arguments, ByteBuffer message, long timeoutMs) {
        int code = switch (query) {
            case RUNNING_INFO -> RequestCode.GET_CONSUMER_RUNNING_INFO;
            case PROGRESS -> RequestCode.GET_CONSUMER_STATUS_FROM_CLIENT;
            case CONSUME -> RequestCode.CONSUME_MESSAGE_DIRECTLY;
        };
        return toResponse(connection.invoke(Command.request(code, arguments).withBody(message), timeoutMs));
    }

    @Override
    public CompletableFuture<Response> pushReply(Map<String, String> fields, ByteBuffer body, long timeoutMs) {
        Command push = Command.request(RequestCode.PUSH_REPLY_MESSAGE_TO_CLIENT, fields);
        return toResponse(connection.invoke(push.withBody(body), timeoutMs));
    }

    /**
     * Converts a remoting response to a client's response. A failure is propagated unchanged, whereas {@code thenApply}
     * would wrap it.
     */
    public static CompletableFuture<Response> toResponse(CompletableFuture<Command> invocation) {
        CompletableFuture<Response> result = new CompletableFuture<>();
        invocation.whenComplete((response, failure) -> {
            if (response == null) {
                result.completeExceptionally(failure);
            } else {
                result.complete(new Response(response.code(), response.remark(), response.fields(), response.body()));
            }
        });
        return result;
    }
}
