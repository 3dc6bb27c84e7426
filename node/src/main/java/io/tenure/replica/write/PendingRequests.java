package io.tenure.replica.write;

import io.tenure.model.ApplyBatch;
import io.tenure.model.request.PendingRequest;
import io.tenure.model.request.Query;
import io.tenure.model.request.Reply;
import io.tenure.model.request.Response;
import io.tenure.model.request.TxnResult;
import io.tenure.protocol.Limits;
import io.tenure.raft.Outcome;
import io.tenure.raft.Output;
import io.tenure.raft.RaftView;
import io.tenure.stage.SharedBudget;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * The requests that wait for the Raft core, by their handle (ticket), until it reports them as ready or refuses them.
 * Plain SETs are not listed, because their response needs only the log index. Confined to the Raft agent's thread.
 */
public final class PendingRequests {
    /**
     * The memory limit for the waiting queries, and separately for the waiting results. Beyond it, clients get BUSY.
     */
    private static final long BYTES_MAX = 8 << 20;

    private static final long RESULT_STEP_BYTES = 64;

    private final RaftView raft;
    private final Consumer<Response> responses;
    private final Long2ObjectHashMap<PendingRequest> byTicket = new Long2ObjectHashMap<>();
    private final SessionIssuer issuer;
    private long queryBytes;
    private long resultBytes;
    private int newSessions;

    /** {@code responses} receives the responses that need not wait for the applier. */
    public PendingRequests(RaftView raft, SessionIssuer issuer, Consumer<Response> responses) {
        this.issuer = issuer;
        this.raft = raft;
        this.responses = responses;
    }

    boolean accepts(Query query) {
        return SharedBudget.hasRoom(queryBytes, BYTES_MAX, query.bytes());
    }

    /** Small results have a reserve, because a single large one can have all of {@link #BYTES_MAX}. */
    boolean acceptsResults() {
        return resultBytes <= 2 * BYTES_MAX;
    }

    boolean accepts(TxnResult result) {
        long bytes = bytesOf(result);
        return bytes <= Limits.ORDINARY_BYTES_MAX || SharedBudget.hasRoom(resultBytes, BYTES_MAX, bytes);
    }

    boolean isOutOfSessionIds() {
        return issuer.isExhausted(raft.currentTerm());
    }

    void add(long ticket, PendingRequest request) {
        byTicket.put(ticket, request);
        count(request, 1);
    }

    /**
     * Responds to the ready requests for a session, and removes them from the list. They must not wait for the applier,
     * because a session ID contains the current term, and the leader of a later term could issue the same ID.
     */
    public void openSessions(List<Output.Ready> ready) {
        if (newSessions > 0) {
            ready.removeIf(this::openSession);
        }
    }

    private boolean openSession(Output.Ready ready) {
        if (!(byTicket.get(ready.ticket()) instanceof PendingRequest.NewSession request)) {
            return false;
        }
        remove(ready.ticket());
        long session = issuer.next(request.owner(), raft.currentTerm());
        Outcome outcome = session == SessionIssuer.NONE ? Outcome.BUSY : Outcome.DONE;
        responses.accept(
                new Reply(ready.ticket(), outcome, raft.currentTerm(), raft.leader(), ready.index(), session, null));
        return true;
    }

    /** Moves ready requests into the applier's next batch. The applier responds once it has applied that batch. */
    public void moveTo(ApplyBatch batch, Output.Ready ready) {
        int firstPlain = 0;
        for (int i = 0; i < ready.count() && !byTicket.isEmpty(); i++) {
            PendingRequest request = remove(ready.ticket() + i);
            if (request != null) {
                moveWrites(batch, ready, firstPlain, i);
                moveListed(batch, ready.part(i, i + 1), request);
                firstPlain = i + 1;
            }
        }
        moveWrites(batch, ready, firstPlain, ready.count());
    }

    private static void moveWrites(ApplyBatch batch, Output.Ready ready, int from, int to) {
        if (from < to) {
            batch.writes().add(ready.part(from, to));
        }
    }

    private void moveListed(ApplyBatch batch, Output.Ready ready, PendingRequest request) {
        long ticket = ready.ticket();
        switch (request) {
            case Query query -> batch.reads().add(new ApplyBatch.Read(ticket, query, ready.index()));
            case TxnResult result -> batch.results().add(evaluated(ticket, ready.index(), result));
            case PendingRequest.EvaluatedAt seen -> batch.results().add(evaluated(ticket, seen.index(), seen.result()));
            case PendingRequest.AwaitApplied _ -> {
                long index = raft.commitIndex(); // The applier's batch ends at the commit index.
                batch.results()
                        .add(new Response.Applied(ticket, index, raft.log().term(index)));
            }
            case PendingRequest.UnknownSession _ -> batch.results().add(refusal(ticket, Outcome.SESSION_EXPIRED));
            case PendingRequest.ReusedId _ -> batch.results().add(new Response.ReusedId(ticket, ready.index()));
            default -> batch.writes().add(ready);
        }
    }

    private Response evaluated(long ticket, long index, TxnResult result) {
        return new Response.Evaluated(ticket, raft.currentTerm(), raft.leader(), index, result);
    }

    /** Returns the result of a waiting transaction, or null for a plain SET. */
    TxnResult resultOf(long ticket) {
        return byTicket.get(ticket) instanceof TxnResult result ? result : null;
    }

    void respondProvisionally(Response.Provisional response) {
        responses.accept(response);
    }

    /** Ends any request with a refusal, whether or not it is listed here. */
    void refuse(long ticket, Outcome outcome) {
        remove(ticket);
        responses.accept(refusal(ticket, outcome));
    }

    void refuseAsInvalid(long ticket, String reason) {
        remove(ticket);
        responses.accept(new Response.Invalid(ticket, reason));
    }

    void deny(long ticket, String reason) {
        remove(ticket);
        responses.accept(new Response.Denied(ticket, reason));
    }

    void refuseAsBusy(long ticket, String reason) {
        remove(ticket);
        responses.accept(new Response.Busy(ticket, reason));
    }

    private Reply refusal(long ticket, Outcome outcome) {
        return new Reply(ticket, outcome, raft.currentTerm(), raft.leader(), 0, 0, null);
    }

    private PendingRequest remove(long ticket) {
        PendingRequest request = byTicket.isEmpty() ? null : byTicket.remove(ticket);
        count(request, -1);
        return request;
    }

    private void count(PendingRequest request, int sign) {
        if (request instanceof Query query) {
            queryBytes += sign * query.bytes();
        } else if (request instanceof TxnResult result) {
            resultBytes += sign * bytesOf(result);
        } else if (request instanceof PendingRequest.EvaluatedAt seen) {
            count(seen.result(), sign);
        } else if (request instanceof PendingRequest.NewSession) {
            newSessions += sign;
        }
    }

    static long bytesOf(TxnResult result) {
        return result.valueBytes() + RESULT_STEP_BYTES * result.steps().size();
    }
}
