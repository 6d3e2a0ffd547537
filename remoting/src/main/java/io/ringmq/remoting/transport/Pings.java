package io.ringmq.remoting.transport;

import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The pings of one connection. The transport responds to a ping immediately, before any gate or handler, so the
 * response follows all responses written before it. A ping also requests progress reports: one-way pings with the
 * opaque of the last request read, which are sent while bytes keep arriving. A ping can also ask whether the peer accepts {@linkplain BodyCompression compressed bodies}. Confined to the event loop.
 */
final class Pings {
    private static final Command PING = Command.request(RequestCode.PING, Map.of());

    /** The opaque of pings, which no call uses. */
    static final int OPAQUE = 0;

    private static final Map<String, String> COMPRESSION = Map.of("compression", "zstd");

    private final Consumer<Command> peer;
    private boolean everSent;
    private boolean inFlight;
    private boolean supported = true;
    private long sentNanos;

    private boolean reportsRequested;
    private int lastOpaqueRead;
    private boolean compressionRequested;
    private boolean compressionAccepted;

    Pings(Consumer<Command> peer) {
        this.peer = peer;
    }

    /** Sends a ping, unless one is in flight or the peer does not support pings. */
    void send(long nowNanos) {
        send(PING, nowNanos);
    }

    private boolean send(Command ping, long nowNanos) {
        if (!supported || inFlight) {
            return false;
        }
        everSent = true;
        inFlight = true;
        sentNanos = nowNanos;
        peer.accept(ping.withOpaque(OPAQUE));
        return true;
    }

    /** Returns whether the peer has accepted compressed bodies, and asks it once. */
    boolean acceptsCompression(long nowNanos) {
        if (!compressionRequested) {
            compressionRequested = !BodyCompression.isAvailable() || send(PING.withFields(COMPRESSION), nowNanos);
        }
        return compressionAccepted;
    }

    private static boolean namesCompression(Command command) {
        return command.fields().entrySet().containsAll(COMPRESSION.entrySet());
    }

    /** Requests progress reports from the peer for everything written from now on. */
    void requestReports(long nowNanos) {
        if (!everSent) {
            send(nowNanos);
        }
    }

    /**
     * Shows a server that the client is alive. A one-way ping has no response that could be delayed behind a transfer.
     */
    void keepAlive() {
        if (supported) {
            peer.accept(PING.oneway());
        }
    }

    /**
     * Returns whether a response belongs to the ping in flight. A peer that refuses a ping gets no further pings,
     * because it may log each refusal.
     */
    boolean complete(Command response) {
        if (!inFlight || response.opaque() != OPAQUE) {
            return false;
        }
        inFlight = false;
        supported = response.code() == ResponseCode.SUCCESS;
        compressionAccepted |= supported && compressionRequested && namesCompression(response);
        return true;
    }

    /**
     * Notes the response to a call. If the call began after the ping in flight, the peer ignores pings, as early releases of RocketMQ 4
     * ignore every unknown request.
     */
    void responded(long callStartNanos) {
        if (inFlight && callStartNanos - sentNanos > 0) {
            inFlight = false;
            supported = false;
        }
    }

    boolean isSupported() {
        return supported;
    }

    boolean isInFlight() {
        return inFlight;
    }

    /** Returns the time at which the last ping was sent. */
    long sentNanos() {
        return sentNanos;
    }

    /** Responds to a ping from the peer. */
    void respond(Command ping) {
        reportsRequested = true;
        Command response = ping.reply(ResponseCode.SUCCESS, null);
        peer.accept(
                namesCompression(ping) && BodyCompression.isAvailable() ? response.withFields(COMPRESSION) : response);
    }

    /** Records a completely received request from the peer. */
    void read(Command request) {
        if (!request.isOneway()) {
            lastOpaqueRead = request.opaque();
        }
    }

    /** Reports the last request read to a peer that has sent a ping. */
    void report() {
        if (reportsRequested) {
            peer.accept(PING.withOpaque(lastOpaqueRead).oneway());
        }
    }
}
