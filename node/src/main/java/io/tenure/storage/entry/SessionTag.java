package io.tenure.storage.entry;

/**
 * Encodes an entry's session tag: the session ID, plus two bits that no ID uses. Entries record only effects, so the
 * bits say that the entry came from a transaction and that its conditions failed, which a retry needs to know. A plain
 * SET has neither bit.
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
