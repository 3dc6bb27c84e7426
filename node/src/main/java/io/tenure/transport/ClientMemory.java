package io.tenure.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.util.AttributeKey;
import io.tenure.protocol.proto.ConnectionPurpose;
import io.tenure.stage.Clock;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.LoggerFactory;

/**
 * One budget for the memory that a process holds for its clients, on all ports: partly received requests, unread
 * responses, and the state of connections. Each connection has limits of its own, but a few hundred connections could
 * still use all memory. When the budget is exceeded, the connections that use the most are closed, the oldest first
 * among equals. Connections that have not authenticated go first if they use much together. New connections are refused
 * before their fixed cost alone could exceed the budget. Thread-safe.
 */
public final class ClientMemory {
    /**
     * When the budget is exceeded, connections are closed until 1/8 of it is free, so that recounting all connections
     * is rare.
     */
    private static final int FREED_SHARE = 8;

    /** The fixed cost of connections leaves 1/4 of the budget for buffers and handshakes. */
    private static final int UNRESERVED_SHARE = 4;

    /** Clients that are connected already may reserve another 1/16 for second connections. */
    private static final int SECOND_CONNECTIONS_SHARE = 16;

    /** Operators may reserve yet another 1/32, so that they can still inspect a full node. */
    private static final int OPERATORS_SHARE = 32;

    private static final AttributeKey<Account> ACCOUNT = AttributeKey.valueOf(ClientMemory.class, "account");

    private final long bytesMax;
    private final AtomicLong usedBytes = new AtomicLong();

    /** The memory of evicted connections that another thread has yet to close. Evicting more would not free it. */
    private final AtomicLong closingBytes = new AtomicLong();

    /** Guarded by this, as is the log. */
    private final Set<Account> accounts = new LinkedHashSet<>();

    private final RateLimitedLog log;

    /** The fixed cost of all admitted connections. Guarded by this. */
    private long reservedBytes;

    /** Creates a budget of {@code bytesMax} bytes, on and off the heap together. */
    public ClientMemory(long bytesMax, Clock clock) {
        this.bytesMax = bytesMax;
        this.log = new RateLimitedLog(LoggerFactory.getLogger(ClientMemory.class), clock);
    }

    /** The size of the budget, in bytes. */
    public long bytesMax() {
        return bytesMax;
    }

    /** Returns the memory held for all clients, as last counted. */
    public long usedBytes() {
        return usedBytes.get() + closingBytes.get();
    }

    /** What is left for the fixed cost of further connections of applications. */
    synchronized long reservableBytes() {
        return Math.max(0, bytesMax - bytesMax / UNRESERVED_SHARE - reservedBytes);
    }

    /** Whether the budget is exceeded until evicted connections have closed. No client work may start meanwhile. */
    boolean awaitsClosing() {
        return closingBytes.get() > 0 && usedBytes() > bytesMax;
    }

    /**
     * Counts bytes that are held for clients, but for no single connection. A negative number gives them back. The
     * caller must bound them, because closing connections does not free them.
     */
    public void addShared(long bytes) {
        usedBytes.addAndGet(bytes);
    }

    /**
     * Opens the account of a connection, or returns the one that it has. It ends when the connection closes.
     *
     * @param protocol names the port in the log: "client", "Redis" or "HTTP"
     */
    public Account open(Channel channel, String protocol) {
        Account existing = channel.attr(ACCOUNT).get();
        if (existing != null) {
            existing.protocol = protocol;
            return existing;
        }
        Account account = new Account(channel, protocol);
        synchronized (this) {
            accounts.add(account);
        }
        channel.attr(ACCOUNT).set(account);
        RelayedChannel.socketCloseFuture(channel).addListener(closed -> onSocketClosed(account));
        return account;
    }

    /** Opens the account of a connection that has not authenticated, and that its port has not seen yet. */
    Account openForStranger(Channel channel) {
        Account account = open(channel, "unauthenticated");
        account.isStranger = true;
        return account;
    }

    private synchronized void onSocketClosed(Account account) {
        countAsClosing(account, 0);
        remove(account);
    }

    /** Sets how much an evicted connection holds until its socket has closed. */
    private void countAsClosing(Account account, long remainingBytes) {
        closingBytes.addAndGet(remainingBytes - account.remainingBytes);
        account.remainingBytes = remainingBytes;
    }

    private void remove(Account account) {
        accounts.remove(account);
        reservedBytes -= account.fixedBytes;
        account.fixedBytes = 0;
        account.isClosed = true;
        account.recount();
    }

