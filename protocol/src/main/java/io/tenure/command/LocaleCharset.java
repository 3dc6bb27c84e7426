package io.tenure.command;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/**
 * The charset in which this JVM exchanges arguments, environment variables and file names with the operating system.
 */
final class LocaleCharset {
    static final Charset CHARSET = charset(System.getProperty("sun.jnu.encoding"));

    /** Also true on Windows, whose native text is UTF-16, so there are no UTF-8 bytes to recover. */
    private static final boolean IS_UTF_8 = StandardCharsets.UTF_8.equals(CHARSET)
            || System.getProperty("os.name", "").startsWith("Windows");

    private LocaleCharset() {}

    private static Charset charset(String name) {
        return name != null && Charset.isSupported(name) ? Charset.forName(name) : StandardCharsets.US_ASCII;
    }

    /** Returns whether the JVM may have decoded this text from the operating system incorrectly. */
    static boolean mayMisread(String text) {
        return IS_UTF_8 ? text.indexOf(TypedText.LOST) >= 0 : !isAscii(text);
    }

    /** Returns whether the JVM may pass this text to the operating system in an encoding other than UTF-8. */
    static boolean mayMiswrite(String text) {
        return !IS_UTF_8 && !isAscii(text);
    }

    private static boolean isAscii(String text) {
        return text.chars().allMatch(c -> c < 0x80);
    }
}
