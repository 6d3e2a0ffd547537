package io.ringmq.chaos.greedy;

import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A generator of remoting requests of one code that are expensive but legal.
 *
 * @param name the name used in reports and for selection
 * @param preparation creates what the requests need; they get its result from {@link GeneratorContext#prepared}
 * @param served tests whether a response shows that the server understood the request and did the work
 * @param priorityPatterns the load patterns that run even in a sample
 */
record RemotingGenerator(
        String name,
        Port port,
        int code,
        Stage stage,
        Function<GeneratorContext, Command> request,
        @Nullable Function<GeneratorContext, Command> preparation,
        Predicate<Command> served,
        List<LoadPattern> priorityPatterns)
        implements Generator {

    /** The server that serves a code. */
    enum Port {
        BROKER,
        NAMESERVER
    }

    /** The stage in which a generator runs. */
    enum Stage {
        /** It runs while the tables of the ring have capacity. */
        USE,
        /** It adds to a table until that is full. */
        FILL,
        /** It reads full tables. */
        SURVEY,
        /** It runs after the nodes have restarted with full tables. */
        REMOVE
    }

    /** A generator for a ring whose requests succeed. */
    static RemotingGenerator of(String name, int code, Stage stage, Function<GeneratorContext, Command> request) {
        return new RemotingGenerator(
                name,
                Port.BROKER,
                code,
                stage,
                request,
                null,
                response -> response.code() == ResponseCode.SUCCESS,
                List.of());
    }

    /** All generators of remoting. */
    static List<RemotingGenerator> all() {
        return Stream.of(
                        SendGenerators.all(),
                        ConsumeGenerators.all(),
                        MemberGenerators.all(),
                        CatalogGenerators.all(),
                        SurveyGenerators.all(),
                        TableGenerators.all(),
                        LiteGenerators.all(),
                        OperatorGenerators.all(),
                        NameserverGenerators.all())
                .flatMap(List::stream)
                .toList();
    }

    RemotingGenerator ofNameserver() {
        return new RemotingGenerator(
                name, Port.NAMESERVER, code, stage, request, preparation, served, priorityPatterns);
    }

    RemotingGenerator after(Function<GeneratorContext, Command> first) {
        return new RemotingGenerator(name, port, code, stage, request, first, served, priorityPatterns);
    }

    /** Returns a copy that also counts a response with this code and these words in its remark as served. */
    RemotingGenerator orResponse(int responseCode, String words) {
        Predicate<Command> other = response -> response.code() == responseCode
                && String.valueOf(response.remark()).contains(words);
        return new RemotingGenerator(name, port, code, stage, request, preparation, served.or(other), priorityPatterns);
    }

    RemotingGenerator withPriorityPatterns(LoadPattern... patterns) {
        return new RemotingGenerator(name, port, code, stage, request, preparation, served, List.of(patterns));
    }
}
