package io.tenure.protocol;

import java.util.regex.Pattern;

/**
 * Defines the decimal numbers that an {@code ADD_DECIMAL} step accepts. Their size is limited, so that additions are
 * fast.
 */
public final class Decimals {
    /** The maximum length of a decimal: a sign, 128 digits on each side of the point, and an exponent. */
    public static final int CHARS_MAX = 262;

    private static final Pattern ONE =
            Pattern.compile("[+-]?(\\d{1,128}(\\.\\d{0,128})?|\\.\\d{1,128})([eE][+-]?\\d{1,2})?");

    private Decimals() {}

    /** Returns whether the text is a valid decimal, such as {@code -1.5} or {@code 2e10}. */
    public static boolean isOne(String text) {
        return text.length() <= CHARS_MAX && ONE.matcher(text).matches();
    }
}
