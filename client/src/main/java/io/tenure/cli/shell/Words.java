package io.tenure.cli.shell;

import java.util.ArrayList;
import java.util.List;

/**
 * Splits a line of the shell. A word that begins with a quote, and a backslash outside of quotes, mean what they do in
 * a Unix shell. Quotes further inside a word hold it together and stay, so {@code {"a":"b c"}} is the word that was
 * typed.
 */
public final class Words {
    private static final String LONE_RETURN = "a carriage return is inside the line; end lines with LF or CRLF";
    private static final char NONE = 0;

    private final String line;
    private final List<String> words = new ArrayList<>();
    private final StringBuilder word = new StringBuilder();
    private final boolean isProgram;
    private int at;

    private Words(String line, boolean isProgram) {
        this.isProgram = isProgram;
        this.line = line;
    }

    /**
     * The words of a line. A comment, which begins with {@code #}, has none.
     *
     * @throws IllegalArgumentException if it ends too early, or is several lines; the message says which
     */
    public static List<String> of(String line) {
        if (line.stripLeading().startsWith("#")) {
            if (line.strip().contains("\r")) {
                throw new IllegalArgumentException(LONE_RETURN);
            }
            return List.of();
        }
        return new Words(line, false).split();
    }

    /**
     * The words of another program's command line. All quotes are removed, as in a Unix shell.
     *
     * @throws IllegalArgumentException if it is empty, ends too early, or has an operator that needs a shell
     */
    public static List<String> ofProgram(String line) {
        if (line.isBlank()) {
            throw new IllegalArgumentException("the command is empty");
        }
        return new Words(line.strip(), true).split();
    }

    private List<String> split() {
        while (skipBlanks()) {
            read();
        }
        return words;
    }

    private boolean skipBlanks() {
        boolean hasReturn = false;
        while (at < line.length() && isBlank(line.charAt(at))) {
            hasReturn |= line.charAt(at++) == '\r';
        }
        // Otherwise "delete a", a carriage return and "get b" would delete b.
        if (hasReturn && !words.isEmpty() && at < line.length()) {
            throw new IllegalArgumentException(LONE_RETURN);
        }
        return at < line.length();
    }

    /** Returns whether the character separates words. A carriage return does, to allow Windows line endings. */
    private static boolean isBlank(char c) {
        return c == ' ' || c == '\t' || c == '\r';
    }

    private static boolean isQuote(char c) {
        return c == '"' || c == '\'';
    }

    private void read() {
        boolean keepsQuotes = !isProgram && !isQuote(line.charAt(at));
        char open = NONE;
        word.setLength(0);
        for (; at < line.length() && (open != NONE || !isBlank(line.charAt(at))); at++) {
            char c = line.charAt(at);
            if (isProgram && open == NONE && "|&;<>$`\n".indexOf(c) >= 0) {
                throw new IllegalArgumentException("it runs without a shell, so quote the '" + c + "', or use sh -c");
            }
            boolean turnsQuote = open == NONE ? isQuote(c) : c == open;
            if (turnsQuote) {
                open = open == NONE ? c : NONE;
            }
            if (c == '\\' && open != '\'') {
                readEscaped(open, keepsQuotes);
            } else if (!turnsQuote || keepsQuotes) {
                word.append(c);
            }
        }
        if (open != NONE) {
            throw new IllegalArgumentException("a closing " + open + " is missing");
        }
        words.add(word.toString());
    }

    private void readEscaped(char open, boolean keepsQuotes) {
        if (at + 1 == line.length()) {
            throw new IllegalArgumentException("the line ends with a backslash; write \\\\ for a literal backslash");
        }
        char next = line.charAt(++at);
        // Inside double quotes, a backslash is literal unless it escapes a special character.
        boolean isText = open == '"' && (keepsQuotes || "\"\\$`".indexOf(next) < 0);
        word.append(isText ? "\\" : "").append(next);
    }
}
