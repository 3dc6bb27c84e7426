package io.tenure.api.redis.resp;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** Splits an inline command into words. Backslash escapes work in double quotes; in single ones, only \' does. */
public final class InlineWords {
    private static final String ESCAPES = "nrtba";
    private static final String ESCAPED = "\n\r\t\b\007";

    /** The line, with one character for each byte. */
    private final String line;

    private int at;

    private InlineWords(String line) {
        this.line = line;
    }

    public static List<byte[]> of(String line) throws ProtocolException {
        InlineWords reader = new InlineWords(line);
        List<byte[]> words = new ArrayList<>();
        while (reader.at < line.length()) {
            if (reader.isBetweenWords()) {
                reader.at++;
            } else {
                words.add(reader.word().getBytes(StandardCharsets.ISO_8859_1));
            }
        }
        return words;
    }

    private boolean isBetweenWords() {
        return at == line.length() || " \t\r".indexOf(line.charAt(at)) >= 0;
    }

    private String word() throws ProtocolException {
        StringBuilder word = new StringBuilder();
        while (!isBetweenWords()) {
            char letter = line.charAt(at++);
            if (letter == '"' || letter == '\'') {
                addQuoted(word, letter);
            } else {
                word.append(letter);
            }
        }
        return word.toString();
    }

    private void addQuoted(StringBuilder word, char quote) throws ProtocolException {
        while (at < line.length() && line.charAt(at) != quote) {
            char letter = line.charAt(at++);
            boolean escapes = letter == '\\' && at < line.length() && (quote == '"' || line.charAt(at) == quote);
            word.append(escapes ? escaped() : letter);
        }
        if (at++ == line.length() || !isBetweenWords()) {
            throw new ProtocolException("unbalanced quotes in request");
        }
    }

    private char escaped() {
        char letter = line.charAt(at++);
        boolean isHex = letter == 'x'
                && at + 1 < line.length()
                && HexFormat.isHexDigit(line.charAt(at))
                && HexFormat.isHexDigit(line.charAt(at + 1));
        if (isHex) {
            at += 2;
            return (char) HexFormat.fromHexDigits(line, at - 2, at);
        }
        int known = ESCAPES.indexOf(letter);
        return known < 0 ? letter : ESCAPED.charAt(known);
    }
}
