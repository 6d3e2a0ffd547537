package io.ringmq.broker.cluster;

import io.ringmq.raft.RaftGroup;
import io.ringmq.raft.RaftPeer;
import io.ringmq.raft.rpc.Introduction;
import io.ringmq.remoting.header.LeaderFields;
import io.ringmq.remoting.message.MessageIds;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.ResponseTranslator;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Translates the responses of a ring's external port, so that handlers, forwarding and the log know only internal
 * addresses. The leader's address becomes its external one. Offset message ids, to which stock tools connect, get this
 * node's external address, since every replica has a message at the same offset. Thread-safe.
 */
public final class ExternalResponses implements ResponseTranslator {
    private static final String MESSAGE_IDS = "msgId";

    private final String ringName;
    private final Supplier<@Nullable Introduction> leader;
    private volatile @Nullable InetSocketAddress resolved;

    /**
     * Creates a translator.
     *
     * @param leader returns what the leader has reported, or null if that is unknown
     */
    ExternalResponses(String ringName, Supplier<@Nullable Introduction> leader) {
        this.ringName = ringName;
        this.leader = leader;
    }

    public static ExternalResponses of(String ringName, RaftGroup group) {
        return new ExternalResponses(ringName, () -> {
            RaftPeer leader = group.leader();
            return leader == null
                    ? null
                    : group.membership().introductions().known().get(leader);
        });
    }

    /** Sets this node's external address, unless it is unresolved. Until the first call, ids stay as they are stored. */
    public void resolvedTo(InetSocketAddress address) {
        if (!address.isUnresolved()) {
            resolved = address;
        }
    }

    @Override
    public Command translate(Command request, Command response) {
        Command hinted = response.fields().containsKey(LeaderFields.ADDRESS) ? withExternalLeader(response) : response;
        InetSocketAddress self = resolved;
        if (self == null || response.code() != ResponseCode.SUCCESS || LeaderFields.requestsStoredIds(request)) {
            return hinted;
        }
        return switch (request.code()) {
            case RequestCode.SEND_MESSAGE, RequestCode.SEND_MESSAGE_V2, RequestCode.SEND_BATCH_MESSAGE ->
                withIds(hinted, self);
            case RequestCode.PULL_MESSAGE,
                    RequestCode.LITE_PULL_MESSAGE,
                    RequestCode.POP_MESSAGE,
                    RequestCode.PEEK_MESSAGE,
                    RequestCode.QUERY_MESSAGE,
                    RequestCode.VIEW_MESSAGE_BY_ID -> withStoreHosts(hinted, self);
            default -> hinted;
        };
    }

    /** A leader with only one address has it on both sides. One that has not reported yet is left out. */
    private Command withExternalLeader(Command response) {
        Introduction reported = leader.get();
        if (reported == null) {
            return response.replacingFields(LeaderFields.ADDRESS::equals, Map.of());
        }
        String address = reported.externalAddresses().get(ringName);
        return address == null ? response : response.withField(LeaderFields.ADDRESS, address);
    }

    private static Command withIds(Command response, InetSocketAddress self) {
        String ids = response.fields().getOrDefault(MESSAGE_IDS, "");
        if (ids.isEmpty()) {
            return response;
        }
        String prefix = MessageIds.prefix(self);
        StringJoiner translated = new StringJoiner(",");
        for (String id : ids.split(",", -1)) {
            translated.add(MessageIds.encode(prefix, MessageIds.decode(id).physicalOffset()));
        }
        return response.withField(MESSAGE_IDS, translated.toString());
    }

    private static Command withStoreHosts(Command response, InetSocketAddress self) {
        ByteBuffer body = response.body();
        ByteBuffer messages = body.isDirect() && !body.isReadOnly()
                ? body
                : ByteBuffer.allocate(body.remaining()).put(body.duplicate()).flip();
        for (int at = messages.position(); at < messages.limit(); at += MessageLayout.sizeAt(messages, at)) {
            MessageLayout.stampStoreHost(messages, at, self);
        }
        return response.withBody(messages);
    }
}
