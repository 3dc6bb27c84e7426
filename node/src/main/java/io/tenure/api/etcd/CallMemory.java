package io.tenure.api.etcd;

/** The part of its connection's memory that one call holds. Confined to the port's loop. */
final class CallMemory {
    /** The state of a call in Netty, in the transport and in the service. */
    private static final int FIXED_BYTES = 1 << 10;

    private final ConnectionMemory connection;
    private long heldBytes;

    /** How many tasks of {@link #keep} have yet to run. */
    private int keeperCount;

    private boolean isOver;

    CallMemory(ConnectionMemory connection) {
        this.connection = connection;
    }

    /** Counts a new call, whose token may be null. */
    void begin(String token) throws BadCallException {
        hold(FIXED_BYTES + (token == null ? 0 : token.length()));
    }

    void hold(long bytes) throws BadCallException {
        if (bytes > 0 && !tryHold(bytes)) {
            throw BadCallException.noMemory();
        }
    }

    boolean tryHold(long bytes) {
        boolean isHeld = !isOver && connection.tryHold(bytes);
        heldBytes += isHeld ? bytes : 0;
        return isHeld;
    }

    void release(long bytes) {
        if (!isOver && bytes > 0) {
            heldBytes -= bytes;
            connection.add(-bytes);
        }
    }

    /** Keeps the memory counted until the returned task has run, even if the call ends before. */
    Runnable keep() {
        keeperCount++;
        return () -> {
            keeperCount--;
            releaseAllIfUnused();
        };
    }

    void end() {
        isOver = true;
        releaseAllIfUnused();
    }

    private void releaseAllIfUnused() {
        if (isOver && keeperCount == 0) {
            connection.add(-heldBytes);
            heldBytes = 0;
        }
    }
}
