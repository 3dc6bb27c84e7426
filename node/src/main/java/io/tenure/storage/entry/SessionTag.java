package io.tenure.storage.entry;

/**
 * Encodes an entry's session tag: the session ID, plus two bits that no ID uses. Entries record only effects, so the
 * bits say that the entry came from a transaction and that its conditions failed, which a retry needs to know. A plain
 * SET has neither bit.
 */
public final class SessionTag {
    private static final long TRANSACTIONAL = 1L << 63;
    private static final long FAILED = 1L << 62;

    /**
     * The session tag of entries that the leader appends without a client. It is not 0, which marks a tag lost in a
     * power failure.
     */
    public static final long LEADER = TRANSACTIONAL;

    /** The request number of such an entry. */
    public static final long OWN_NUMBER = 1;

    /** The request number of such an entry if it continues a client's revocation of a lease. */
    public static final long REVOCATION_NUMBER = 2;

    private SessionTag() {}

    /** Whether the keys that an entry with this tag and request number deletes have expired. */
    public static boolean isExpiry(long tag, long number) {
        return tag == LEADER && number != REVOCATION_NUMBER;
    }

    /** Returns the session ID with the flag bits of a transaction whose conditions succeeded or failed. */
    public static long ofTransaction(long session, boolean succeeded) {
        return session | TRANSACTIONAL | (succeeded ? 0 : FAILED);
    }

    /** Whether the entry came from a transaction or from the leader itself, rather than from a plain SET. */
    public static boolean isTransactional(long tag) {
        return (tag & TRANSACTIONAL) != 0;
    }

    /** Whether the transaction's conditions succeeded. */
    public static boolean hasSucceeded(long tag) {
        return (tag & FAILED) == 0;
    }

    /** Returns the session ID without the two flag bits, or 0 if no client requested the entry. */
    public static long session(long tag) {
        return isTransactional(tag) ? tag & ~(TRANSACTIONAL | FAILED) : tag;
    }
}
