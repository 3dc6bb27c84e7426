package io.tenure.cli.keys;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import picocli.CommandLine.Option;

/** How keys and values are typed and printed: as text, or as hex digits. */
public final class Spelling {
    public static final int PREVIEW_BYTES = 60;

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

    /** Formats the bytes as hex or text. The result is empty if text is wanted and they are not UTF-8. */
    Optional<String> printed(byte[] bytes) {
        return isHex ? Optional.of(HexFormat.of().formatHex(bytes)) : text(bytes);
    }

    /** Formats the bytes as one field of a line, with tabs, line breaks and control characters escaped. */
    public String field(byte[] bytes) {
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

    /**
     * The start of a value as a field, with its length if that is not all. It needs the first {@link #PREVIEW_BYTES}
     * and one more.
     */
    public String preview(byte[] start, int length) {
        if (length <= PREVIEW_BYTES) {
            return field(start);
        }
        int end = PREVIEW_BYTES;
        while (end > PREVIEW_BYTES - 3 && (start[end] & 0xC0) == 0x80) {
            end--; // Do not split a UTF-8 character, or the text would be escaped as binary.
        }
        return field(Arrays.copyOf(start, end)) + "... (" + length + " bytes)";
    }

    /** Empty if the bytes are not UTF-8. */
    static Optional<String> text(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        return Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes) ? Optional.of(text) : Optional.empty();
    }
}
