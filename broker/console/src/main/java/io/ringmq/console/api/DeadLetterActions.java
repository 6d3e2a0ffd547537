package io.ringmq.console.api;

import static io.ringmq.console.cluster.Phrase.arg;

import io.ringmq.console.api.ClusterChange.RingResult;
import io.ringmq.console.cluster.ApiException;
import io.ringmq.console.cluster.Phrase;
import io.ringmq.console.cluster.RequestScopedClient;
import io.ringmq.remoting.body.DeadLetterStateBody;
import io.ringmq.remoting.cluster.Reply;
import io.ringmq.remoting.header.DeadLetterHeaders.DeadLetterHeader;
import io.ringmq.remoting.header.DeadLetterHeaders.HandleDeadLettersHeader;
import io.ringmq.remoting.header.DeadLetterHeaders.HandleDeadLettersResponseHeader;
import io.ringmq.remoting.header.DeadLetterHeaders.InspectDeadLettersHeader;
import io.ringmq.remoting.header.DeadLetterHeaders.ResendResponseHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.server.inspect.Queries;
import io.ringmq.server.inspect.RecordJson;
import io.ringmq.server.text.Text;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The endpoints that resend and dismiss dead letters. Thread-safe. */
final class DeadLetterActions {
    /** Selected dead letters that have not been processed within this time are left open. */
    private static final long SELECTED_TIME_LIMIT_MS = 20_000;

    /** A bulk call starts no further batch after this time, and reports how many dead letters remain. */
    private static final long BULK_TIME_LIMIT_MS = 2_000;

    private final LongSupplier nowMs;
    private final LongSupplier uptimeMs;

    record Results(List<Result> results) implements AuditedResult {
        private long succeeded() {
            return results.stream().filter(result -> result.error() == null).count();
        }

        @Override
        public boolean hadEffect() {
            return succeeded() > 0;
        }

        @Override
        public String outcome() {
            long open = results.stream().filter(Result::leftOpen).count();
            return "handled " + (succeeded() - open) + " of " + results.size()
                    + (open == 0 ? "" : "; resent and left open " + open);
        }
    }

    /**
     * The result for one dead letter. {@code leftOpen} means that it was resent, but its ring had no capacity left to
     * mark it as handled.
     */
    record Result(
            String ring,
            @RecordJson.Int64 long position,
            @Nullable Text error,
            boolean leftOpen) {}

    /**
     * The progress of a bulk operation.
     *
     * @param until the latest store time to include, to be passed to the next call
     * @param remaining the number of dead letters left, or null if a ring failed
     */
    record BulkProgress(
            boolean done,
            long until,
            long handled,
            @Nullable Long remaining,
            List<RingResult> rings) implements AuditedResult {
        @Override
        public boolean hadEffect() {
            return handled > 0 || remaining != null;
        }

        @Override
        public String outcome() {
            return "handled " + handled + "; " + new ClusterChange(done, rings).outcome();
        }
    }

    private record MessageLocation(String ring, long position, boolean ifOpen) {}

    DeadLetterActions(LongSupplier nowMs, LongSupplier uptimeMs) {
        this.nowMs = nowMs;
        this.uptimeMs = uptimeMs;
    }

    Results resend(RequestScopedClient client, Parameters params) {
        return handleSelected(client, params, RequestCode.RESEND_DEAD_LETTER);
    }

    Results dismiss(RequestScopedClient client, Parameters params) {
        return handleSelected(client, params, RequestCode.DISMISS_DEAD_LETTER);
    }

