package io.tenure.replica.write;

import io.tenure.gateway.Write;
import io.tenure.kv.store.DeletionRecord;
import io.tenure.kv.store.SessionTable;
import io.tenure.kv.store.StateMachine;
import io.tenure.kv.store.UnfinishedDeletions;
import io.tenure.kv.txn.DeletionParts;
import io.tenure.kv.txn.PendingState;
import io.tenure.model.request.KeyInterval;
import io.tenure.model.request.PendingRequest;
import io.tenure.model.request.TxnResult;
import io.tenure.protocol.EtcdSteps;
import io.tenure.protocol.HiddenKeys;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.raft.Input;
import io.tenure.raft.Outcome;
import io.tenure.raft.RaftView;
import io.tenure.raft.Role;
import io.tenure.stage.Stage;
import io.tenure.stage.TurnBudget;
import io.tenure.storage.entry.Change;
import io.tenure.storage.entry.SessionTag;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Deletes a range that is too large for one log entry, while this node leads. It goes by the {@link DeletionRecord} in
 * the log, so it also finishes the work of an earlier leader. One range leaves at a time, and each part waits until the
 * one before is applied. Confined to the Raft agent's thread.
 *
 * <p>All its entries have the request's ID, by which watches tell them from expiries and {@code kv revert} finds them.
 * The session table keeps the last, so a retry must not be looked up before the end.
 */
final class LargeDeletion {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** A part that full disks have refused is encoded again only after this long. */
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** After this long, the client learns that the outcome is open, so that it retries instead of timing out. */
    private static final long RESPONSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(250);

    private final RaftView raft;
    private final StateMachine store;
    private final Proposals proposals;
    private final PendingRequests pending;
    private final TurnBudget budget;
    private final Consumer<Input> step;

    /** The term that this node leads, or -1. */
    private long ledTerm = -1;

    private long turnNanos;

    /** Whether this leader has yet to find out if its log ends in the middle of a deletion. */
    private boolean isUnknown;

    /** The deletion whose end is not applied yet, or null. */
    private DeletionRecord current;

    private boolean hasEnded;

    /** The next step waits until this entry is applied. */
    private long awaitedIndex;

    private long retryAtNanos = Long.MIN_VALUE;

    private long ticket = Input.NO_TICKET;
    private long beganNanos;
    private int requestHash;

    LargeDeletion(
            ReplicaState state, Proposals proposals, PendingRequests pending, TurnBudget budget, Consumer<Input> step) {
        raft = state.raft();
        store = state.store();
        this.proposals = proposals;
        this.pending = pending;
        this.budget = budget;
        this.step = step;
    }

    void beginTurn(long now) {
        turnNanos = now;
        long term = raft.role() == Role.LEADER ? raft.currentTerm() : -1;
        if (ticket != Input.NO_TICKET && (term != ledTerm || now - beganNanos >= RESPONSE_NANOS_MAX)) {
            pending.refuse(ticket, Outcome.UNKNOWN);
            ticket = Input.NO_TICKET;
        }
        if (term != ledTerm) {
            ledTerm = term;
            isUnknown = term >= 0;
            current = null;
            hasEnded = false;
            requestHash = SessionTable.NO_HASH;
        }
        if (hasEnded && store.appliedIndex() >= awaitedIndex) {
            current = null;
            hasEnded = false;
        }
    }

    /** When {@link #proceed} must run, even if no request arrives. */
    long dueNanos() {
        return isUnknown || (current != null && !hasEnded)
                ? Math.max(turnNanos + POLL_NANOS, retryAtNanos)
                : Stage.NEVER;
    }

    /** Refuses what may be a retry of the unfinished deletion, and returns whether it did. */
    boolean holdsBackRetry(long request, TransactionRequest transaction) {
        if (current == null) {
            return EtcdSteps.onlyDeletesRange(transaction) && holdsBackAll(request);
        }
        return transaction.getSession() == current.session()
                && transaction.getNumber() == current.number()
                && holdBack(request);
    }

    /** Refuses a write that must wait, and returns whether it did. */
    boolean holdsBack(long request, Write write) {
        if (current == null) {
            return holdsBackAll(request);
        }
        byte[] key = new byte[write.key().capacity()];
        write.key().getBytes(0, key);
        return current.holdsBack(KeyInterval.ofKey(key)) && holdBack(request);
    }

