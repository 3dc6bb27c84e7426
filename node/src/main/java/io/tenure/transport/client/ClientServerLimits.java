package io.tenure.transport.client;

import io.tenure.protocol.Limits;

/**
 * The limits of the {@link ClientServer}.
 *
 * @param connectionsMax further connections are refused in the handshake
 * @param keyBytesMax the longest key, as reported to clients
 * @param valueBytesMax the longest value, which also limits the size of accepted frames
 * @param unreadBytesMax how much of its responses a client may leave unread before its connection is closed
 * @param handshakeMillisMax the time that a client has to send its handshake
 */
public record ClientServerLimits(
        int connectionsMax, int keyBytesMax, int valueBytesMax, long unreadBytesMax, long handshakeMillisMax) {
    /** How many connections beyond the limit may be open, only to be told that the port is full. */
    public static final int REFUSALS_MAX = 8;
    /**
     * How many connections beyond the limit the client port serves for operators. It serves as many for other nodes.
     */
    public static final int RESERVE = 16;

    /**
     * How many second connections the client port serves beyond this limit. A client with renewals opens one to each
     * new leader, which must still work after another application has filled the port.
     */
    public static int secondConnectionsMax(int connectionsMax) {
        return (connectionsMax + 9) / 10;
    }

    /** Reports the highest key limit, because the node may hold keys from before its own limit was lowered. */
    public static ClientServerLimits of(int connectionsMax, int valueBytesMax) {
        return new ClientServerLimits(
                connectionsMax,
                Limits.KEY_BYTES_MAX,
                valueBytesMax,
                (8L << 20) + 4L * valueBytesMax,
                Limits.HANDSHAKE_MILLIS_MAX);
    }
}
