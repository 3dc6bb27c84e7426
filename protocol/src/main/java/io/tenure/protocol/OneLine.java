package io.tenure.protocol;

/**
 * Sanitizes untrusted text for a log or a terminal. Line breaks, control characters and text direction marks become
 * question marks.
 */
public final class OneLine {
    private OneLine() {}

    /** Returns the sanitized text, truncated to {@code charsMax}. */
    public static String of(String text, int charsMax) {
        StringBuilder line = new StringBuilder(Math.min(text.length(), charsMax));
        for (int at = 0; at < text.length(); ) {
            int codePoint = text.codePointAt(at);
            at += Character.charCount(codePoint);
            int shown = isShown(codePoint) ? codePoint : '?';
            if (line.length() + Character.charCount(shown) > charsMax) {
                break;
            }
            line.appendCodePoint(shown);
        }
        return line.toString();
    }

    private static boolean isShown(int codePoint) {
        return switch (Character.getType(codePoint)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.SURROGATE,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR -> false;
            default -> true;
        };
    }
}
