package io.tenure.gateway;

import io.tenure.model.request.Reply;
import io.tenure.model.request.Response;
import io.tenure.model.request.WritesDone;
import io.tenure.model.status.CommitTimes;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.raft.Outcome;
import io.tenure.raft.Output;
import io.tenure.stage.Clock;
import io.tenure.stage.TurnBudget;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Sends responses to clients. It matches the results from other stages with the pending requests in {@link Tickets},
 * and flushes each connection once per turn. Confined to the network thread.
 */
final class ResponseSender {
    private static final int RESPONSES_PER_TURN_MAX = 4096;

    /** A write to a socket takes about as long as copying this many bytes. */
    private static final int FLUSH_WORK_BYTES = 8 << 10;

    private final ClientQueues queues;
    private final Tickets tickets;
    private final Responses responses;
    private final RequestGate gate;
    private final GatewayMeter meter;
    private final NodeReports reports;
    final FlightRecorder recorder = new FlightRecorder();
    private final Consumer<CommitTimes> onTimes;
    private final ArrayDeque<GatewayClient> unflushed = new ArrayDeque<>();
    private final TurnBudget budget;
    private final Consumer<Response> onResponse = this::onResponse;

    /**
     * How many connections must be flushed before more results are taken, so that responses do not pile up in buffers.
     */
    private int flushesOwed;

    /** The read whose response is being built, or null. Later replies wait for it. */
    private LongRead longRead;

    private final WrittenRun run = new WrittenRun();

    ResponseSender(
            ClientQueues queues,
            Tickets tickets,
            Responses responses,
            RequestGate gate,
            GatewayMeter meter,
            NodeReports reports,
            Clock clock) {
        this.queues = queues;
        this.tickets = tickets;
        this.responses = responses;
        this.gate = gate;
        this.meter = meter;
        this.reports = reports;
        onTimes = tickets::setTimes;
        budget = new TurnBudget(clock);
    }

    /** Turns queued results into responses until the turn's budget is spent, and returns their number. */
    int drain() {
        if (flushesOwed > 0) {
            return 0;
        }
        budget.beginTurn();
        int count = 0;
        while (count < RESPONSES_PER_TURN_MAX
                && !budget.isSpent()
                && (longRead == null ? queues.responses().drain(onResponse, 1) > 0 : continueLongRead())) {
            count++;
        }
        flushesOwed = unflushed.size();
        return count;
    }

    /** Returns whether the response is complete and has been sent. */
    private boolean continueLongRead() {
        LongRead read = longRead;
        if (!read.proceed(budget)) {
            return false;
        }
        longRead = null;
        send(read.reply().ticket(), slot -> responses.longRead(slot, read));
        return true;
    }

    private void onResponse(Response response) {
        queues.commitTimes().drain(onTimes, RESPONSES_PER_TURN_MAX);
        switch (response) {
            case WritesDone done -> {
                List<Output.Ready> writes = done.writes();
                for (int i = 0; i < writes.size(); i++) {
                    Output.Ready ready = writes.get(i);
                    for (int position = 0; position < ready.count(); position++) {
                        onWritten(done, ready.ticket() + position, ready.index() + position);
                    }
                }
                run.send(responses.nodeId(), done);
            }
            case Response.Provisional appended -> onProvisional(appended);
            case Response.Applied applied -> send(applied.ticket(), slot -> responses.applied(slot.requestId, applied));
            case Response.Evaluated evaluated -> onEvaluated(evaluated);
            case Response.Page page -> send(page.ticket(), slot -> responses.page(slot, page));
            case Response.BackupPart part -> send(part.ticket(), slot -> responses.backup(slot.requestId, part));
            case Response.Administered admin ->
                send(admin.ticket(), slot -> responses.administered(slot.requestId, admin));
            case Response.Past past -> {
                past.onTaken().run();
                send(past.ticket(), slot -> responses.past(slot.requestId, past));
            }
            case Response.Busy busy -> send(busy.ticket(), slot -> responses.busy(slot.requestId, busy.reason()));
            case Response.Invalid invalid ->
                send(invalid.ticket(), slot -> responses.invalid(slot.requestId, invalid.reason()));
            case Response.Denied denied ->
                send(denied.ticket(), slot -> {
                    gate.access().audit().refused(slot.caller, "TRANSACTION", denied.reason());
                    return responses.denied(slot.requestId, denied.reason());
                });
            case Response.ReusedId reused ->
                send(reused.ticket(), slot -> responses.reusedId(slot.requestId, reused.index()));
            case Reply reply when LongRead.isLong(reply) -> longRead = new LongRead(reply, responses.clusterMillis());
            case Reply reply -> send(reply.ticket(), slot -> responses.of(slot, reply));
        }
    }

    private void onWritten(WritesDone done, long ticket, long index) {
        Tickets.Slot slot = tickets.find(ticket);
        if (slot != null && slot.kind != Tickets.Kind.WRITE) {
            // The core reports a successful leadership transfer like a write.
            Reply reply = new Reply(ticket, Outcome.DONE, done.term(), done.leader(), index, 0, null);
            send(ticket, transfer -> responses.of(transfer, reply));
        } else if (slot != null) {
            if (!slot.client.closed) {
                meter.onDone();
                if (!run.extend(ticket, index)) {
                    run.send(responses.nodeId(), done);
                    run.begin(slot, ticket, index);
                    scheduleFlush(slot.client);
                }
            }
            releaseDone(slot, ticket);
        }
    }

