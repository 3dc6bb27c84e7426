package io.tenure.history;

/**
 * The result of a linearizability check.
 *
 * @param reason a human-readable description of the problem; empty if there is none
 */
public record Verdict(Kind kind, String reason) {
    /** Only {@link #LINEARIZABLE} is a success. */
    public enum Kind {
        LINEARIZABLE,
        /** No order of the operations explains what clients saw. */
        VIOLATION,
        /** The search reached its step limit. */
        UNDECIDED,
        /** The history has too few successful operations to prove anything. */
        IDLE
    }

    static final Verdict GOOD = new Verdict(Kind.LINEARIZABLE, "");

    static Verdict violation(String reason) {
        return new Verdict(Kind.VIOLATION, reason);
    }

    public boolean isGood() {
        return kind == Kind.LINEARIZABLE;
    }

    @Override
    public String toString() {
        return reason.isEmpty() ? kind.toString() : kind + ": " + reason;
    }
}
