package io.ringmq.broker.kv;

import io.ringmq.broker.feature.ClientEndpoint;
import io.ringmq.broker.feature.Proposals;
import io.ringmq.broker.feature.RingRuntime;
import io.ringmq.broker.feature.WaitingRequests;
import io.ringmq.remoting.body.TableBodies.Page;
import io.ringmq.remoting.header.TableHeaders.ChangesHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.RequestHandler;
import io.ringmq.remoting.transport.Responder;

/**
 * GET_TABLE_CHANGES (9203), on any replica: answers with changes as soon as there is one with the prefix, or with the revision that was
 * reached when the time is up. The broker keeps nothing for a watcher between its requests. Thread-safe.
 */
final class ChangesHandler implements RequestHandler {
    private static final long MAX_WAIT_MS = 30_000;

    private final Proposals proposals;
    private final TableChanges changes;
    private final RingRuntime runtime;
    private final WaitingRequests<String, Poll> waiting;

    ChangesHandler(Proposals proposals, TableChanges changes, WaitingRequests.Bounds bounds, RingRuntime runtime) {
        this.proposals = proposals;
        this.changes = changes;
        this.runtime = runtime;
        // All watchers of a ring may well watch the same table.
        waiting = new WaitingRequests<>(
                new WaitingRequests.Bounds(bounds.inTotal(), bounds.inTotal()), runtime.timer(), runtime.executor());
    }

    @Override
    public void handle(Command request, Responder responder) {
        ChangesHeader header = ChangesHeader.parse(request);
        Reading reading = new Reading(request, responder, runtime.executor());
        long deadlineMs = nowMs() + Math.max(0, Math.min(header.waitMs(), MAX_WAIT_MS));
        reading.afterBarrier(proposals, new Poll(reading, header, deadlineMs, header.after())::attempt);
    }

    /** Wakes those who wait for a change up to a revision. */
    void changed(String table, long revision) {
        waiting.wake(table, poll -> poll.after < revision);
    }

    void disconnected(ClientEndpoint client) {
        waiting.disconnected(client);
    }

    private long nowMs() {
        return runtime.uptimeMs().getAsLong();
    }

    private final class Poll implements WaitingRequests.Held {
        private final Reading reading;
        private final ChangesHeader header;
        private final long deadlineMs;
        private final long after;

        Poll(Reading reading, ChangesHeader header, long deadlineMs, long after) {
            this.reading = reading;
            this.header = header;
            this.deadlineMs = deadlineMs;
            this.after = after;
        }

        void attempt() {
            Page page;
            try {
                page = changes.read(header.topic(), header.tableId(), header.prefix(), after);
            } catch (TableChanges.GapException gap) {
                reading.reply(ResponseCode.PULL_OFFSET_MOVED, String.valueOf(gap.getMessage()));
                return;
            }
            long holdMs = deadlineMs - nowMs();
            if (!page.rows().isEmpty() || page.more() || holdMs <= 0) {
                reading.answer(page.encode(), this::attempt);
            } else if (waiting.hold(
                    header.topic(), holdMs, reading.call(), new Poll(reading, header, deadlineMs, page.revision()))) {
                // A change may have come since the read.
                changed(header.topic(), changes.revision(header.topic()));
            } else {
                reading.busy(WaitingRequests.FULL);
            }
        }

        @Override
        public void woken() {
            reading.guarded(this::attempt);
        }

        @Override
        public void timedOut() {
            reading.guarded(new Poll(reading, header, nowMs(), after)::attempt);
        }
    }
}
