package io.ringmq.server.explain;

import io.ringmq.remoting.cluster.ClusterException;
import io.ringmq.remoting.cluster.Reply;
import io.ringmq.remoting.cluster.Rings;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.server.inspect.RecordJson;
import java.util.List;

/** Parks a message: moves it from the head of an ordered queue or a lite topic to its group's dead letters. */
public final class Parking {
    private Parking() {}

    /** A message that blocks a group. A message of a lite topic is named by its place in the parent. */
    public record Blocker(
            String ring,
            String topic,
            int queue,
            @RecordJson.Int64 long offset) {}

    /** The header of PARK_MESSAGE. */
    public record Request(String consumerGroup, String topic, int queueId, long offset) {}

    /**
     * The response to PARK_MESSAGE.
     *
     * @param message the id of the message
     * @param repeated whether it was a dead letter before this request
     * @param redelivered the later messages of its batch, which are delivered again although a consumer may still have them
     */
    public record Result(String message, boolean repeated, int redelivered) {}

    /**
     * Parks a message, provided that it is the first one that the group has not finished. The dead letter and the group's
     * progress are one change, so the call is safe to repeat. Blocks for a few seconds at most.
     *
     * @throws ClusterException with the reason {@code REFUSED} if the message does not block the group
     */
    public static Result park(Rings rings, String group, Blocker message) {
        Rings home = rings.only(List.of(message.ring));
        if (home.all().isEmpty()) {
            throw new ClusterException("there is no ring '" + message.ring + "'; see 'ringmq cluster status'");
        }
        Request request = new Request(group, message.topic, message.queue, message.offset);
        Reply reply = home.leaders(RecordJson.request(RequestCode.PARK_MESSAGE, request))
                .all()
                .getFirst();
        if (reply.code() == ResponseCode.INVALID_PARAMETER || reply.isNotFound()) {
            throw new ClusterException(reply.remark());
        }
        return RecordJson.decode(reply.requireSuccess().body(), Result.class);
    }
}
