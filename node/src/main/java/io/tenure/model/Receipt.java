package io.tenure.model;

/**
 * What every node keeps of a transaction, from its line and tag alone, to answer a resend.
 *
 * @param amount as {@code kind} says, else 0
 */
public record Receipt(Kind kind, long amount) {
    /** All that is known of a plain SET, too. */
    public static final Receipt CHANGED = new Receipt(Kind.CHANGED, 0);

    /** What the transaction did. */
    public enum Kind {
        /** It changed something. */
        CHANGED,
        /** It set one key to that number. */
        NUMBER,
        /** It set one key to a value of so many bytes that is no number. */
        LENGTH,
        /** It held, and changed nothing. */
        UNCHANGED,
        /** It did not hold. */
        FAILED
    }
}
