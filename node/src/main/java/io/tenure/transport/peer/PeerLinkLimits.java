package io.tenure.transport.peer;

/**
 * The limits of {@link PeerLinks}.
 *
 * @param queueBytesMax the bytes per peer that the kernel has not accepted yet; further messages are dropped
 * @param reconnectMillisMin the first delay before reconnecting, which doubles with each attempt
 * @param reconnectMillisMax the longest such delay
 * @param connectMillisMax the timeout for connecting, for {@link LinkTimeout}, and for a silent {@link ControlLink}
 */
public record PeerLinkLimits(int queueBytesMax, int reconnectMillisMin, int reconnectMillisMax, int connectMillisMax) {
    /** Room for messages without entries when the queue is full, so that load does not stop heartbeats and votes. */
    static final int RESERVE_BYTES = 64 << 10;

    /** Up to this size a message may use the reserve. */
    static final int SMALL_BYTES_MAX = 1024;

    public PeerLinkLimits {
        if (queueBytesMax < 1 || reconnectMillisMin < 1 || connectMillisMax < 1) {
            throw new IllegalArgumentException("limits must be at least 1");
        }
        if (reconnectMillisMax < reconnectMillisMin) {
            throw new IllegalArgumentException("the longest pause must not be shorter than the first");
        }
    }

    /** Uses timeouts that suit round trips of up to a few hundred milliseconds. */
    public static PeerLinkLimits of(int queueBytesMax) {
        return new PeerLinkLimits(queueBytesMax, 20, 1_000, 3_000);
    }
}
