package io.ringmq.chaos.greedy;

import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A generator: one way in which requests of one code can be expensive and still legal.
 *
 * @param name for reports, and to select it
 * @param preparation makes what the requests need; they get its result by {@link Draw#prepared}
 * @param served whether an answer shows that the server took the request for what it is, and did the work
 * @param notorious the manners that even a sample does not leave out
 */
record Greed(
        String name,
        Port port,
        int code,
        Stage stage,
        Function<Draw, Command> request,
        @Nullable Function<Draw, Command> preparation,
        Predicate<Command> served,
        List<Manner> notorious)
        implements Generator {

    /** Who serves a code. */
    enum Port {
        BROKER,
        NAMESERVER
    }

    /** When a generator has its turn. */
    enum Stage {
        /** While the tables of the ring have room. */
        USE,
        /** It adds to a table until that is full. */
        FILL,
        /** It reads full tables. */
        SURVEY,
        /** After the nodes have started again with full tables. */
        REMOVE
    }

    /** A generator for a ring whose requests succeed. */
    static Greed of(String name, int code, Stage stage, Function<Draw, Command> request) {
        return new Greed(
                name,
                Port.BROKER,
                code,
                stage,
                request,
                null,
                answer -> answer.code() == ResponseCode.SUCCESS,
                List.of());
    }

    /** All generators of remoting. */
    static List<Greed> all() {
        return Stream.of(
                        SendGreeds.all(),
                        ConsumeGreeds.all(),
                        MemberGreeds.all(),
                        CatalogGreeds.all(),
                        SurveyGreeds.all(),
                        TableGreeds.all(),
                        OperatorGreeds.all(),
                        NameserverGreeds.all())
                .flatMap(List::stream)
                .toList();
    }

    Greed ofNameserver() {
        return new Greed(name, Port.NAMESERVER, code, stage, request, preparation, served, notorious);
    }

    Greed after(Function<Draw, Command> first) {
        return new Greed(name, port, code, stage, request, first, served, notorious);
    }

    /** This generator, whose requests are also served by an answer with this code and these words in its remark. */
    Greed orAnswered(int responseCode, String words) {
        Predicate<Command> other = answer ->
                answer.code() == responseCode && String.valueOf(answer.remark()).contains(words);
        return new Greed(name, port, code, stage, request, preparation, served.or(other), notorious);
    }

    Greed notoriousAs(Manner... manners) {
        return new Greed(name, port, code, stage, request, preparation, served, List.of(manners));
    }
}
