package io.ringmq.cli.format;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.ringmq.cli.terminal.TerminalText;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class BodyTextTest {
    @Test
    void anyByteOutsidePrintableAsciiIsFoundAtAnyPlace() {
        for (byte filler : new byte[] {' ', '~'}) {
            for (int place = 0; place < 19; place++) {
                for (int value = 0; value < 256; value++) {
                    byte[] body = new byte[19];
                    Arrays.fill(body, filler);
                    body[place] = (byte) value;
                    assertEquals(value >= ' ' && value <= '~', BodyText.isPrintableAscii(body), value + " at " + place);
                }
            }
        }
    }

    @Test
    void aReplacementCharacterIsTextButAMalformedByteIsNot() {
        assertEquals("a\uFFFD", BodyText.text(UTF_8.encode("xa\uFFFD").position(1)));
        assertNull(BodyText.text(ByteBuffer.wrap(new byte[] {(byte) 0xf0, (byte) 0x9f, (byte) 0x98})));
    }

    @Test
    void onlyTheUnambiguousFormDistinguishesABackslashFromAnEscape() {
        ByteBuffer body = ByteBuffer.wrap(new byte[] {'\\', 'n', '\n', (byte) 0xff});
        assertEquals("\\\\n\\n\\xff", TerminalText.escapeLine(BodyText.unambiguous(body)));
        assertEquals("\\n\\n\\xff", TerminalText.escapeLine(BodyText.readable(body)));
    }
}
