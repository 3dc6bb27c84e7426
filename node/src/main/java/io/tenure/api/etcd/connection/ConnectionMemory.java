package io.tenure.api.etcd.connection;

import io.netty.channel.Channel;
import io.tenure.transport.ClientMemory;
import io.tenure.transport.tls.NodeTls;
import java.util.function.BooleanSupplier;

/**
 * The memory that the calls of one connection hold. A connection that holds much is refused more before the budget of
 * all clients is used up, so it loses a call and not its other streams. One that holds little is never refused, because
 * {@link ClientMemory} then closes a larger one. Confined to the port's loop.
 */
public final class ConnectionMemory {
    /** The socket, its handlers and HPACK's tables. */
    public static final int FIXED_BYTES = 12 << 10;

    /** Up to 1/64 of the budget is little. */
    private static final int LITTLE_SHARE = 64;

    /** One connection gets at most half of the budget. */
    private static final int ONE_CONNECTION_SHARE = 2;

    /** Connections that hold much leave 1/8 of the budget to the others. */
    private static final int LEFT_SHARE = 8;

    /** Enough for a few logins. Strangers may stay connected, so they must not be able to fill the budget. */
    public static final int STRANGER_BYTES_MAX = FIXED_BYTES + (32 << 10);

    private final BooleanSupplier isStranger;
    private final ClientMemory budget;
    private final ClientMemory.Account account;
    private long heldBytes;

    ConnectionMemory(ClientMemory budget, Channel channel, BooleanSupplier isStranger) {
        this.isStranger = isStranger;
        this.budget = budget;
        account = budget.open(channel, "etcd");
        add(FIXED_BYTES);
    }

    /** Returns how many connections leave half of the budget for calls. */
    public static long connectionsMax(ClientMemory budget, boolean hasTls) {
        return budget.bytesMax() / 2 / (FIXED_BYTES + (hasTls ? NodeTls.ENGINE_BYTES : 0));
    }

    /** Counts more memory, unless this connection may not have that much now. */
    public boolean tryHold(long bytes) {
        long bytesMax = budget.bytesMax();
        boolean fits = heldBytes + bytes <= bytesMax / LITTLE_SHARE
                || (heldBytes + bytes <= bytesMax / ONE_CONNECTION_SHARE
                        && budget.usedBytes() + bytes <= bytesMax - bytesMax / LEFT_SHARE);
        if (!fits || (heldBytes + bytes > STRANGER_BYTES_MAX && isStranger.getAsBoolean()) || account.isClosed()) {
            return false;
        }
        add(bytes);
        return true;
    }

    /** Counts memory that is already in use, or gives it back. It may close this connection or others. */
    public void add(long bytes) {
        heldBytes += bytes;
        account.hold(heldBytes);
    }

    /** Nothing more may be allocated for a closed connection, because it would not be counted. */
    public boolean isClosed() {
        return account.isClosed();
    }
}
