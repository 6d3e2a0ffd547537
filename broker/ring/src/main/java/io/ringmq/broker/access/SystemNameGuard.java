package io.ringmq.broker.access;

import io.ringmq.remoting.header.PullHeaders.PullMessageHeader;
import io.ringmq.remoting.message.GroupNames;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.CommandException;
import io.ringmq.remoting.protocol.HeaderReader;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.HandlerTable;
import io.ringmq.remoting.transport.RequestHandler;
import io.ringmq.server.access.DeniedException;
import io.ringmq.server.access.Right;
import io.ringmq.server.access.Rights;
import java.util.Objects;
import java.util.Set;

/**
 * Protects the broker's internal topics and groups from clients, regardless of access control and rights. Clients
 * cannot join, pop, commit, reset or lock there. A pull may read such a topic, but commits no offset.
 */
public final class SystemNameGuard {
    /** Frequent requests, whose group and topic are read from the header. */
    private static final Set<Integer> BY_HEADER = Set.of(
            RequestCode.POP_MESSAGE,
            RequestCode.NOTIFICATION,
            RequestCode.ACK_MESSAGE,
            RequestCode.CHANGE_MESSAGE_INVISIBLETIME,
            RequestCode.UPDATE_CONSUMER_OFFSET,
            RequestCode.SYNC_LITE_SUBSCRIPTIONS,
            RequestCode.RESET_LITE_TOPIC,
            RequestCode.PARK_MESSAGE);

    /** Requests whose groups and topics are looked up through the table of rights. */
    private static final Set<Integer> BY_RIGHTS = Set.of(
            RequestCode.HEART_BEAT,
            RequestCode.QUERY_ASSIGNMENT,
            RequestCode.BATCH_ACK_MESSAGE,
            RequestCode.COMMIT_STEP,
            RequestCode.CONSUMER_SEND_MSG_BACK,
            RequestCode.LOCK_BATCH_MQ,
            RequestCode.UNLOCK_BATCH_MQ,
            RequestCode.INVOKE_BROKER_TO_RESET_OFFSET,
            RequestCode.CLONE_GROUP_OFFSET,
            RequestCode.SET_MESSAGE_REQUEST_MODE,
            RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
            RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST,
            RequestCode.DELETE_SUBSCRIPTIONGROUP,
            RequestCode.DELETE_SUBSCRIPTION_GROUP_LIST,
            RequestCode.RESEND_DEAD_LETTER,
            RequestCode.DISMISS_DEAD_LETTER,
            RequestCode.HANDLE_DEAD_LETTERS);

    private static final String GROUP = "consumerGroup";
    private static final String TOPIC = "topic";
    private static final String FLAGS = "sysFlag";

    private SystemNameGuard() {}

    /** Wraps the handlers so that they refuse such requests with INVALID_PARAMETER. */
    public static HandlerTable guard(HandlerTable handlers) {
        return handlers.wrapping(SystemNameGuard::guard);
    }

    private static RequestHandler guard(int code, RequestHandler handler) {
        if (code == RequestCode.PULL_MESSAGE || code == RequestCode.LITE_PULL_MESSAGE) {
            return (request, responder) -> handler.handle(withoutCommit(request), responder);
        }
        if (BY_HEADER.contains(code)) {
            return (request, responder) -> {
                requireOpenGroup(request.fields().getOrDefault(GROUP, ""));
                requireOpenTopic(request.fields().getOrDefault(TOPIC, ""));
                handler.handle(request, responder);
            };
        }
        if (!BY_RIGHTS.contains(code)) {
            return handler;
        }
        Rights.RequiredRights needs = needs(code);
        return (request, responder) -> {
            needs.of(request).forEach(SystemNameGuard::requireOpen);
            handler.handle(request, responder);
        };
    }

    private static Rights.RequiredRights needs(int code) {
        try {
            return Rights.BROKER.of(code).needs();
        } catch (DeniedException e) {
            throw new IllegalStateException("request code " + code + " is missing from the table of rights", e);
        }
    }

    private static Command withoutCommit(Command pull) {
        requireOpenGroup(pull.fields().getOrDefault(GROUP, ""));
        if (!TopicNames.isClosed(pull.fields().getOrDefault(TOPIC, ""))) {
            return pull;
        }
        int flags = new HeaderReader(pull).integer(FLAGS);
        return pull.withField(FLAGS, Integer.toString(flags & ~PullMessageHeader.COMMIT_OFFSET));
    }

    private static void requireOpen(Right right) {
        if (right.type() == Right.ResourceType.GROUP) {
            requireOpenGroup(right.name());
        } else {
            requireOpenTopic(right.name());
        }
    }

    private static void requireOpenGroup(String group) {
        if (GroupNames.isSystem(group)) {
            String invalid = GroupNames.reasonInvalid(group);
            throw new CommandException(
                    ResponseCode.INVALID_PARAMETER,
                    String.valueOf(invalid == null ? GroupNames.reasonProgressReadOnly(group) : invalid));
        }
    }

    private static void requireOpenTopic(String topic) {
        if (TopicNames.isClosed(topic)) {
            throw new CommandException(
                    ResponseCode.INVALID_PARAMETER,
                    Objects.requireNonNullElse(
                            TopicNames.reasonInvalid(topic),
                            "topic " + topic + " belongs to the brokers, and no group consumes it; view its messages"
                                    + " with 'ringmq consume', 'mqadmin printMsg' or in the console"));
        }
    }
}
