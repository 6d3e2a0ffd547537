package io.ringmq.chaos.greedy;

import apache.rocketmq.v2.Code;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A generator for one RPC of the gRPC port.
 *
 * @param requests makes what the requests need, and returns their source
 * @param served the statuses which show that the server took a request for what it is
 */
record GrpcGreed(
        String name,
        MethodDescriptor<?, ?> method,
        Greed.Stage stage,
        BiFunction<Draw, GrpcAsker, Supplier<? extends Message>> requests,
        Set<Code> served,
        List<Manner> notorious)
        implements Generator {

    /** A generator whose requests succeed, and need nothing but the {@link Stock}. */
    static <Q extends Message> GrpcGreed of(String name, MethodDescriptor<Q, ?> method, Function<Draw, Q> request) {
        return prepared(name, method, (draw, asker) -> () -> request.apply(draw));
    }

    static <Q extends Message> GrpcGreed prepared(
            String name, MethodDescriptor<Q, ?> method, BiFunction<Draw, GrpcAsker, Supplier<Q>> requests) {
        return new GrpcGreed("grpc-" + name, method, Greed.Stage.USE, requests::apply, Set.of(Code.OK), List.of());
    }

    static List<GrpcGreed> all() {
        return Stream.of(GrpcProducerGreeds.all(), GrpcConsumerGreeds.all(), GrpcClientGreeds.all())
                .flatMap(List::stream)
                .toList();
    }

    /** This generator, as one that adds to a table of the ring. */
    GrpcGreed filling() {
        return new GrpcGreed(name, method, Greed.Stage.FILL, requests, served, notorious);
    }

    GrpcGreed orAnswered(Code... codes) {
        Set<Code> more = EnumSet.copyOf(served);
        more.addAll(List.of(codes));
        return new GrpcGreed(name, method, stage, requests, more, notorious);
    }

    GrpcGreed notoriousAs(Manner... manners) {
        return new GrpcGreed(name, method, stage, requests, served, List.of(manners));
    }
}
