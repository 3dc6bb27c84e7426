package io.tenure.gateway;

import io.tenure.model.request.TicketBits;
import io.tenure.model.status.CommitTimes;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.security.Caller;
import io.tenure.stage.Clock;
import java.util.Arrays;

/**
 * A bounded table of pending requests. The writes of one frame share a slot, but each counts as a request and ends by
 * itself. A request is pending until its response arrives, even if the client has left, which bounds the queued
 * responses. Its handle (ticket) includes the slot's use count, so a duplicate response cannot match a later request.
 */
final class Tickets {
    enum Kind {
        WRITE,
        GET,
        GET_SESSION,
        GET_BOUNDED,
        OPEN_SESSION,
        AWAIT_APPLIED,
        TRANSFER,
        ADMIN,
        BACKUP,
        HISTORY
    }

    /** The form of a read's response. */
    enum Shape {
        TEXT,
        BYTES,
        MANY
    }

    /**
     * What is needed to respond to one frame. A slot is allocated on first use, and reused once all its requests have
     * ended.
     */
    static final class Slot {
        /**
         * The handle (ticket) of the frame's first request. Later writes have consecutive tickets, and consecutive IDs
         * after {@link #requestId}.
         */
        long ticket;

        /** A bit for the position of each request that has not ended. */
        private long open;

        GatewayClient client;
        long requestId;
        Kind kind;
        Shape shape;
        long arrivedAtNanos;

        /** The read mode, or null if the request is not a read. */
        ReadMode mode;

        /** Whose transaction this is, which the leader may still deny. It is null for other requests. */
        Caller caller;

        /** The version of the user table that authorized the request. */
        long usersVersion;

        /** The write's commit timings, or null if the Raft agent has not sampled it. */
        CommitTimes times;

        long requestIdOf(long ownTicket) {
            return requestId + TicketBits.position(ownTicket);
        }
    }

    /** The value for a request that has no ticket. */
    static final long NONE = -1;

    /** A connection with this share of all requests may not use the same share at the end of the table. */
    private static final int RESERVE_SHARE = 128;

    private final Clock clock;
    private final Slot[] slots;
    private final int[] free;
    private int freeCount;
    private int used;
    private long nowNanos;
    private boolean isNowKnown;

    Tickets(int ticketsMax, Clock clock) {
        if (ticketsMax > TicketBits.SLOTS_MAX) {
            throw new IllegalArgumentException("at most " + TicketBits.SLOTS_MAX + " tickets");
        }
        this.clock = clock;
        slots = new Slot[ticketsMax];
        free = new int[ticketsMax];
        Arrays.setAll(free, i -> ticketsMax - 1 - i);
        freeCount = ticketsMax;
    }

    int used() {
        return used;
    }

    /** Returns the slot for a new request, or null if the table is full. */
    Slot take(GatewayClient client, long requestId, Kind kind, long usersVersion) {
        long now = now();
        if (isFullFor(client)) {
            return null;
        }
        int index = free[--freeCount];
        if (slots[index] == null) {
            slots[index] = new Slot();
            slots[index].ticket = TicketBits.firstOf(index);
        }
        Slot slot = slots[index];
        slot.client = client;
        slot.requestId = requestId;
        slot.kind = kind;
        slot.arrivedAtNanos = now;
        slot.usersVersion = usersVersion;
        open(slot, slot.ticket);
        return slot;
    }

    /**
     * Adds the next write of a frame to the slot of the previous one. Returns false if the previous write has ended, or
     * the table is full.
     */
    boolean takeAfter(long previous) {
        Slot slot = find(previous);
        if (slot == null || isFullFor(slot.client)) {
            return false;
        }
        open(slot, previous + 1);
        return true;
    }

    private boolean isFullFor(GatewayClient client) {
        int reserve = slots.length / RESERVE_SHARE;
        return used >= slots.length - (client.tickets >= reserve ? reserve : 0);
    }

    private void open(Slot slot, long ticket) {
        slot.open |= bitOf(ticket);
        slot.client.tickets++;
        used++;
    }

    private static long bitOf(long ticket) {
        return 1L << TicketBits.position(ticket);
    }

    /** Returns the slot of the request with this handle, or null if that request has ended. */
    Slot find(long ticket) {
        int index = TicketBits.slot(ticket);
        Slot slot = index < slots.length ? slots[index] : null;
        long first = ticket - TicketBits.position(ticket);
        return slot != null && slot.ticket == first && (slot.open & bitOf(ticket)) != 0 ? slot : null;
    }

    void setTimes(CommitTimes times) {
        Slot slot = find(times.ticket());
        if (slot != null) {
            slot.times = times;
        }
    }

    /** Ends one request, which {@link #find} must have found in this slot. */
    void release(Slot slot, long ticket) {
        slot.open &= ~bitOf(ticket);
        slot.client.tickets--;
        slot.times = null;
        used--;
        if (slot.open == 0) {
            slot.client = null;
            slot.caller = null;
            slot.mode = null;
            slot.ticket = TicketBits.nextUse(slot.ticket);
            free[freeCount++] = TicketBits.slot(ticket);
        }
    }

    /**
     * The time for latency measurements. It is cached until {@link #forgetTime}, so a batch of requests reads the clock
     * once.
     */
    long now() {
        if (!isNowKnown) {
            nowNanos = clock.nanoTime();
            isNowKnown = true;
        }
        return nowNanos;
    }

    void forgetTime() {
        isNowKnown = false;
    }
}
