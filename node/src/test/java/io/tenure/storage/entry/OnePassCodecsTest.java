package io.tenure.storage.entry;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Base64;
import java.util.Random;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Compares the codecs that validate while they convert with the JDK's Base64 and with {@link LineFormat#escape}. */
final class OnePassCodecsTest {
    private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/]*={0,2}");

    private final FieldDecoder decoder = new FieldDecoder();

    @Test
    void base64WithAnyByteReplacedIsAcceptedExactlyIfTheJdkWouldWriteIt() {
        Random random = new Random(1);
        for (int length = 13; length <= 18; length++) {
            byte[] value = new byte[length];
            random.nextBytes(value);
            forEachReplacement(Base64.getEncoder().encode(value), 256, text -> {
                decoder.clear();
                int stop = decoder.decodeBase64(text, 0, text.length, text.length);
                assertThat(stop == text.length ? decoded() : null).isEqualTo(decodeWithJdk(text));
            });
        }
    }

    @Test
    void escapedAsciiWithAnyByteReplacedIsAcceptedOnlyInCanonicalForm() {
        for (int shift = 0; shift < Long.BYTES; shift++) {
            byte[] escaped = ("a".repeat(shift) + "!\\n\\s\\s\\s\\s~sn\\stail-of-text").getBytes(ISO_8859_1);
            forEachReplacement(escaped, 256, text -> {
                decoder.clear();
                int stop = decoder.decode(text, 0, text.length, text.length);
                String accepted = new String(text, 0, stop, ISO_8859_1);
                assertThat(accepted.chars().allMatch(unit -> unit < 0x80)).isTrue();
                assertThat(stop == 0 ? "" : LineFormat.escape(decoded())).isEqualTo(accepted);
            });
        }
    }

    @Test
    void anyAsciiCharacterAtAnyPositionIsEscapedAndReadBack() {
        EncodedField field = new EncodedField();
        forEachReplacement("{\n        \"sn\": 1,\n  \"b\": 2\n}".getBytes(ISO_8859_1), 128, value -> {
            String original = new String(value, ISO_8859_1);
            byte[] text = new byte[field.escape(value, 0, value.length)];
            field.copyTo(text, 0);
            String escaped = new String(text, ISO_8859_1);
            assertThat(escaped).isEqualTo(LineFormat.escape(original));
            assertThat(LineFormat.unescape(escaped)).isEqualTo(original);
        });
    }

    private static void forEachReplacement(byte[] original, int units, Consumer<byte[]> check) {
        for (int at = 0; at < original.length; at++) {
            for (int unit = 0; unit < units; unit++) {
                byte[] changed = original.clone();
                changed[at] = (byte) unit;
                check.accept(changed);
            }
        }
    }

    private String decoded() {
        return new String(decoder.bytes(), 0, decoder.size(), ISO_8859_1);
    }

    /** Returns null unless the text is canonical Base64. */
    private static String decodeWithJdk(byte[] text) {
        if (!BASE64.matcher(new String(text, ISO_8859_1)).matches()) {
            return null;
        }
        byte[] value = Base64.getDecoder().decode(text);
        return Arrays.equals(Base64.getEncoder().encode(value), text) ? new String(value, ISO_8859_1) : null;
    }
}
