package io.tenure.storage.entry;

/**
 * The session in the tag of an entry. Lines tell effects only, so two bits that no issued session has tell the rest: that the line came of
 * a transaction, whose answer a resend needs, and that this did not hold. A plain SET has neither, and nothing more is kept of it.
 */
public final class SessionTag {
    private static final long JUDGED = 1L << 63;
    private static final long FAILED = 1L << 62;

    /** Of what a leader writes for itself: without any tag it would look like an entry that has lost it. */
    public static final long LEADER = JUDGED;

    private SessionTag() {}

    /** The tag of a transaction of that session. */
    public static long judged(long session, boolean held) {
        return session | JUDGED | (held ? 0 : FAILED);
    }

    /** Whether it is that of a transaction, or the leader's own. */
    public static boolean isJudged(long tag) {
        return (tag & JUDGED) != 0;
    }

    /** Whether the transaction held. */
    public static boolean hasHeld(long tag) {
        return (tag & FAILED) == 0;
    }

    /** The session as it was issued; 0 if no client asked for the entry. */
    public static long session(long tag) {
        return isJudged(tag) ? tag & ~(JUDGED | FAILED) : tag;
    }
}