    /**
     * Handles the selected dead letters sequentially, so that they arrive in the given order and the updates that mark
     * them do not conflict.
     */
    private Results handleSelected(RequestScopedClient client, Parameters params, int code) {
        String group = params.text("group");
        List<MessageLocation> locations = params.objects("messages", "ring", "position", "ifOpen").stream()
                .map(message -> new MessageLocation(
                        client.topology().ring(message.text("ring")).name(),
                        message.number("position", 0, Long.MAX_VALUE),
                        message.flag("ifOpen")))
                .distinct()
                .toList();
        long endMs = uptimeMs.getAsLong() + SELECTED_TIME_LIMIT_MS;
        Map<String, Text> unavailableRings = new HashMap<>();
        List<Result> results = new ArrayList<>();
        for (MessageLocation location : locations) {
            Text error = uptimeMs.getAsLong() > endMs ? Phrase.BUSY.with() : unavailableRings.get(location.ring());
            boolean leftOpen = false;
            if (error == null) {
                Command request = Command.request(code, new DeadLetterHeader(group, location.position()))
                        .withField(Queries.ONLY_OPEN, Boolean.toString(location.ifOpen()));
                Reply reply = client.sendToLeader(location.ring(), request).join();
                error = error(reply, location);
                leftOpen = ResendResponseHeader.parse(Command.request(code, reply.fields()))
                        .leftOpen();
                boolean isTransient =
                        reply.code() == ResponseCode.SERVICE_NOT_AVAILABLE || reply.code() == ResponseCode.SYSTEM_BUSY;
                if (isTransient && error != null) {
                    unavailableRings.put(location.ring(), error);
                }
            }
            results.add(new Result(location.ring(), location.position(), error, leftOpen));
        }
        return new Results(results);
    }

    private static @Nullable Text error(Reply reply, MessageLocation location) {
        return switch (reply.code()) {
            case ResponseCode.SUCCESS -> null;
            case ResponseCode.QUERY_NOT_FOUND ->
                Phrase.NOT_FOUND.with(arg("kind", "message"), arg("name", location.position()));
            default -> ApiException.of(reply).text();
        };
    }

    BulkProgress resendAll(RequestScopedClient client, Parameters params) {
        return handleAll(client, params, true);
    }

    BulkProgress dismissAll(RequestScopedClient client, Parameters params) {
        return handleAll(client, params, false);
    }

    private BulkProgress handleAll(RequestScopedClient client, Parameters params, boolean resend) {
        HandleDeadLettersHeader header =
                new HandleDeadLettersHeader(params.group("group"), resend, params.time("until", nowMs.getAsLong()));
        return params.flag("dryRun") ? preview(client, header) : handleInBatches(client, header);
    }

    private static BulkProgress preview(RequestScopedClient client, HandleDeadLettersHeader all) {
        Command request = Command.request(
                RequestCode.INSPECT_DEAD_LETTERS, new InspectDeadLettersHeader(all.consumerGroup(), all.untilMs()));
        Map<String, Reply> replies = ClusterChange.sendToLeaders(client, client.ringNames(), ring -> request);
        ClusterChange result = ClusterChange.requireAnySuccess(replies);
        Long open = result.done()
                ? replies.values().stream()
                        .mapToLong(reply ->
                                DeadLetterStateBody.decode(reply.body()).open())
                        .sum()
                : null;
        return new BulkProgress(false, all.untilMs(), 0, open, result.rings());
    }

    private BulkProgress handleInBatches(RequestScopedClient client, HandleDeadLettersHeader all) {
        Command request = Command.request(RequestCode.HANDLE_DEAD_LETTERS, all);
        long endMs = uptimeMs.getAsLong() + BULK_TIME_LIMIT_MS;
        Map<String, Reply> last = new TreeMap<>();
        List<String> unfinished = client.ringNames();
        long handled = 0;
        do {
            Map<String, Reply> replies = ClusterChange.sendToLeaders(client, unfinished, ring -> request);
            last.putAll(replies);
            handled += replies.values().stream()
                    .mapToLong(reply -> parseBatchResponse(reply).handled())
                    .sum();
            unfinished = replies.entrySet().stream()
                    .filter(ring -> parseBatchResponse(ring.getValue()).remaining() > 0)
                    .map(Map.Entry::getKey)
                    .toList();
        } while (!unfinished.isEmpty() && uptimeMs.getAsLong() < endMs);
        ClusterChange change = handled > 0 ? ClusterChange.fromReplies(last) : ClusterChange.requireAnySuccess(last);
        long remaining = last.values().stream()
                .mapToLong(reply -> parseBatchResponse(reply).remaining())
                .sum();
        return new BulkProgress(
                change.done() && remaining == 0,
                all.untilMs(),
                handled,
                change.done() ? remaining : null,
                change.rings());
    }

    private static HandleDeadLettersResponseHeader parseBatchResponse(Reply reply) {
        return reply.succeeded()
                ? HandleDeadLettersResponseHeader.parse(
                        Command.request(RequestCode.HANDLE_DEAD_LETTERS, reply.fields()))
                : new HandleDeadLettersResponseHeader(0, 0);
    }
}
