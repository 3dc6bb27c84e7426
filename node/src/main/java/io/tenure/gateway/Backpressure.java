package io.tenure.gateway;

import io.tenure.model.request.TicketBits;
import io.tenure.stage.Wakeable;
import java.util.ArrayDeque;

/**
 * Limits the requests in flight without blocking. A request that does not fit gets BUSY, and its connection is not read
 * until there is capacity again. Confined to the network thread.
 */
final class Backpressure {

    private final GatewayLimits limits;
    private final Wakeable core;
    private final Tickets tickets;
    private final Responses responses;
    private final ResponseSender sender;
    private final ArrayDeque<GatewayClient> paused = new ArrayDeque<>();

    Backpressure(GatewayLimits limits, Tickets tickets, Responses responses, ResponseSender sender, Wakeable core) {
        this.core = core;
        this.limits = limits;
        this.tickets = tickets;
        this.responses = responses;
        this.sender = sender;
    }

    /** Registers a request as pending and returns its slot, or refuses the request and returns null. */
    Tickets.Slot admit(GatewayClient client, long id, Tickets.Kind kind, long usersVersion) {
        Tickets.Slot slot = tickets.take(client, id, kind, usersVersion);
        if (slot == null) {
            refuseBusy(client, id, "the node has reached its limit of " + limits.ticketsMax() + " requests in flight");
        } else {
            slot.ticket = TicketBits.with(client.secondClock, slot.ticket);
        }
        return slot;
    }

    /**
     * Like {@link #admit}, but for a write, which shares the slot of the {@code previous} write of its frame if it can.
     * Returns its ticket or {@link Tickets#NONE}.
     */
    long admitWrite(GatewayClient client, long id, long usersVersion, long previous, boolean wantsProvisional) {
        if (tickets.takeAfter(previous)) {
            return previous + 1;
        }
        Tickets.Slot slot = admit(client, id, Tickets.Kind.WRITE, usersVersion);
        if (slot != null && wantsProvisional) {
            slot.ticket = TicketBits.withProvisional(slot.ticket);
        }
        return slot == null ? Tickets.NONE : slot.ticket;
    }

    /** Wakes the core for a request that was queued, or refuses one that did not fit into its queue. */
    void afterOffer(GatewayClient client, long ticket, boolean isQueued) {
        if (isQueued) {
            core.wake();
            if (client.tickets >= limits.ticketsPerClientMax()) {
                pause(client);
            }
        } else {
            Tickets.Slot slot = tickets.find(ticket);
            long id = slot.requestIdOf(ticket);
            tickets.release(slot, ticket);
            refuseBusy(client, id, "the queue of requests is full");
        }
    }

    void onDisconnect(GatewayClient client) {
        if (client.isPaused) {
            client.isPaused = false;
            paused.remove(client);
        }
    }

    /**
     * If {@code standIn}, an internal client that acts for {@code client}, was paused, pauses the real connection
     * instead.
     */
    void movePause(GatewayClient standIn, GatewayClient client) {
        if (standIn.isPaused) {
            paused.removeLastOccurrence(standIn);
            pause(client);
        }
    }

    private void refuseBusy(GatewayClient client, long id, String reason) {
        sender.sendDirect(client, responses.busy(id, reason));
        pause(client);
    }

    private void pause(GatewayClient client) {
        if (!client.isPaused) {
            client.isPaused = true;
            paused.add(client);
            client.connection.pauseReading();
            client.connection.flush();
        }
    }

    /**
     * Resumes, in pause order, the clients with at most half their limit in flight. A resumed client may be paused
     * again at once.
     */
    void resumePaused() {
        for (int left = paused.size(); left > 0 && hasCapacity() && !paused.isEmpty(); left--) {
            GatewayClient client = paused.poll();
            if (client.tickets > limits.ticketsPerClientMax() / 2) {
                paused.add(client);
            } else {
                client.isPaused = false;
                client.connection.resumeReading();
            }
        }
    }

    /**
     * Whether at least an eighth of the request slots, and at least one slot, is free. An idle node passes, so no pause
     * lasts forever.
     */
    private boolean hasCapacity() {
        return tickets.used() < limits.ticketsMax() && tickets.used() <= limits.ticketsMax() - limits.ticketsMax() / 8;
    }
}
