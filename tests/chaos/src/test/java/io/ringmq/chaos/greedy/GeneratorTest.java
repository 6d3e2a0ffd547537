package io.ringmq.chaos.greedy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.MessagingServiceGrpc;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.CommandCodec;
import io.ringmq.server.access.Rights;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class GeneratorTest {
    private static final RingFixture STOCK = new RingFixture("ring-0", "127.0.0.1:1", 7, 8, Map.of());

    /** {@code RightsTableTest} ensures that the codes with a row of rights are those that are served. */
    @Test
    void everyRequestCodeThatIsServedHasAGenerator() {
        assertEquals(Set.of(), without(Rights.BROKER.codes(), RemotingGenerator.Port.BROKER), "codes of a ring");
        assertEquals(
                Set.of(),
                without(Rights.NAMESERVER.codes(), RemotingGenerator.Port.NAMESERVER),
                "codes of a nameserver");
    }

    @Test
    void everyRpcHasAGenerator() {
        Set<String> left = new TreeSet<>();
        MessagingServiceGrpc.getServiceDescriptor()
                .getMethods()
                .forEach(method -> left.add(method.getFullMethodName()));
        GrpcGenerator.all().forEach(generator -> left.remove(generator.method().getFullMethodName()));
        assertEquals(Set.of(), left);
    }

    private static Set<Integer> without(Set<Integer> served, RemotingGenerator.Port port) {
        Set<Integer> left = new TreeSet<>(served);
        RemotingGenerator.all().stream()
                .filter(generator -> generator.port() == port)
                .forEach(generator -> left.remove(generator.code()));
        return left;
    }

    @Test
    void generatorNamesAreUnique() {
        assertEquals(
                Generator.all().size(),
                Generator.all().stream().map(Generator::name).distinct().count());
    }

    @Test
    void sameSeedGivesTheSameRequestWithinTheFrameLimit() {
        try (ConnectionPoller lines = new ConnectionPoller(Clock.fixed(Instant.EPOCH, java.time.ZoneOffset.UTC))) {
            RequestProbe probe = new RequestProbe(lines, port -> STOCK.ownAddress(), (port, request) -> request);
            for (RemotingGenerator generator : RemotingGenerator.all()) {
                if (generator.preparation() == null) {
                    ByteBuffer frame = Frames.of(generator.request().apply(draw(generator, probe)));
                    assertTrue(frame.remaining() <= CommandCodec.MAX_FRAME_BYTES, generator.name());
                    Command read =
                            CommandCodec.decodeFrame(frame.slice(Integer.BYTES, frame.remaining() - Integer.BYTES));
                    assertEquals(generator.code(), read.code(), generator.name());
                    assertTrue(read.equals(generator.request().apply(draw(generator, probe))), generator.name());
                }
            }
        }
    }

    private static GeneratorContext draw(RemotingGenerator generator, RequestProbe probe) {
        return new GeneratorContext(generator.code(), new Random(5), STOCK, probe);
    }

    @ParameterizedTest
    @EnumSource
    void limitsMatchTheDocumentation(Limit limit) throws IOException {
        int value = limit.value();
        String figure = value % (1 << 20) == 0 ? (value >> 20) + " MiB" : String.format(Locale.ROOT, "%,d", value);
        figure = value % (128 << 10) == 0 && value < 1 << 20 ? (value >> 10) + " KiB" : figure;
        Pattern row = Pattern.compile(
                "^\\|[^|]*" + Pattern.quote(limit.subject()) + "[^|]*\\|[^|]*(?<![\\d,])" + figure + "(?!,?\\d)");
        String pages = Files.readString(Path.of("../../docs/reference/limits.md"))
                + Files.readString(Path.of("../../docs/development/internal-limits.md"));
        assertTrue(
                pages.lines().anyMatch(row.asPredicate()),
                "no row of the pages of limits gives " + figure + " for '" + limit.subject() + "'");
    }

    @Test
    void anEmptySelectionFailsWithTheListOfGenerators() {
        IllegalArgumentException refusal =
                assertThrows(IllegalArgumentException.class, () -> GreedyClient.requireAny(Pattern.compile("none")));
        assertTrue(String.valueOf(refusal.getMessage()).contains("send-largest"), refusal.getMessage());
    }
}
