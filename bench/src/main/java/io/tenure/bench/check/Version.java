package io.tenure.bench.check;

import io.tenure.client.Versioned;

/**
 * What a key is from one entry of the log on.
 *
 * @param value null if it is absent
 */
public record Version(long index, String value) {
    public static final Version ABSENT = new Version(0, null);

    public static Version of(Versioned told) {
        return new Version(told.revision(), told.value().orElse(null));
    }

    /** As clients are told it: an absent key has revision 0, whenever it was deleted. */
    public Version asTold() {
        return value == null ? ABSENT : this;
    }
}
