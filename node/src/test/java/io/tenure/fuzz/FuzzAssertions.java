package io.tenure.fuzz;

/** The assertion that the fuzz targets share. */
public final class FuzzAssertions {
    private FuzzAssertions() {}

    public static void require(boolean condition, String message) {
        if (!condition) {
            throw new AssertionError(message);
        }
    }
}
