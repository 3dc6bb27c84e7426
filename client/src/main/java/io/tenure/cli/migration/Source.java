package io.tenure.cli.migration;

import io.tenure.cli.common.InvalidInputException;
import java.io.IOException;
import java.util.Optional;

/** Delivers the keys of an import one by one. One thread uses it. */
public interface Source {
    /**
     * Returns the next key, or null after the last one.
     *
     * @throws InvalidInputException if the input or a setting must be corrected
     * @throws IOException if the source is unavailable, so that a retry may succeed
     */
    Entry next() throws IOException;

    /** Returns the keys that were left out so far. */
    Skipped skipped();

    /** Returns what the user should know about the keys that were delivered so far. */
    default Optional<String> warning() {
        return Optional.empty();
    }
}
