package io.tenure.cli;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import picocli.CommandLine.Option;

/** How keys and values are typed and printed: as text, or as hex digits. */
final class Spelling {
    @Option(names = "--hex", description = "Keys and values are typed and printed as hex digits, and may be any bytes.")
    private boolean isHex;

    boolean isHex() {
        return isHex;
    }

    byte[] bytes(String typed) throws IOException {
        try {
            return isHex ? HexFormat.of().parseHex(typed) : typed.getBytes(StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new IOException("'" + typed + "' is not hex; --hex wants two digits for each byte, as in 00ff", e);
        }
    }

    /** Empty if they can't be printed so. */
    Optional<String> printed(byte[] bytes) {
        return isHex ? Optional.of(HexFormat.of().formatHex(bytes)) : text(bytes);
    }

    /** Empty if they are no UTF-8. */
    static Optional<String> text(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        return Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes) ? Optional.of(text) : Optional.empty();
    }
}
