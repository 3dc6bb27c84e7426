package io.tenure.protocol;

/** Quotes the words of a command that a user will paste into a Unix shell. */
public final class ShellWords {
    private ShellWords() {}

    public static String quoted(String word) {
        return word.matches("[\\w/.:,@+-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
