package io.tenure.fuzz;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the saved fuzzer inputs from the test resources {@code fuzz/<target>.txt}. Each line is {@code <name> <input>},
 * or a comment that begins with {@code #}. In an input, a backslash is written as {@code \\}, a line feed as
 * {@code \n}, and any other byte that is not printable ASCII as {@code \xNN}.
 */
public final class Corpus {
    /** A saved input. Its name describes its purpose, or how it was found. */
    public static final class Case {
        private final String name;
        private final byte[] input;

        Case(String name, byte[] input) {
            this.name = name;
            this.input = input;
        }

        public String name() {
            return name;
        }

        public byte[] input() {
            return input;
        }

        @Override
        public String toString() {
            return name;
        }
    }

    private Corpus() {}

    public static List<Case> of(FuzzTarget target) {
        String file = "/fuzz/" + target.label() + ".txt";
        List<Case> cases = new ArrayList<>();
        try (InputStream resource = Corpus.class.getResourceAsStream(file)) {
            if (resource == null) {
                throw new IllegalStateException(file + " is missing");
            }
            for (String line : new String(resource.readAllBytes(), StandardCharsets.US_ASCII)
                    .lines()
                    .toList()) {
                if (!line.isBlank() && !line.startsWith("#")) {
                    int space = line.indexOf(' ');
                    cases.add(
                            space < 0
                                    ? new Case(line, new byte[0])
                                    : new Case(line.substring(0, space), unescape(line.substring(space + 1))));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(file, e);
        }
        return cases;
    }

    /** Encodes an input for a corpus file. */
    public static String escape(byte[] input) {
        StringBuilder text = new StringBuilder(input.length * 2);
        for (byte unit : input) {
            if (unit == '\\') {
                text.append("\\\\");
            } else if (unit == '\n') {
                text.append("\\n");
            } else if (unit < ' ' || unit == 0x7f) {
                text.append(String.format("\\x%02x", unit));
            } else {
                text.append((char) unit);
            }
        }
        return text.toString();
    }

    /** Reverses {@link #escape}. */
    public static byte[] unescape(String text) {
        ByteArrayOutputStream input = new ByteArrayOutputStream(text.length());
        int at = 0;
        while (at < text.length()) {
            char letter = text.charAt(at);
            char escaped = letter == '\\' ? text.charAt(at + 1) : 0;
            switch (escaped) {
                case 0 -> input.write(letter);
                case '\\' -> input.write('\\');
                case 'n' -> input.write('\n');
                case 'x' -> input.write(Integer.parseInt(text.substring(at + 2, at + 4), 16));
                default -> throw new IllegalArgumentException("unknown escape in: " + text);
            }
            at += escaped == 0 ? 1 : escaped == 'x' ? 4 : 2;
        }
        return input.toByteArray();
    }
}
