package io.ringmq.client.fake;

import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.CommandException;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.ConnectionListener;
import io.ringmq.remoting.transport.Cost;
import io.ringmq.remoting.transport.EventLoops;
import io.ringmq.remoting.transport.HandlerTable;
import io.ringmq.remoting.transport.RemotingServer;
import io.ringmq.remoting.transport.RequestHandler;
import io.ringmq.remoting.transport.ServerOptions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** A loopback server whose responses are set by a test. It records the requests that it receives. */
public final class FakeNode implements AutoCloseable {
    private static final int[] CODES = {
        10, 11, 14, 15, 17, 25, 29, 30, 31, 33, 34, 35, 36, 37, 38, 41, 42, 46, 105, 106, 207, 215, 222, 310, 320, 325,
        351, 370, 3001, 3004, 3005, 3010, 9131, 9143, 9147, 9148, 9157, 9201, 9202, 9203, 9204, 9205, 9206, 9231, 9232,
        9233, 9234, 9235, 200050, 200051, 200053, 200054
    };

    private final EventLoops loops = new EventLoops("fake", 1);
    private final Map<Integer, RequestHandler> handlers = new ConcurrentHashMap<>();
    private final List<Command> requests = new CopyOnWriteArrayList<>();
    private final RemotingServer server;
    private final String address;

    public FakeNode() {
        HandlerTable.Builder table = HandlerTable.builder();
        for (int code : CODES) {
            table.on(code, Cost.EVENT_LOOP, (request, responder) -> {
                requests.add(request);
                RequestHandler handler = handlers.get(request.code());
                if (handler == null) {
                    throw new CommandException(ResponseCode.SYSTEM_ERROR, "the test expects no " + request.code());
                }
                handler.handle(request, responder);
            });
        }
        server = new RemotingServer(
                ServerOptions.defaults("127.0.0.1", 0), table.build(), ConnectionListener.NONE, loops);
        address = "127.0.0.1:" + server.start();
    }

    /** Sets the response to future requests with the given code. */
    public FakeNode on(int code, RequestHandler handler) {
        handlers.put(code, handler);
        return this;
    }

    public String address() {
        return address;
    }

    /** Returns all requests with the given code so far, in order of arrival. */
    public List<Command> requests(int code) {
        return requests.stream().filter(request -> request.code() == code).toList();
    }

    @Override
    public void close() {
        server.close();
        loops.close();
    }
}
