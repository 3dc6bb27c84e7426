package io.tenure.model.request;

/**
 * A transaction's summary for responding to retries. Every node derives it from the log entry and its session tag.
 *
 * @param amount the number or length that {@code kind} describes; otherwise 0
 */
public record Receipt(Kind kind, long amount) {
    /** This is also the receipt of every plain SET. */
    public static final Receipt CHANGED = new Receipt(Kind.CHANGED, 0);

    /** What the transaction did. */
    public enum Kind {
        /** It changed something. */
        CHANGED,
        /** It set one key to the number {@code amount}. */
        NUMBER,
        /** It set one key to a non-numeric value of length {@code amount}. */
        LENGTH,
        /** Its conditions succeeded, and it changed nothing. */
        UNCHANGED,
        /** It failed, for example on a condition, and changed nothing. */
        FAILED
    }
}
