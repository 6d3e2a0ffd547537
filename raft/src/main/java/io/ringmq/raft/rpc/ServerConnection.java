package io.ringmq.raft.rpc;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.Message;
import io.netty.channel.Channel;
import io.ringmq.raft.rpc.FrameReader.MalformedFrameException;
import java.util.HashMap;
import java.util.Map;

/** A connection a peer made to us. Its requests are dispatched on the event loop, in order. */
final class ServerConnection implements FrameReader.Receiver {

    /** The entries that come for one group: where they wait if they have to, and the order of their answers. */
    private record Entries(WaitingLane waiting, ResponseSequence answers) {}

    private final Channel channel;
    private final Lane lane;
    private final FrameCompressor compressor;
    private final RequestDispatcher dispatcher;
    private final Map<String, Entries> entries = new HashMap<>();

    ServerConnection(Channel channel, Lane lane, FrameCompressor compressor, RequestDispatcher dispatcher) {
        this.compressor = compressor;
        this.channel = channel;
        this.lane = lane;
        this.dispatcher = dispatcher;
    }

    @Override
    public void received(byte direction, MessageKind kind, int correlation, Message message) {
        if (direction != FrameEncoder.REQUEST) {
            throw new MalformedFrameException("a response on a connection for requests");
        }
        if (lane == Lane.COPY) {
            dispatcher.dispatchCopy(message, new Responder(response -> send(correlation, response)));
        } else if (lane == Lane.CONTROL) {
            dispatcher.dispatch(message, new Responder(response -> send(correlation, response)));
        } else if (message instanceof AppendEntriesRequest append) {
            Entries group = entries(append.getGroupId());
            dispatcher.append(append, group.answers().next(correlation), group.waiting());
        } else {
            throw new MalformedFrameException(kind + " does not belong on the data lane");
        }
    }

    private Entries entries(String group) {
        Entries known = entries.get(group);
        if (known == null) {
            known = new Entries(dispatcher.laneForEntries(), new ResponseSequence(this::send));
            // A peer must not make us remember names of its choice.
            if (dispatcher.serves(group)) {
                entries.put(group, known);
            }
        }
        return known;
    }

    private void send(int correlation, Message response) {
        MessageKind kind = MessageKind.of(response);
        if (kind == null) {
            throw new IllegalStateException(response.getClass() + " is no response");
        }
        channel.writeAndFlush(
                compressor.compress(
                        FrameEncoder.encode(channel.alloc(), FrameEncoder.RESPONSE, kind, correlation, response)),
                channel.voidPromise());
    }

    /** Nobody waits for the answers any more, and the entries come again. */
    @Override
    public void closed() {
        entries.values().forEach(group -> group.waiting().clear());
    }
}