    /**
     * Tells a client where its uncommitted write was appended. This response is optional, so a client that reads slowly
     * gets none.
     */
    private void onProvisional(Response.Provisional appended) {
        Tickets.Slot slot = tickets.find(appended.ticket());
        if (slot != null && slot.client.connection.hasRoom()) {
            send(slot.client, responses.provisional(slot.requestIdOf(appended.ticket()), appended));
        }
    }

    private void onEvaluated(Response.Evaluated evaluated) {
        Tickets.Slot slot = tickets.find(evaluated.ticket());
        if (slot == null) {
            return;
        }
        GatewayClient client = slot.client;
        long requestId = slot.requestId;
        if (evaluated.result().changed()) {
            releaseDone(slot, evaluated.ticket());
        } else {
            // It is not a write. The renewal of a kept key waits for a heartbeat, which would distort the latency of
            // writes.
            reports.onTransactionWithoutChange();
            tickets.release(slot, evaluated.ticket());
        }
        if (!evaluated.result().isOneSet()) {
            ClientReply reply = Responses.evaluated(requestId, responses.nodeId(), evaluated);
            send(client, reply.getTransaction().getChanged() ? reply : responses.withMembership(reply));
        } else if (!client.closed) {
            meter.onDone();
            client.connection.sendEvaluatedSet(requestId, responses.nodeId(), evaluated);
            scheduleFlush(client);
        }
    }

    private void releaseDone(Tickets.Slot slot, long ticket) {
        recorder.onResponse(slot.arrivedAtNanos, slot.times, tickets.now());
        reports.onWrite(tickets.now() - slot.arrivedAtNanos);
        tickets.release(slot, ticket);
    }

    /** Ends a pending request, and sends its response if the client is still connected. */
    void send(long ticket, Function<Tickets.Slot, ClientReply> build) {
        Tickets.Slot slot = tickets.find(ticket);
        if (slot == null) {
            return;
        }
        GatewayClient client = slot.client;
        if (client.closed) {
            tickets.release(slot, ticket);
            return;
        }
        ClientReply response = build.apply(slot);
        if (ticket != slot.ticket) {
            response = response.toBuilder().setId(slot.requestIdOf(ticket)).build();
        }
        boolean isRead = slot.mode != null || slot.kind == Tickets.Kind.HISTORY;
        if (isRead || slot.kind == Tickets.Kind.BACKUP) {
            response = unlessUsersChanged(slot.usersVersion, response);
        }
        if (isRead && client.connection.isCongested()) {
            // Refuse the read, which can be retried. More unread data would close a connection with writes in flight.
            response = responses.busy(slot.requestId, "earlier responses on this connection have not been read yet");
        }
        meter.onResponse(slot.kind == Tickets.Kind.WRITE, slot.mode, response.getOutcome());
        tickets.release(slot, ticket);
        send(client, response);
    }

    /** Buffers a response, which the gateway's turn then flushes. */
    void send(GatewayClient client, ClientReply response) {
        if (!client.closed) {
            sendDirect(client, response);
            client.unflushedBytes += response.getSerializedSize();
            budget.spend(TurnBudget.ITEM_BYTES
                    + response.getSerializedSize()
                    + (long) TurnBudget.ITEM_BYTES * keysOf(response));
            scheduleFlush(client);
        }
    }

    /**
     * Buffers the response to a request that is just being received. {@link ClientGateway#onReadComplete} flushes it.
     */
    void sendDirect(GatewayClient client, ClientReply reply) {
        meter.onReply(reply);
        client.connection.send(reply);
    }

    /**
     * Replaces a read's response with BUSY if the users have changed, because the data may have been written after a
     * revocation.
     */
    ClientReply unlessUsersChanged(long usersVersion, ClientReply reply) {
        return gate.isCurrent(usersVersion) ? reply : responses.usersChanged(reply.getId());
    }

    private static int keysOf(ClientReply response) {
        return response.getVersionsCount()
                + response.getScan().getKeysCount()
                + response.getHistory().getScan().getKeysCount()
                + response.getHistory().getChanges().getChangesCount()
                + response.getTransaction().getStepsCount();
    }

    void scheduleFlush(GatewayClient client) {
        if (!client.needsFlush) {
            client.needsFlush = true;
            unflushed.add(client);
        }
    }

    void flush() {
        budget.beginTurn();
        while (!unflushed.isEmpty() && !budget.isSpent()) {
            GatewayClient client = unflushed.remove();
            flushesOwed = Math.max(0, flushesOwed - 1);
            client.needsFlush = false;
            if (!client.closed) {
                client.connection.flush();
                budget.spend(FLUSH_WORK_BYTES + client.unflushedBytes);
            }
            client.unflushedBytes = 0;
        }
    }

    boolean hasMore() {
        return longRead != null || !queues.responses().isEmpty() || !unflushed.isEmpty();
    }
}
