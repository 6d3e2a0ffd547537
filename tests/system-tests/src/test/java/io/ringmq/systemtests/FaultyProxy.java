package io.ringmq.systemtests;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A TCP proxy on loopback in front of an HTTP server, which makes that server unreachable, slow, stalled or busy. */
final class FaultyProxy implements AutoCloseable {
    private static final int CHUNK_BYTES = 16 << 10;
    private static final long SLOW_CHUNK_MS = 100;
    private static final Pattern CONTENT_LENGTH = Pattern.compile("(?i)content-length: (\\d+)");

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final int serverPort;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final AtomicInteger affected = new AtomicInteger();
    private final AtomicLong bytesUntilStall = new AtomicLong();
    private final AtomicLong responseBytes = new AtomicLong();
    private volatile Fault fault = Fault.NONE;
    private volatile long delayNanos;

    enum Fault {
        NONE,
        /** Every connection is reset. */
        UNREACHABLE,
        /** Each direction of a connection carries at most 160 KiB a second. */
        SLOW,
        /** The connections stay open, and carry no more bytes. */
        STALLED,
        /** Every request gets status 503. */
        BUSY
    }

    FaultyProxy(int serverPort) throws IOException {
        this.serverPort = serverPort;
        inBackground(() -> {
            while (!listener.isClosed()) {
                Socket client = listener.accept();
                sockets.add(client);
                inBackground(() -> serve(client), client);
            }
        });
    }

    int port() {
        return listener.getLocalPort();
    }

    /** Replaces the fault, and closes all connections. */
    void inject(Fault next) {
        stallAfter(0);
        fault = next;
        affected.set(0);
        sockets.forEach(this::close);
    }

    /** Stalls once this many more bytes have passed, which is in the middle of a request or response. */
    void stallAfter(long bytes) {
        bytesUntilStall.set(bytes);
        fault = Fault.STALLED;
    }

    /** Delays every GET, as the time to the first byte does in a distant store. */
    void delayRequests(Duration delay) {
        delayNanos = delay.toNanos();
    }

    /** Returns how often the current fault has hit a connection. */
    int affected() {
        return affected.get();
    }

    /** Returns the bytes that the server has sent to clients. */
    long responseBytes() {
        return responseBytes.get();
    }

    private void serve(Socket client) throws IOException {
        switch (fault) {
            case UNREACHABLE -> {
                affected.incrementAndGet();
                client.setSoLinger(true, 0);
            }
            case BUSY -> {
                affected.incrementAndGet();
                refuse(client);
            }
            default -> {
                Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort);
                sockets.add(server);
                inBackground(() -> forward(server, client, responseBytes), client, server);
                forward(client, server, new AtomicLong());
                server.shutdownOutput();
            }
        }
    }

    private static void refuse(Socket client) throws IOException {
        InputStream in = client.getInputStream();
        StringBuilder head = new StringBuilder();
        for (int next = in.read(); next >= 0; next = in.read()) {
            if (head.append((char) next).indexOf("\r\n\r\n") >= 0) {
                break;
            }
        }
        Matcher length = CONTENT_LENGTH.matcher(head);
        if (length.find() && head.indexOf("100-continue") < 0) {
            in.skipNBytes(Long.parseLong(length.group(1)));
        }
        String body = "<Error><Code>SlowDown</Code><Message>Please reduce your request rate.</Message></Error>";
        client.getOutputStream()
                .write(("HTTP/1.1 503 Slow Down\r\nConnection: close\r\nContent-Length: " + body.length() + "\r\n\r\n"
                                + body)
                        .getBytes(StandardCharsets.US_ASCII));
    }

    private void forward(Socket from, Socket to, AtomicLong forwarded) throws IOException {
        // Otherwise the last chunk of a response can wait 40 ms for an acknowledgement.
        to.setTcpNoDelay(true);
        byte[] chunk = new byte[CHUNK_BYTES];
        for (int read = from.getInputStream().read(chunk);
                read >= 0;
                read = from.getInputStream().read(chunk)) {
            if (fault == Fault.SLOW) {
                affected.incrementAndGet();
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(SLOW_CHUNK_MS));
            } else if (fault == Fault.STALLED && bytesUntilStall.addAndGet(-read) < 0) {
                affected.incrementAndGet();
                while (!from.isClosed()) {
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(SLOW_CHUNK_MS));
                }
            }
            if (delayNanos > 0
                    && new String(chunk, 0, Math.min(read, 5), StandardCharsets.US_ASCII).startsWith("GET /")) {
                LockSupport.parkNanos(delayNanos);
            }
            to.getOutputStream().write(chunk, 0, read);
            forwarded.addAndGet(read);
        }
    }

    private interface SocketTask {
        void run() throws IOException;
    }

    /** Runs a task on a thread of its own, and then closes the sockets. */
    private void inBackground(SocketTask task, Socket... owned) {
        Thread thread = new Thread(
                () -> {
                    try {
                        task.run();
                    } catch (IOException expected) {
                        // A peer or a new fault has closed the connection.
                    } finally {
                        for (Socket socket : owned) {
                            close(socket);
                        }
                    }
                },
                "faulty-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    private void close(Socket socket) {
        sockets.remove(socket);
        try {
            socket.close();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        sockets.forEach(this::close);
    }
}
