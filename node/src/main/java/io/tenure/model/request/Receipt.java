package io.tenure.model.request;

/**
 * A transaction's summary for responding to retries. Every node derives it from the log entry and its session tag.
 *
 * @param amount the number or length that {@code kind} describes; otherwise 0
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
