package io.tenure.cli.keys;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import picocli.CommandLine.Option;

/** How keys and values are typed and printed: as text, or as hex digits. */
public final class Spelling {
    @Option(names = "--hex", description = "Type and print keys and values as hex digits, which allows any bytes.")
    private boolean isHex;

    boolean isHex() {
        return isHex;
    }

    byte[] bytes(String typed) throws IOException {
        try {
            return isHex ? HexFormat.of().parseHex(typed) : typed.getBytes(StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new IOException("'" + typed + "' is not hex; --hex needs two digits for each byte, such as 00ff", e);
        }
    }

    /** Empty if they can't be printed so. */
    Optional<String> printed(byte[] bytes) {
        return isHex ? Optional.of(HexFormat.of().formatHex(bytes)) : text(bytes);
    }

    /** As a field of a line: whatever they are, they hold no tab, no line end and nothing that a terminal obeys. */
    String field(byte[] bytes) {
        if (isHex) {
            return HexFormat.of().formatHex(bytes);
        }
        Optional<String> text = text(bytes);
        StringBuilder field = new StringBuilder();
        text.orElseGet(() -> new String(bytes, StandardCharsets.ISO_8859_1))
                .chars()
                .forEach(unit -> {
                    int named = "\\\t\n\r".indexOf(unit);
                    if (named >= 0) {
                        field.append('\\').append("\\tnr".charAt(named));
                    } else if (Character.isISOControl(unit) || (text.isEmpty() && unit > '~')) {
                        field.append(text.isPresent() && unit > 0x7f ? "\\xc2\\x" : "\\x")
                                .append(HexFormat.of().toHexDigits((byte) unit));
                    } else {
                        field.append((char) unit);
                    }
                });
        return field.toString();
    }

    /** Empty if the bytes are not UTF-8. */
    static Optional<String> text(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        return Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes) ? Optional.of(text) : Optional.empty();
    }
}
