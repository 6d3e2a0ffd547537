package io.ringmq.chaos.greedy;

import static io.ringmq.chaos.greedy.RemotingGenerator.Stage.FILL;
import static io.ringmq.chaos.greedy.RemotingGenerator.Stage.SURVEY;
import static io.ringmq.chaos.greedy.RemotingGenerator.Stage.USE;

import io.ringmq.remoting.body.StepBody;
import io.ringmq.remoting.body.TableBodies;
import io.ringmq.remoting.body.TableBodies.TableInfo;
import io.ringmq.remoting.header.TableHeaders.ChangesHeader;
import io.ringmq.remoting.header.TableHeaders.DescribeHeader;
import io.ringmq.remoting.header.TableHeaders.KeyHeader;
import io.ringmq.remoting.header.TableHeaders.ListHeader;
import io.ringmq.remoting.header.TableHeaders.RangeHeader;
import io.ringmq.remoting.message.RowProperties;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.nio.ByteBuffer;
import java.util.List;

/** Generators for the requests of table clients. */
final class TableGenerators {
    private static final String LARGEST_KEY = GeneratorContext.pad("a", RowProperties.MAX_KEY_BYTES);
    private static final long WAIT_MS = 1_000;

    private TableGenerators() {}

    static List<RemotingGenerator> all() {
        int step = RequestCode.COMMIT_STEP;
        int changes = RequestCode.GET_TABLE_CHANGES;
        return List.of(
                RemotingGenerator.of("table-put-largest", step, USE, TableGenerators::largest),
                RemotingGenerator.of("table-widest-step", step, USE, TableGenerators::widest),
                RemotingGenerator.of("table-expiring-keys", step, FILL, d -> newKeys(d, 1))
                        .withPriorityPatterns(LoadPattern.ONE_WAY, LoadPattern.SWARM),
                RemotingGenerator.of("table-short-keys", step, USE, TableGenerators::shortKeys)
                        .withPriorityPatterns(LoadPattern.SWARM),
                RemotingGenerator.of("table-hot-lease", step, USE, TableGenerators::hotLease),
                RemotingGenerator.of("table-new-keys", step, FILL, d -> newKeys(d, 0)),
                RemotingGenerator.of(
                                "table-get-largest",
                                RequestCode.GET_TABLE_KEY,
                                USE,
                                d -> d.withHeader(new KeyHeader(RingFixture.TABLE, LARGEST_KEY)))
                        .withPriorityPatterns(LoadPattern.SLOW_READING),
                RemotingGenerator.of(
                        "table-range",
                        RequestCode.GET_TABLE_RANGE,
                        SURVEY,
                        d -> d.withHeader(new RangeHeader(RingFixture.TABLE, "", "", TableBodies.MAX_ROWS, false))),
                RemotingGenerator.of("table-changes-unwanted", changes, USE, d -> changes(d, "none", 0))
                        .after(TableGenerators::describeResponse)
                        .orResponse(ResponseCode.PULL_OFFSET_MOVED, "retention"),
                RemotingGenerator.of("table-changes-awaited", changes, USE, d -> changes(d, "", Long.MAX_VALUE))
                        .after(TableGenerators::describeResponse),
                RemotingGenerator.of(
                                "table-changes-of-untouched-keys",
                                changes,
                                USE,
                                d -> changes(d, "none", Long.MAX_VALUE))
                        .after(TableGenerators::describeResponse),
                RemotingGenerator.of(
                        "table-list",
                        RequestCode.LIST_TABLES,
                        SURVEY,
                        d -> d.withHeader(new ListHeader("", TableBodies.MAX_ROWS))),
                RemotingGenerator.of("table-figures", RequestCode.DESCRIBE_TABLE, SURVEY, TableGenerators::describe));
    }

    /** A put of the largest value under the longest key. */
    static Command largest(GeneratorContext d) {
        return d.request()
                .withBody(StepBody.of(put(d, LARGEST_KEY, d.upTo(Limit.BODY_BYTES), 0))
                        .encode());
    }

    private static Command widest(GeneratorContext d) {
        int parts = d.upTo(StepBody.MAX_ITEMS);
        int bytes = Limit.BODY_BYTES.value() / StepBody.MAX_ITEMS / 2;
        StepBody step = new StepBody(
                d.times(parts, i -> put(d, GeneratorContext.pad("b" + i, RowProperties.MAX_KEY_BYTES), bytes, 0)),
                d.times(
                        parts,
                        i -> new StepBody.Message(RingFixture.SINK, 0, 0, 0, "", ByteBuffer.wrap(d.noise(bytes)))),
                List.of(new StepBody.Progress(RingFixture.GROUP, RingFixture.SINK, 0, 0, 0)));
        return d.request().withBody(step.encode());
    }

    /** The expiry of this key loses its race against the next put. */
    private static Command hotLease(GeneratorContext d) {
        return d.request().withBody(StepBody.of(put(d, "hot", 1, 1)).encode());
    }

    private static Command newKeys(GeneratorContext d, long timeToLiveMs) {
        List<StepBody.Write> writes =
                d.times(d.upTo(StepBody.MAX_ITEMS), i -> put(d, d.name(RowProperties.MAX_KEY_BYTES), 1, timeToLiveMs));
        return d.request().withBody(new StepBody(writes, List.of(), List.of()).encode());
    }

    /** The most writes for the fewest bytes. A follower forwards such a step together with small sends. */
    private static Command shortKeys(GeneratorContext d) {
        List<StepBody.Write> writes = d.times(d.upTo(StepBody.MAX_ITEMS), i -> put(d, "c" + i, 1, 1));
        return d.request().withBody(new StepBody(writes, List.of(), List.of()).encode());
    }

    private static StepBody.Write put(GeneratorContext d, String key, int bytes, long timeToLiveMs) {
        return new StepBody.Write(
                RingFixture.TABLE,
                key,
                StepBody.Kind.PUT,
                ByteBuffer.wrap(d.noise(bytes)),
                StepBody.ANY_VERSION,
                timeToLiveMs);
    }

    private static Command describe(GeneratorContext d) {
        return d.withHeader(new DescribeHeader(RingFixture.TABLE));
    }

    private static Command describeResponse(GeneratorContext d) {
        return d.require(RequestCode.DESCRIBE_TABLE, TableGenerators::describe);
    }

    private static Command changes(GeneratorContext d, String prefix, long after) {
        TableInfo table = TableInfo.decode(d.prepared().body());
        return d.withHeader(
                new ChangesHeader(RingFixture.TABLE, table.id(), prefix, Math.min(after, table.revision()), WAIT_MS));
    }
}
