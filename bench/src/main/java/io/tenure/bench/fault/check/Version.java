package io.tenure.bench.fault.check;

import io.tenure.client.Versioned;

/**
 * The state of a key after the log entry with this index.
 *
 * @param value null if the key is absent
 */
public record Version(long index, String value) {
    public static final Version ABSENT = new Version(0, null);

    public static Version of(Versioned observed) {
        return new Version(observed.revision(), observed.value().orElse(null));
    }

    /** Returns this version as clients see it: an absent key has revision 0, whenever it was deleted. */
    public Version asObserved() {
        return value == null ? ABSENT : this;
    }
}
