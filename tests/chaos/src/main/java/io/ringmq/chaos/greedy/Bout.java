package io.ringmq.chaos.greedy;

import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.CommandCodec;
import io.ringmq.remoting.protocol.RequestCode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The {@link Pressure} of a generator for remoting. */
final class Bout implements Pressure {
    private static final int SLOW_READERS = 48;
    private static final int SLOW_READER_REQUESTS = 8;
    private static final int SLOW_WRITERS = 72;
    private static final int SWARM_LINES = 16;
    private static final int SWARM_REQUESTS = 8_192;
    private static final int CROWD_LINES = 2_000;
    private static final int WINDOW = 8;
    private static final int FILLING_WINDOW = 256;
    /** A line asks for no more at once, and beyond it for all lines together one request is repeated. */
    private static final int LINE_BYTES = 4 << 20;

    private static final int REFUSALS_OF_A_FULL_TABLE = 2 * FILLING_WINDOW;
    private static final int GREETING = -1;
    private static final long DRIP_MS = 100;
    private static final int DRIPPED_BYTES = 1_000;
    /** Room for those of signatures. */
    private static final int SPARE_FIELDS = 3;

    private static final int SPARE_HEADER_BYTES = 4 << 10;

    private final Lines lines;
    private final Greed greed;
    private final Draw draw;
    private final Manner manner;
    private final BiFunction<Integer, Command, Command> signer;
    private final List<String> targets;
    private final List<Line> open = new ArrayList<>();
    private final Map<Line, ByteBuffer> withheld = new HashMap<>();
    private final Map<Integer, Integer> answers = new TreeMap<>();
    private long drippedMs;
    private int window = WINDOW;
    private int connected;
    private int refusedInARow;
    private @Nullable Command failure;

    /** @param signer signs a request of the line with a number */
    Bout(
            Lines lines,
            Greed greed,
            Draw draw,
            Manner manner,
            BiFunction<Integer, Command, Command> signer,
            List<String> targets) {
        this.lines = lines;
        this.greed = greed;
        this.draw = draw;
        this.manner = manner;
        this.signer = signer;
        this.targets = targets;
    }

    @Override
    public void begin() {
        switch (manner) {
            case SLOW_READING -> hold(SLOW_READERS, SLOW_READER_REQUESTS);
            case SWARM -> hold(SWARM_LINES, SWARM_REQUESTS);
            case CROWD -> hold(CROWD_LINES, 1);
            case SLOW_WRITING -> stall();
            case FLOOD, ONE_WAY, PADDED -> flood();
        }
    }

    @Override
    public void turn() {
        if (manner == Manner.FLOOD || manner == Manner.ONE_WAY || manner == Manner.PADDED) {
            flood();
        } else if (lines.nowMs() - drippedMs >= DRIP_MS) {
            drippedMs = lines.nowMs();
            open.forEach(Line::sip);
            withheld.forEach(Bout::drip);
        }
        lines.turn();
    }

    @Override
    public boolean hasFilled() {
        return refusedInARow >= REFUSALS_OF_A_FULL_TABLE;
    }

    @Override
    public Optional<String> failure() {
        return Optional.ofNullable(failure).map(Asker::describe);
    }

    @Override
    public Map<Integer, Integer> answers() {
        return answers;
    }

    private Command request() {
        return greed.request().apply(draw);
    }

    /** Begins with a small request, since a connection that has not shown who it is has bounds of its own. */
    private Optional<Line> connect(String address, @Nullable BiConsumer<Line, Command> heard) {
        Command greeting = greed.port() == Greed.Port.BROKER
                ? Command.request(RequestCode.GET_TOPIC_CONFIG, Map.of("topic", Stock.IDLE))
                : Command.request(RequestCode.GET_KV_CONFIG, Map.of("namespace", "none", "key", "none"));
        connected++;
        Optional<Line> line = lines.open(address, heard);
        line.ifPresent(opened -> {
            opened.send(signer.apply(heard == null ? 0 : open.size(), greeting).withOpaque(GREETING));
            open.add(opened);
        });
        return line;
    }

