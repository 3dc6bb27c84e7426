package io.tenure.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

/** Tests the UTF-8 encoding of strings with a non-ASCII character at each position. */
final class Utf8Test {
    private static final String PLAIN = "abcdefghijklmnopqrstuvwxyz";

    private static String with(String piece, int at) {
        return PLAIN.substring(0, at) + piece + PLAIN.substring(at);
    }

    @Test
    void validUnicodeRoundTrips() {
        for (int at = 0; at <= PLAIN.length(); at++) {
            for (String piece : new String[] {"", "?", ">@", "é", "€", "\uD83D\uDE00", "?é", "\0"}) {
                String text = with(piece, at);
                assertThat(Utf8.encode("value", text).toStringUtf8()).isEqualTo(text);
            }
        }
    }

    /** {@code String.getBytes} would silently replace an unpaired surrogate with a question mark. */
    @Test
    void halfASurrogatePairIsRefused() {
        for (int at = 0; at <= PLAIN.length(); at++) {
            for (String piece : new String[] {"\uD83D", "\uDE00", "\uDE00\uD83D", "?\uD83D"}) {
                String text = with(piece, at);
                int position = piece.startsWith("?") ? at + 1 : at;
                assertThatThrownBy(() -> Utf8.encode("value", text))
                        .isInstanceOf(InvalidRequestException.class)
                        .hasMessageContaining("at position " + position);
            }
        }
    }
}
