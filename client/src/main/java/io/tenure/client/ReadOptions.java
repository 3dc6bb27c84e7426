package io.tenure.client;

import java.time.Duration;
import java.util.Objects;

/**
 * The consistency that a read requires.
 *
 * @param mode which node serves the read, and how fresh the data is
 * @param maxStaleness the maximum age of the data in mode {@link ReadMode#BOUNDED}, from 1 ms to 1 day. Linearizable
 *     reads meet any bound. {@link ReadMode#SESSION} cannot enforce one, and accepts only the default.
 */
public record ReadOptions(ReadMode mode, Duration maxStaleness) {
    /** The default {@link #maxStaleness}, which is 2 seconds. */
    public static final Duration STALENESS_DEFAULT = Duration.ofSeconds(2);

    /**
     * Validates the options.
     *
     * @throws IllegalArgumentException if {@code maxStaleness} is out of range, or is not the default in mode
     *     {@link ReadMode#SESSION}
     */
    public ReadOptions {
        Objects.requireNonNull(mode, "mode is null");
        Objects.requireNonNull(maxStaleness, "maxStaleness is null");
        if (maxStaleness.compareTo(Duration.ofMillis(1)) < 0 || maxStaleness.compareTo(Duration.ofDays(1)) > 0) {
            throw new IllegalArgumentException(
                    "maxStaleness is " + maxStaleness.toMillis() + " ms; it must be 1 ms to 1 day");
        }
        if (mode == ReadMode.SESSION && !maxStaleness.equals(STALENESS_DEFAULT)) {
            throw new IllegalArgumentException(
                    "SESSION reads cannot enforce maxStaleness; use ReadOptions.notOlderThan to bound the age of the data");
        }
    }

    /** Returns options with the given mode and the default staleness bound. */
    public static ReadOptions of(ReadMode mode) {
        return new ReadOptions(mode, STALENESS_DEFAULT);
    }

    /** Returns options for a {@link ReadMode#BOUNDED} read, whose data is no older than the given bound. */
    public static ReadOptions notOlderThan(Duration maxStaleness) {
        return new ReadOptions(ReadMode.BOUNDED, maxStaleness);
    }
}