    /** Refuses a transaction that reads or writes the range, and returns whether it did. */
    boolean holdsBack(long request, TransactionRequest transaction) {
        if (current == null) {
            return holdsBackAll(request);
        }
        return UsedKeys.of(transaction).stream().anyMatch(current::holdsBack) && holdBack(request);
    }

    private boolean holdsBackAll(long request) {
        if (isUnknown) {
            pending.refuse(request, Outcome.BUSY);
        }
        return isUnknown;
    }

    private boolean holdBack(long request) {
        pending.refuseAsBusy(request, UnfinishedDeletions.IN_PROGRESS);
        return true;
    }

    /** Begins a transaction that only deletes a range, and has proved too large. */
    void begin(long request, TransactionRequest transaction, int hash) {
        if (current != null) {
            holdBack(request);
            return;
        }
        proposals.propose();
        KeyStep deletion = transaction.getSteps(0);
        KeyInterval range = new KeyInterval(
                deletion.getKey().toByteArray(),
                HiddenKeys.visibleEnd(deletion.getEnd().toByteArray()));
        DeletionRecord begun = new DeletionRecord(
                raft.log().lastIndex() + 1, transaction.getSession(), transaction.getNumber(), 0, range, range);
        requestHash = hash;
        if (append(List.of(DeletionParts.recording(begun)), begun)) {
            beganNanos = turnNanos;
            ticket = request;
        } else {
            pending.refuse(request, raft.refusesWrites() ? Outcome.DISK_FULL : Outcome.BUSY);
        }
    }

    /** Takes the next step, if one is due. No write may be partly evaluated or encoded. */
    void proceed(Supplier<PendingState> pendingState) {
        if (isUnknown) {
            readLog(pendingState.get());
        }
        if (current == null || hasEnded || store.appliedIndex() < awaitedIndex || turnNanos < retryAtNanos) {
            return;
        }
        proposals.propose();
        if (!current.isEmptied()
                && pendingState.get().prepareAll()
                && pendingState.get().catchUp()) {
            DeletionParts.Part part = DeletionParts.next(pendingState.get(), current, budget);
            append(part.changes(), part.after());
        }
        if (current.isEmptied()) {
            end();
        }
    }

    private void readLog(PendingState state) {
        if (state.prepare(List.of(HiddenKeys.DELETION)) && state.catchUp()) {
            current = DeletionParts.unfinishedIn(state);
            awaitedIndex = raft.log().lastIndex();
            // An end that is not applied may not be committed either, and no longer names its range.
            isUnknown = current == null && !state.isApplied(HiddenKeys.DELETION);
        }
    }

    private void end() {
        hasEnded = append(List.of(DeletionParts.ending(current)), current);
        if (hasEnded && ticket != Input.NO_TICKET) {
            pending.add(ticket, result(current.deleted(), awaitedIndex));
            step.accept(new Input.Await(ticket, awaitedIndex));
            ticket = Input.NO_TICKET;
        }
    }

    /**
     * Returns the result of a deletion whose last entry is at {@code endIndex}. Its last keys have left just before.
     */
    static PendingRequest result(long deleted, long endIndex) {
        TxnResult.Step only = new TxnResult.Step(false, true, 0, 0, 0, deleted, "", null);
        return new PendingRequest.EvaluatedAt(
                new TxnResult(true, true, true, false, 0, null, List.of(only), 0), endIndex - 1);
    }

    /** Returns false if the core has refused the entry. */
    private boolean append(List<Change> changes, DeletionRecord after) {
        long lastIndex = raft.log().lastIndex();
        long sessionTag = SessionTag.ofTransaction(after.session(), true);
        proposals.addAtOnce(Input.NO_TICKET, requestHash, changes, sessionTag, after.number());
        proposals.propose();
        if (raft.log().lastIndex() == lastIndex) {
            retryAtNanos = raft.refusesWrites() ? turnNanos + RETRY_NANOS : retryAtNanos;
            return false;
        }
        current = after;
        awaitedIndex = raft.log().lastIndex();
        return true;
    }
}
