package io.tenure.bench.fault.transactions;

import io.tenure.client.Versioned;

/**
 * What a key is from one entry of the log on.
 *
 * @param value null if it is absent
 */
record Version(long index, String value) {
    static final Version ABSENT = new Version(0, null);

    static Version of(Versioned told) {
        return new Version(told.revision(), told.value().orElse(null));
    }

    /** As clients are told it: an absent key has revision 0, whenever it was deleted. */
    Version asTold() {
        return value == null ? ABSENT : this;
    }
}
