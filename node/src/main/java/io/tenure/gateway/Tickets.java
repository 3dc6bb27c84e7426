package io.tenure.gateway;

import io.tenure.model.CommitTimes;
import io.tenure.protocol.proto.ReadMode;
import java.util.Arrays;

/**
 * A bounded table of pending requests. A request keeps its slot until its response arrives, even if the client has
 * left, so responses never outnumber slots. A ticket is a slot and its use count, so a second response finds nothing.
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

    /** Returned instead of a ticket if the table is full. */
    static final long NONE = -1;

    private static final int SLOT_BITS = 24;

    private final ClientGateway.Client[] clients;
    private final long[] requestIds;
    private final Kind[] kinds;
    private final Shape[] shapes;
    private final ReadMode[] modes;
    private final long[] arrivedAtNanos;
    private final CommitTimes[] times;
    private final long[] usersVersions;
    private final long[] uses;
    private final int[] free;
    private int freeCount;

    Tickets(int ticketsMax) {
        if (ticketsMax >= 1 << SLOT_BITS) {
            throw new IllegalArgumentException("at most " + ((1 << SLOT_BITS) - 1) + " tickets");
        }
        clients = new ClientGateway.Client[ticketsMax];
        requestIds = new long[ticketsMax];
        kinds = new Kind[ticketsMax];
        shapes = new Shape[ticketsMax];
        modes = new ReadMode[ticketsMax];
        arrivedAtNanos = new long[ticketsMax];
        times = new CommitTimes[ticketsMax];
        usersVersions = new long[ticketsMax];
        uses = new long[ticketsMax];
        free = new int[ticketsMax];
        Arrays.setAll(free, i -> ticketsMax - 1 - i);
        freeCount = ticketsMax;
    }

    int used() {
        return clients.length - freeCount;
    }

    long take(ClientGateway.Client client, long requestId, Kind kind, long nowNanos, long usersVersion) {
        if (freeCount == 0) {
            return NONE;
        }
        int slot = free[--freeCount];
        clients[slot] = client;
        requestIds[slot] = requestId;
        kinds[slot] = kind;
        arrivedAtNanos[slot] = nowNanos;
        usersVersions[slot] = usersVersion;
        client.tickets++;
        return uses[slot] << SLOT_BITS | slot;
    }

    /** Returns the slot of a pending ticket, or -1 if the ticket has been released. */
    int find(long ticket) {
        int slot = (int) (ticket & ((1 << SLOT_BITS) - 1));
        boolean waits = slot < clients.length && clients[slot] != null && uses[slot] == ticket >>> SLOT_BITS;
        return waits ? slot : -1;
    }

    ClientGateway.Client client(int slot) {
        return clients[slot];
    }

    long requestId(int slot) {
        return requestIds[slot];
    }

    Kind kind(int slot) {
        return kinds[slot];
    }

    Shape shape(int slot) {
        return shapes[slot];
    }

    void setShape(long ticket, Shape shape) {
        shapes[find(ticket)] = shape;
    }

    /** Returns null unless the request is a read. */
    ReadMode mode(int slot) {
        boolean isRead = kinds[slot] == Kind.GET || kinds[slot] == Kind.GET_SESSION || kinds[slot] == Kind.GET_BOUNDED;
        return isRead ? modes[slot] : null;
    }

    void setMode(long ticket, ReadMode mode) {
        modes[find(ticket)] = mode;
    }

    /** The version of the user table that authorized the request. */
    long usersVersion(int slot) {
        return usersVersions[slot];
    }

    long arrivedAtNanos(int slot) {
        return arrivedAtNanos[slot];
    }

    /** Returns null unless the Raft agent has sampled this write's timings. */
    CommitTimes times(int slot) {
        return times[slot];
    }

    /** Ignores the timings of a ticket that has been released. */
    void setTimes(CommitTimes told) {
        int slot = find(told.ticket());
        if (slot >= 0) {
            times[slot] = told;
        }
    }

    void release(int slot) {
        clients[slot].tickets--;
        clients[slot] = null;
        times[slot] = null;
        uses[slot] = (uses[slot] + 1) & (Long.MAX_VALUE >>> SLOT_BITS);
        free[freeCount++] = slot;
    }
}
