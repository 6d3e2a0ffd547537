package io.ringmq.chaos.greedy;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.MessagingServiceGrpc;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.ringmq.chaos.greedy.GrpcLine.Answer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The {@link Pressure} of a generator for gRPC. */
final class GrpcBout implements Pressure {
    private static final int SLOW_READERS = 48;
    private static final int SLOW_READER_CALLS = 8;
    private static final int IDLE_LINES = 10;
    private static final int SWARM_LINES = 16;

    /** A node of 256 MiB takes 1,638 connections of gRPC. Beyond that it closes everybody's new ones, as its limits say. */
    private static final int CROWD_LINES = 1_200;

    private static final int WINDOW = 8;
    private static final long IMPATIENT_MS = 100;

    /** A flooding line has no more under way. */
    private static final int LINE_BYTES = 8 << 20;

    /** Of all calls that are held: the library copies each request. */
    private static final int HELD_BYTES = 192 << 20;

    /** Field 2047, which no message has, with the number 0. */
    private static final byte[] UNKNOWN_FIELD = {(byte) 0xf8, 0x7f, 0};

    private final Lines lines;
    private final GrpcGreed greed;
    private final Supplier<? extends Message> requests;
    private final Manner manner;
    private final BiFunction<Integer, Boolean, GrpcLine> connect;
    private final List<GrpcLine> open = new ArrayList<>();
    private final List<AtomicInteger> underWay = new ArrayList<>();
    private final Map<Code, Integer> answers = new ConcurrentSkipListMap<>();
    private volatile @Nullable Answer failure;
    private volatile boolean isClosed;
    private int clients;

    /** @param connect opens the line with a number: to a node of its own, or else to the one that all share */
    GrpcBout(
            Lines lines,
            GrpcGreed greed,
            Supplier<? extends Message> requests,
            Manner manner,
            BiFunction<Integer, Boolean, GrpcLine> connect) {
        this.lines = lines;
        this.greed = greed;
        this.requests = requests;
        this.manner = manner;
        this.connect = connect;
    }

    @Override
    public void begin() {
        switch (manner) {
            case SLOW_READING -> hold(SLOW_READERS, SLOW_READER_CALLS);
            case SWARM -> hold(SWARM_LINES, Limit.GRPC_CALLS.value());
            case CROWD -> hold(CROWD_LINES, 1);
            case SLOW_WRITING -> idle();
            case FLOOD, ONE_WAY, PADDED -> {
                for (int i = 0; i < Callers.MIGHTY; i++) {
                    open.add(connect.apply(i, true));
                    underWay.add(new AtomicInteger());
                }
            }
        }
    }

    private void hold(int count, int calls) {
        ByteString shared = requests.get().toByteString();
        int all = Math.min(count * calls, HELD_BYTES / Math.max(1, shared.size()));
        boolean own = (long) all * shared.size() < LINE_BYTES;
        for (int i = 0; i < all; i++) {
            if (i < count) {
                open.add(connect.apply(i, false));
            }
            String client = clientId(manner == Manner.SLOW_READING ? i % count : clients++);
            open.get(i % count)
                    .hold(greed.method(), client, own ? requests.get().toByteString() : shared);
        }
    }

    private void idle() {
        for (int i = 0; i < IDLE_LINES; i++) {
            open.add(connect.apply(i, false));
            for (int call = 0; call < Limit.GRPC_CALLS.value(); call++) {
                open.get(i).hold(greed.method(), clientId(clients++), null);
            }
        }
    }

    private static String clientId(int number) {
        return Draw.padded("greedy@" + number, Limit.CLIENT_ID_CHARS.value());
    }

    @Override
    public void turn() {
        for (int i = 0; i < underWay.size(); i++) {
            for (int sent = 0; sent < WINDOW && underWay.get(i).get() < LINE_BYTES; sent++) {
                ask(i);
            }
        }
        lines.turn();
    }

    private void ask(int line) {
        ByteString request = requests.get().toByteString();
        ByteString sent = manner == Manner.PADDED ? padded(request) : request;
        int share = Math.max(sent.size(), LINE_BYTES / WINDOW);
        underWay.get(line).addAndGet(share);
        open.get(line)
                .ask(
                        greed.method(),
                        clientId(manner == Manner.PADDED ? clients++ : line),
                        sent,
                        manner == Manner.ONE_WAY ? IMPATIENT_MS : GrpcAsker.ANSWER_TIMEOUT_MS)
                .thenAccept(answer -> {
                    underWay.get(line).addAndGet(-share);
                    heard(answer);
                });
    }

    private void heard(Answer answer) {
        if (!isClosed) {
            answers.merge(answer.code(), 1, Integer::sum);
            if (answer.isFailure()) {
                failure = answer;
            }
        }
    }

    /** Up to the bound of its RPC, or by half of what a send may have beside its bodies. */
    private ByteString padded(ByteString request) {
        int room = Limit.GRPC_REQUEST_BYTES.value() - request.size();
        if (greed.method().equals(MessagingServiceGrpc.getSendMessageMethod())) {
            room = Limit.GRPC_PROPERTIES_BYTES.value() / 2;
        } else if (greed.method().equals(MessagingServiceGrpc.getTelemetryMethod())) {
            room = Limit.GRPC_COMMAND_BYTES.value() - request.size();
        }
        byte[] padding = new byte[Math.max(0, room - room % UNKNOWN_FIELD.length)];
        for (int at = 0; at < padding.length; at++) {
            padding[at] = UNKNOWN_FIELD[at % UNKNOWN_FIELD.length];
        }
        return request.concat(UnsafeByteOperations.unsafeWrap(padding));
    }

    /** The generators of remoting fill the same tables to their ends. */
    @Override
    public boolean hasFilled() {
        return false;
    }

    @Override
    public Optional<String> failure() {
        return Optional.ofNullable(failure).map(Answer::describe);
    }

    @Override
    public Map<Code, Integer> answers() {
        return answers;
    }

    @Override
    public void close() {
        isClosed = true;
        open.forEach(GrpcLine::close);
    }
}
