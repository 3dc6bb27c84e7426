package io.tenure.security;

/**
 * The layout of session IDs. They can be guessed, so the ID of a user's session contains the user's number, and a user
 * may use no other. Bit 61 marks such an ID, and the number, the term and a counter take 14, 23 and 24 bits. All other
 * IDs have the term in their upper half and a counter in the lower one.
 */
public final class SessionIds {
    /** The owner of the sessions of nodes, of root, and of callers without TLS. */
    public static final int NO_USER = 0;

    private static final int USER_BITS = 14;
    private static final int TERM_BITS = 23;
    private static final int COUNTER_BITS = 24;

    /** A cluster can create this many users in its lifetime. */
    public static final int USER_NUMBER_MAX = (1 << USER_BITS) - 1;

    /** The last term in which users can open sessions. */
    public static final long USER_TERM_MAX = (1L << TERM_BITS) - 1;

    /** The highest counter in the ID of a user's session. */
    public static final int USER_COUNTER_MAX = (1 << COUNTER_BITS) - 1;

    /** The highest counter that a leader issues for a session without a user. */
    public static final int COUNTER_MAX = Integer.MAX_VALUE;

    private static final int MARK_SHIFT = USER_BITS + TERM_BITS + COUNTER_BITS;

    private SessionIds() {}

    /**
     * Returns an ID, which is never 0. It is unique because a term has one leader, and that leader never repeats a
     * counter value.
     */
    public static long of(int owner, long term, long counter) {
        return owner == NO_USER
                ? (term + 1) << 32 | counter
                : 1L << MARK_SHIFT | (long) owner << (TERM_BITS + COUNTER_BITS) | term << COUNTER_BITS | counter;
    }

    /**
     * Returns the ID under which an HTTP client uses an issued session. An ID without a user gets a counter that no
     * leader issues, so that even a made-up or outdated one never names the session of a node's forwarder.
     */
    public static long forHttp(long session) {
        return isOfUser(session) ? session : session | (COUNTER_MAX + 1L);
    }

    /** The number of the user that an ID was issued to, or {@link #NO_USER}. */
    public static int ownerOf(long session) {
        return isOfUser(session) ? (int) (session >>> (TERM_BITS + COUNTER_BITS)) & USER_NUMBER_MAX : NO_USER;
    }

    /** The term in which an ID was issued. */
    public static long termOf(long session) {
        return isOfUser(session) ? (session >>> COUNTER_BITS) & USER_TERM_MAX : (session >>> 32) - 1;
    }

    private static boolean isOfUser(long session) {
        return session >>> MARK_SHIFT == 1;
    }
}