    private void hold(int count, int requests) {
        ByteBuffer shared = Frames.of(signer.apply(0, request()));
        int each = Math.max(1, Math.min(requests, LINE_BYTES / shared.remaining()));
        boolean own = (long) count * each * shared.remaining() < LINE_BYTES;
        for (int i = 0; i < count; i++) {
            Optional<Line> line = connect(targets.get(0), null);
            if (line.isEmpty()) {
                return;
            }
            for (int j = 0; j < each; j++) {
                line.get().write(own ? Frames.of(signer.apply(0, request())) : shared);
            }
        }
    }

    private void stall() {
        Command request = request();
        int bodyBytes = draw.random().nextBoolean() ? Limit.BODY_BYTES.value() : Limit.frameBodyBytes();
        ByteBuffer frame = Frames.of(
                signer.apply(0, request.body().remaining() < LINE_BYTES / 2 ? withBody(request, bodyBytes) : request));
        int cut = frame.remaining() - DRIPPED_BYTES;
        for (int i = 0; i < SLOW_WRITERS; i++) {
            Optional<Line> line = connect(targets.get(0), null);
            if (line.isEmpty()) {
                return;
            }
            line.get().write(frame.slice(0, cut));
            withheld.put(line.get(), frame.slice(cut, DRIPPED_BYTES - 1));
        }
    }

    private static void drip(Line line, ByteBuffer rest) {
        if (line.hasWrittenAll() && rest.hasRemaining()) {
            line.write(ByteBuffer.wrap(new byte[] {rest.get()}));
        }
    }

    private void flood() {
        open.removeIf(line -> !line.isOpen());
        if (open.size() < Callers.MIGHTY) {
            var unused = connect(targets.get(connected % targets.size()), this::heard);
        }
        for (int i = 0; i < open.size(); i++) {
            Line line = open.get(i);
            boolean ready = line.hasWrittenAll();
            for (int sent = 0, bytes = 0;
                    ready && line.unanswered() < window && sent < window && bytes < LINE_BYTES; ) {
                Command request = manner == Manner.PADDED ? padded(request()) : request();
                Command signed = signer.apply(i, request).withOpaque(draw.step());
                line.send(manner == Manner.ONE_WAY ? signed.oneway() : signed);
                bytes += CommandCodec.estimatedHeadBytes(signed) + signed.body().remaining();
                sent++;
            }
        }
    }

    private Command padded(Command request) {
        if (!request.body().hasRemaining() && draw.random().nextBoolean()) {
            return withBody(request, Limit.frameBodyBytes());
        }
        int room = Math.min(
                Limit.HEADER_BYTES.value(),
                Limit.FRAME_BYTES.value() - request.body().remaining());
        int headerBytes = Frames.of(request.withBody(Command.EMPTY_BODY)).remaining();
        int count = CommandCodec.MAX_FIELDS
                - request.fields().size()
                - draw.random().nextInt(SPARE_FIELDS, 4 * SPARE_FIELDS);
        String value = "x".repeat(Math.max(0, room - headerBytes - SPARE_HEADER_BYTES) / count);
        Map<String, String> fields = new LinkedHashMap<>(request.fields());
        IntStream.range(0, count).forEach(i -> fields.put("pad" + i, value));
        return request.withFields(fields);
    }

    /** White space behind a body leaves JSON what it was. */
    private static Command withBody(Command request, int bytes) {
        byte[] body = new byte[bytes];
        Arrays.fill(body, (byte) ' ');
        request.body().duplicate().get(body, 0, request.body().remaining());
        return request.withBody(body);
    }

    private void heard(Line unused, Command answer) {
        if (!answer.isResponse() || answer.opaque() == GREETING) {
            return;
        }
        answers.merge(answer.code(), 1, Integer::sum);
        failure = Asker.isFailure(answer) ? answer : failure;
        if (greed.stage() != Greed.Stage.FILL) {
            return;
        }
        if (greed.served().test(answer)) {
            refusedInARow = 0;
            window = Math.min(FILLING_WINDOW, window + 1);
        } else if (Asker.isAtBound(answer) && answer.opaque() == draw.step() && !draw.shrink()) {
            refusedInARow++;
        }
    }

    @Override
    public void close() {
        open.forEach(Line::close);
    }
}
