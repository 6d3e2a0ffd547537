package io.ringmq.cli.explain;

import io.ringmq.cli.session.Confirmation;
import io.ringmq.cli.session.Session;
import io.ringmq.cli.terminal.Fields;
import io.ringmq.cli.terminal.TerminalText;
import io.ringmq.server.explain.Parking;
import java.io.IOException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments and the work of {@code group park}, as a mixin. */
public final class ParkCommand {
    @Parameters(index = "0", paramLabel = "GROUP", description = "the group that is blocked")
    private String group = "";

    @Parameters(index = "1", paramLabel = "TOPIC", description = "the topic, or the parent of the lite topic")
    private String topic = "";

    @Option(names = "--ring", required = true, paramLabel = "RING", description = "the ring of the queue")
    private String ring = "";

    @Option(names = "--queue", required = true, paramLabel = "N", description = "the queue; 0 in a parent")
    private int queue;

    @Option(
            names = "--offset",
            required = true,
            paramLabel = "N",
            description = "the offset of the message in that queue")
    private long offset;

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Mixin
    private final ClusterOption cluster = new ClusterOption();

    public void run(Session session) throws IOException {
        confirmation.confirm(
                session,
                "Move the message at offset " + offset + " of " + topic + " " + ring + ":" + queue
                        + " to the dead letters of " + group + ", so that later messages overtake it?");
        Parking.Result result = cluster.runInHomeRing(
                session, "group", rings -> Parking.park(rings, group, new Parking.Blocker(ring, topic, queue, offset)));
        session.output()
                .done(
                        (result.repeated()
                                        ? "Message " + result.message() + " is parked already"
                                        : "Parked message " + result.message())
                                + "; see 'ringmq dead-letters list " + group + "'.",
                        new Fields()
                                .with("group", group)
                                .with("message", result.message())
                                .with("repeated", result.repeated())
                                .with("redelivered", result.redelivered()));
        if (result.redelivered() > 0) {
            session.output()
                    .note(
                            "The rest of its batch, " + TerminalText.count(result.redelivered(), "message")
                                    + ", is delivered again. Restart a consumer that still has that batch, or it may repeat them out of order.");
        }
    }
}
