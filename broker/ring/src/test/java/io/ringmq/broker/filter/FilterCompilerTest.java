package io.ringmq.broker.filter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ringmq.remoting.protocol.CommandException;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FilterCompilerTest {
    private final FilterCompiler compiler = new FilterCompiler();

    private MessageFilter large(int number) {
        return compiler.compile("t", "SQL92", "a = '" + number + "x".repeat(FilterCompiler.MAX_CACHED_CHARS / 5) + "'");
    }

    @Test
    void tagHashesAreASet() {
        TagHashes hashes = new TagHashes(IntStream.of(7, -1, 7, 3));
        assertEquals(Set.of(-1, 3, 7), hashes);
        assertEquals(
                List.of(-1, 3, 7),
                IntStream.range(-5, 10).filter(hashes::contains).boxed().toList());
    }

    @Test
    void theCacheHoldsFewLargeExpressionsAndKeepsTheMostRecentlyUsed() {
        MessageFilter first = large(0);
        MessageFilter second = large(1);
        for (int number = 2; number < 6; number++) {
            assertSame(first, large(0));
            large(number);
        }
        assertNotSame(second, large(1));
    }

    @Test
    void tagsAreBounded() {
        CommandException refused =
                assertThrows(CommandException.class, () -> compiler.compile("t", "TAG", "a||".repeat(30_000)));
        assertEquals(ResponseCode.SUBSCRIPTION_PARSE_FAILED, refused.responseCode());
    }
}
