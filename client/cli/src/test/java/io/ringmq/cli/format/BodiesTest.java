package io.ringmq.cli.format;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ringmq.cli.terminal.Text;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class BodiesTest {
    @Test
    void onlyTheUnambiguousFormTellsABackslashFromAnEscape() {
        ByteBuffer body = ByteBuffer.wrap(new byte[] {'\\', 'n', '\n', (byte) 0xff});
        assertEquals("\\\\n\\n\\xff", Text.safe(Bodies.unambiguous(body)));
        assertEquals("\\n\\n\\xff", Text.safe(Bodies.readable(body)));
    }
}