    private synchronized void closeLargest() {
        record Usage(Account account, long bytes, boolean isStranger) {}
        if (usedBytes.get() <= bytesMax) {
            return;
        }
        // Recount first: sending a response does not update its connection's account, so the last count may be too
        // high.
        List<Usage> usages = accounts.stream()
                .map(account -> new Usage(account, account.recount(), account.isStranger))
                .toList();
        long excessBytes = usedBytes.get() - (bytesMax - bytesMax / FREED_SHARE);
        if (excessBytes <= 0) {
            return;
        }
        boolean strangersGoFirst = usages.stream()
                        .filter(Usage::isStranger)
                        .mapToLong(Usage::bytes)
                        .sum()
                > bytesMax / FREED_SHARE;
        for (Usage usage : usages.stream()
                .sorted(Comparator.comparing((Usage each) -> strangersGoFirst && each.isStranger())
                        .thenComparingLong(Usage::bytes)
                        .reversed())
                .toList()) {
            if (excessBytes <= 0) {
                return;
            }
            excessBytes -= usage.bytes();
            close(usage.account(), usage.bytes());
        }
    }

    private void close(Account account, long bytes) {
        if (account.isClosed) {
            return; // Closing an earlier connection has closed this one too.
        }
        log.warn(
                "closed {} connection {}: client buffers reached their memory limit of {} MiB, and this connection used the"
                        + " most ({} KiB)",
                account.protocol,
                account.channel.remoteAddress(),
                bytesMax >> 20,
                bytes >> 10);
        countAsClosing(account, bytes);
        remove(account);
        if (account.channel instanceof RelayedChannel relayed) {
            long freedBytes = relayed.discardQueued();
            countAsClosing(account, Math.max(0, account.remainingBytes - freedBytes));
        }
        // On the channel's own event loop this frees the buffers at once; its handlers hear of it in a later task.
        account.channel.close().addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
    }

    /** The memory of one connection. What was written to its channel and is not sent yet is included automatically. */
    public final class Account {
        private final Channel channel;
        private volatile String protocol;
        private volatile boolean isStranger;
        private final AtomicLong addedBytes = new AtomicLong();
        private final AtomicLong countedBytes = new AtomicLong();
        private volatile long heldBytes;
        private volatile boolean isClosed;

        /** This account's part of {@link #closingBytes}. Guarded by the budget. */
        private long remainingBytes;

        /** This account's part of {@link #reservedBytes}. Guarded by the budget. */
        private long fixedBytes;

        private Account(Channel channel, String protocol) {
            this.channel = channel;
            this.protocol = protocol;
        }

        /**
         * Sets how many bytes the connection holds apart from its channel's buffer. Call it on the channel's event
         * loop, after that number has changed and after writing to the channel. It may close this connection or others.
         */
        public void hold(long bytes) {
            if (bytes != heldBytes) {
                heldBytes = bytes;
            }
            enforce();
        }

        /**
         * Adds bytes that are held elsewhere for this connection, such as a result on its way from another thread. A
         * negative number gives them back. Any thread may call it. It may close this connection or others.
         */
        public void add(long bytes) {
            addedBytes.addAndGet(bytes);
            enforce();
        }

        /**
         * Whether the connection is closed or about to be. Nothing more may be allocated for it then, as that is not
         * counted.
         */
        public boolean isClosed() {
            return isClosed || !channel.isOpen();
        }

        /** Like {@link #add}, but it closes nothing, and the bytes count from the next recount on. */
        void addLazily(long bytes) {
            if (bytes != 0) {
                addedBytes.addAndGet(bytes);
            }
        }

        boolean canReserve(long bytes, ConnectionPurpose purpose) {
            long extraBytes = switch (purpose) {
                case ADMINISTRATION -> bytesMax / SECOND_CONNECTIONS_SHARE + bytesMax / OPERATORS_SHARE;
                case SECOND_CONNECTION -> bytesMax / SECOND_CONNECTIONS_SHARE;
                case APPLICATION, FORWARDING, UNRECOGNIZED -> 0;
            };
            long limitBytes = bytesMax - bytesMax / UNRESERVED_SHARE + extraBytes;
            synchronized (ClientMemory.this) {
                return fixedBytes > 0 || reservedBytes + bytes <= limitBytes;
            }
        }

        /** Reserves the connection's fixed cost until it closes, if that fits. It does not count the bytes as used. */
        boolean reserve(long bytes, ConnectionPurpose purpose) {
            synchronized (ClientMemory.this) {
                boolean fits = canReserve(bytes, purpose);
                if (fits && !isClosed) {
                    reservedBytes += bytes - fixedBytes;
                    fixedBytes = bytes;
                }
                return fits;
            }
        }

        void onAuthenticated() {
            isStranger = false;
        }

        /**
         * Recounts this connection's memory and enforces the budget. Any thread may call it. It may close this
         * connection or others.
         */
        void enforce() {
            recount();
            if (usedBytes.get() > bytesMax) {
                closeLargest();
            }
        }

        private long queuedBytes() {
            if (channel instanceof RelayedChannel relayed) {
                return relayed.queuedBytes();
            }
            ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
            return unsent == null ? 0 : unsent.totalPendingWriteBytes();
        }

        private long recount() {
            // Check again after each update, which may have overwritten a newer count or a close by another thread.
            while (true) {
                long bytes = isClosed ? 0 : heldBytes + addedBytes.get() + queuedBytes();
                if (bytes == countedBytes.get()) {
                    return bytes;
                }
                usedBytes.addAndGet(bytes - countedBytes.getAndSet(bytes));
            }
        }
    }
}
