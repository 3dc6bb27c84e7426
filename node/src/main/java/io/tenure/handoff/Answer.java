package io.tenure.handoff;

/** What is on its way to the network thread, for clients that wait: one answer, or those to all writes of a batch. */
public sealed interface Answer permits Reply, WritesDone, Answer.Judged, Answer.Invalid {
    /**
     * A transaction is over.
     *
     * @param index of its line; if it has none, nothing after this is in the verdict
     */
    record Judged(long ticket, long term, int leader, long index, Verdict verdict) implements Answer {}

    /** Certainly not done, and not worth another try; {@code reason} is for a person. */
    record Invalid(long ticket, String reason) implements Answer {}
}
