package io.ringmq.broker.call;

import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.transport.Responder;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Changes a response before it is sent, and leaves the accounts of memory to the wrapped responder. */
public record MappingResponder(Responder responder, UnaryOperator<Command> mapping) implements Responder.Wrapper {
    @Override
    public void reply(Command response) {
        responder.reply(mapping.apply(response));
    }

    @Override
    public void expectLargeAnswer(Consumer<Boolean> callback) {
        responder.expectLargeAnswer(callback);
    }

    @Override
    public boolean mayWait() {
        return responder.mayWait();
    }
}
