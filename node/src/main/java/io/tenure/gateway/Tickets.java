package io.tenure.gateway;

import io.tenure.model.status.CommitTimes;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.stage.Clock;
import java.util.Arrays;

/**
 * A bounded table of pending requests. A request keeps its slot until its response arrives, even if the client has left, so
 * responses never outnumber slots. A request's handle (ticket) is its slot number and that slot's use count, so a duplicate
 * response cannot match a later request.
 */
final class Tickets {
    enum Kind {
        WRITE,
        GET,
        GET_SESSION,
        GET_BOUNDED,
        OPEN_SESSION,
        TRANSFER,
        ADMIN,
        BACKUP
    }

    /** The form of a read's response. */
    enum Shape {
        TEXT,
        BYTES,
        MANY
    }

    /** What is needed to respond to one request. A slot is allocated on first use, and reused after {@link #release}. */
    static final class Slot {
        long ticket;
        GatewayClient client;
        long requestId;
        Kind kind;
        Shape shape;
        long arrivedAtNanos;

        /** The read mode, or null if the request is not a read. */
        ReadMode mode;

        /** The version of the user table that authorized the request. */
        long usersVersion;

        /** The write's commit timings, or null if the Raft agent has not sampled it. */
        CommitTimes times;
    }

    private static final int SLOT_BITS = 24;
    private static final int SLOT_MASK = (1 << SLOT_BITS) - 1;

    private final Clock clock;
    private final Slot[] slots;
    private final int[] free;
    private int freeCount;
    private long nowNanos;
    private boolean isNowKnown;

    Tickets(int ticketsMax, Clock clock) {
        if (ticketsMax > SLOT_MASK) {
            throw new IllegalArgumentException("at most " + SLOT_MASK + " tickets");
        }
        this.clock = clock;
        slots = new Slot[ticketsMax];
        free = new int[ticketsMax];
        Arrays.setAll(free, i -> ticketsMax - 1 - i);
        freeCount = ticketsMax;
    }

    int used() {
        return slots.length - freeCount;
    }

    /** Returns the slot for a new request, or null if the table is full. */
    Slot take(GatewayClient client, long requestId, Kind kind, long usersVersion) {
        long now = now();
        if (freeCount == 0) {
            return null;
        }
        int index = free[--freeCount];
        if (slots[index] == null) {
            slots[index] = new Slot();
            slots[index].ticket = index;
        }
        Slot slot = slots[index];
        slot.client = client;
        slot.requestId = requestId;
        slot.kind = kind;
        slot.arrivedAtNanos = now;
        slot.usersVersion = usersVersion;
        client.tickets++;
        return slot;
    }

    /** Returns the slot of the request with this handle, or null if that request has ended. */
    Slot find(long ticket) {
        int index = (int) (ticket & SLOT_MASK);
        Slot slot = index < slots.length ? slots[index] : null;
        return slot != null && slot.client != null && slot.ticket == ticket ? slot : null;
    }

    void setTimes(CommitTimes times) {
        Slot slot = find(times.ticket());
        if (slot != null) {
            slot.times = times;
        }
    }

    void release(Slot slot) {
        slot.client.tickets--;
        slot.client = null;
        slot.mode = null;
        slot.times = null;
        slot.ticket = (slot.ticket + (1L << SLOT_BITS)) & Long.MAX_VALUE;
        free[freeCount++] = (int) (slot.ticket & SLOT_MASK);
    }

    /** The time for latency measurements. It is cached until {@link #forgetTime}, so a batch of requests reads the clock once. */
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
