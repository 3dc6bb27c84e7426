package io.tenure.model.request;

/**
 * The layout of a request's handle (ticket). From the lowest bit up, it has the position of a write in its frame, the
 * gateway's slot for that frame, the slot's use count, and three flags. So two tickets are consecutive only for
 * neighboring writes of one frame.
 */
public final class TicketBits {
    /**
     * One bit more than {@link io.tenure.protocol.Limits#BATCH_WRITES_MAX} needs, which leaves a gap between frames.
     */
    private static final int POSITION_BITS = 7;

    private static final int SLOT_BITS = 20;
    private static final long WANTS_PROVISIONAL = 1L << 62;
    private static final long CLOCK_OBJECTS = 1L << 61;
    private static final long NEEDS_MAJORITY = 1L << 60;

    public static final int SLOTS_MAX = 1 << SLOT_BITS;

    private TicketBits() {}

    /** Returns the ticket at position 0 for the first use of a slot. */
    public static long firstOf(int slot) {
        return (long) slot << POSITION_BITS;
    }

    /** Returns the ticket for the next use of the same slot, without the flags. */
    public static long nextUse(long ticket) {
        return (ticket + (1L << (POSITION_BITS + SLOT_BITS))) & (NEEDS_MAJORITY - 1);
    }

    public static int slot(long ticket) {
        return (int) (ticket >>> POSITION_BITS) & (SLOTS_MAX - 1);
    }

    public static int position(long ticket) {
        return (int) ticket & ((1 << POSITION_BITS) - 1);
    }

    /** Records what the sender's clock says about this node's leases. */
    public static long with(SecondClock clock, long ticket) {
        return switch (clock) {
            case VOUCHES -> ticket;
            case IS_ABSENT -> ticket | NEEDS_MAJORITY;
            case OBJECTS -> ticket | NEEDS_MAJORITY | CLOCK_OBJECTS;
        };
    }

    /** Whether a leader must not serve the request from its lease, because its machine may have paused. */
    public static boolean needsMajority(long ticket) {
        return (ticket & NEEDS_MAJORITY) != 0;
    }

    /** Whether a follower too must use neither its read lease nor its leader's lease for the request. */
    public static boolean revealsPause(long ticket) {
        return (ticket & CLOCK_OBJECTS) != 0;
    }

    public static long withProvisional(long ticket) {
        return ticket | WANTS_PROVISIONAL;
    }

    /** Whether the client would gain from a provisional response when its write is appended. */
    public static boolean wantsProvisional(long ticket) {
        return ticket >= WANTS_PROVISIONAL;
    }
}
