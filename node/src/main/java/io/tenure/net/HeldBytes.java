package io.tenure.net;

import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Bounds what clients together make a node hold by sending requests in part and by leaving answers unread: each keeps within its own
 * bounds, and a few hundred would still take all memory. Whoever holds most is let go, of equals the one that came first. Event loop
 * only.
 */
public final class HeldBytes {
    /** So much room there is after somebody was let go, so that all are seldom counted. */
    private static final int ROOM_SHARE = 8;

    /** Somebody for whom bytes are held. */
    public interface Holder {
        /** How many there are now. */
        long heldBytes();

        /** Drops them, and its connection with them; {@link #remove} follows. */
        void letGo();
    }

    private final long bytesMax;
    private final Set<Holder> holders = new LinkedHashSet<>();
    /** What is held, or more. */
    private long bytes;

    public HeldBytes(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    public void add(Holder holder) {
        holders.add(holder);
    }

    public void remove(Holder holder) {
        holders.remove(holder);
    }

    /** Somebody holds so many more. */
    public void grow(long added) {
        bytes += added;
        if (bytes > bytesMax) {
            bytes = holders.stream().mapToLong(Holder::heldBytes).sum();
            while (bytes > bytesMax - bytesMax / ROOM_SHARE) {
                letGoOne();
            }
        }
    }

    private void letGoOne() {
        // Not max(): of equals that gives the last.
        Holder most = holders.stream()
                .min(Comparator.comparingLong(holder -> -holder.heldBytes()))
                .orElseThrow();
        bytes -= most.heldBytes();
        holders.remove(most);
        most.letGo();
    }
}
