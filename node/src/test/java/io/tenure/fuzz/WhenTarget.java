package io.tenure.fuzz;

import io.tenure.protocol.When;
import java.nio.charset.StandardCharsets;
import java.time.Instant;

/**
 * Fuzzes the parser of a revision, age or time. An accepted value must fit into a request, and an error must be one
 * line that lists the valid forms.
 */
final class WhenTarget {
    private static final Instant NOW = Instant.parse("2026-03-01T14:30:00Z");

    private WhenTarget() {}

    static void run(byte[] input) {
        When when;
        try {
            when = When.parse(new String(input, StandardCharsets.UTF_8), NOW);
        } catch (IllegalArgumentException e) {
            if (!e.getMessage().endsWith(When.FORMS) || e.getMessage().lines().count() != 1) {
                throw new AssertionError("the error does not explain itself", e);
            }
            return;
        }
        if ((when instanceof When.Revision revision && revision.index() < 0)
                || (when instanceof When.Time time && When.epochMillis(time.instant()) <= 0)) {
            throw new AssertionError("no request can name " + when);
        }
    }
}
