package io.ringmq.raft.install;

import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import io.ringmq.raft.rpc.CopyChannel;
import io.ringmq.raft.stats.OldDataPacer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Requests the parts of a copy at a limited rate. Not thread-safe. */
final class CopyClient implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(CopyClient.class);

    static final int PART_BYTES = 1 << 20;

    /** Only one part is in flight at a time, so each part costs a round trip and several thread switches. */
    private static final int LARGEST_PART_BYTES = 4 << 20;

    private static final int PARTS_PER_SECOND = 16;
    private static final int TIMEOUT_S = 30;
    private static final int CONNECT_TIMEOUT_S = 5;
    private static final long NO_SESSION = 0;

    private final String group;
    private final CopyChannel channel;
    private final CopyRateLimiter rateLimiter;
    private long session = NO_SESSION;

    /** Whether the source has asked for a pause. Small parts then delay its producers less. */
    private boolean isPaced;

    CopyClient(String group, CopyChannel channel, CopyRateLimiter rateLimiter) {
        this.group = group;
        this.channel = channel;
        this.rateLimiter = rateLimiter;
    }

    /** Opens a session. */
    CopyOffer open() throws IOException, InterruptedException {
        if (!rateLimiter.await(channel::isEstablished, TimeUnit.SECONDS.toMillis(CONNECT_TIMEOUT_S))) {
            throw new IOException("no connection within " + CONNECT_TIMEOUT_S + " s");
        }
        CopyOffer offer = CopyOffer.decode(data(await(send(CopyOffer.OPEN, 0, 0))));
        session = offer.session();
        return offer;
    }

    /** Requests frames, starting at an entry. */
    CompletableFuture<GetFileResponse> log(long fromIndex) {
        return send(CopyOffer.LOG, fromIndex, isPaced ? PART_BYTES : logPartBytes());
    }

    private int logPartBytes() {
        return (int)
                Math.max(PART_BYTES, Math.min(LARGEST_PART_BYTES, rateLimiter.bytesPerSecond() / PARTS_PER_SECOND));
    }

    /** Returns a part of a state file. */
    ByteBuffer state(String name, long offset) throws IOException, InterruptedException {
        return awaitPart(send(CopyOffer.STATE + name, offset, PART_BYTES));
    }

    /** Reports a checksum mismatch in a file, so that the source verifies its snapshot. */
    void reportDamage() throws IOException, InterruptedException {
        await(send(CopyOffer.DAMAGED, 0, 0));
    }

    /** Lets the source verify a pack, which it repairs if need be, and returns whether it was intact. */
    boolean verifyPack(String name) throws IOException, InterruptedException {
        return await(send(CopyOffer.DAMAGED_PACK + name, 0, 0)).getEof();
    }

    /** Lets the source delete its log during this session. */
    void releaseLog() throws IOException, InterruptedException {
        await(send(CopyOffer.RELEASE, 0, 0));
    }

    /** Ends the session, so that the source releases its resources. */
    void end() throws IOException, InterruptedException {
        await(send(CopyOffer.CLOSE, 0, 0));
        session = NO_SESSION;
    }

    /** Waits for a requested part, and then as long as the rate limit and the source require. */
    ByteBuffer awaitPart(CompletableFuture<GetFileResponse> pending) throws IOException, InterruptedException {
        GetFileResponse part = await(pending);
        ByteBuffer bytes = data(part);
        isPaced = part.getReadSize() > 0;
        rateLimiter.acquire(bytes.remaining(), Math.min(part.getReadSize(), OldDataPacer.MAX_DELAY_MS));
        return bytes;
    }

    private CompletableFuture<GetFileResponse> send(String resource, long offset, int count) {
        return channel.read(GetFileRequest.newBuilder()
                .setFilename(group + "/" + resource)
                .setReaderId(session)
                .setOffset(offset)
                .setCount(count)
                .build());
    }

    private static GetFileResponse await(CompletableFuture<GetFileResponse> pending)
            throws IOException, InterruptedException {
        try {
            return pending.get(TIMEOUT_S, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new IOException(e.getCause() == null ? e : e.getCause());
        } catch (TimeoutException e) {
            throw new IOException("no response within " + TIMEOUT_S + " s", e);
        }
    }

    private static ByteBuffer data(GetFileResponse response) {
        return response.getData().asReadOnlyByteBuffer();
    }

    /**
     * Ends the session if it is still open, as after an aborted copy. Otherwise repeated attempts would soon use up the
     * source's session limit. It does not wait; if the request is lost, the session expires at the source.
     */
    @Override
    public void close() {
        if (session != NO_SESSION) {
            send(CopyOffer.CLOSE, 0, 0).whenComplete((response, failure) -> {
                if (failure != null) {
                    LOG.debug("Group {}: session {} was not closed by request", group, session, failure);
                }
            });
        }
        channel.close();
    }
}
