package io.ringmq.broker.filter;

import io.ringmq.remoting.message.MessageLayout;
import java.nio.ByteBuffer;

/** A filter that selects messages by their properties. */
public record SqlFilter(SqlExpression expression) implements MessageFilter {
    @Override
    public boolean mayMatch(long tagHash) {
        return true;
    }

    @Override
    public boolean readsMessages() {
        return true;
    }

    @Override
    public boolean matches(ByteBuffer messages, int position) {
        return expression.matches(MessageLayout.properties(messages, position));
    }
}
