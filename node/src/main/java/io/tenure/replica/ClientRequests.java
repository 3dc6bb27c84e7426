package io.tenure.replica;

import com.google.protobuf.UnsafeByteOperations;
import io.tenure.gateway.ClientRing;
import io.tenure.gateway.Write;
import io.tenure.kv.store.SessionTable;
import io.tenure.kv.store.StateMachine;
import io.tenure.model.Query;
import io.tenure.model.Reply;
import io.tenure.model.Response;
import io.tenure.protocol.Transactions;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.raft.Input;
import io.tenure.raft.Outcome;
import io.tenure.raft.Output;
import io.tenure.raft.Raft;
import io.tenure.raft.Role;
import io.tenure.replica.members.FormatUpgrade;
import io.tenure.replica.users.UserLines;
import io.tenure.security.SessionIds;
import io.tenure.stage.Clock;
import io.tenure.stage.TurnBudget;
import io.tenure.storage.entry.KeyHash;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Handles the requests from the {@link ClientRing}. Writes are checked against the session table, encoded once and
 * proposed in batches. Reads and new sessions wait for the Raft core. Confined to the Raft agent's thread.
 */
final class ClientRequests implements ClientRing.Handler {
    /** Of the keys of all reads that wait; beyond it clients are told BUSY. */
    private static final long READ_KEY_BYTES_MAX = 8 << 20;

    private final Raft raft;
    private final SessionTable sessions;
    private final StateMachine store;
    private final UserLines userLines;
    private final Consumer<Input> step;
    private final Consumer<Response> answers;
    private final TurnBudget budget;
    private final Proposals proposals;
    private final Expiry expiry;
    private final ClientTransactions transactions;
    private final Long2ObjectHashMap<Query> queries = new Long2ObjectHashMap<>();
    /** The owner of each session that waits to be opened, by ticket. */
    private final Long2LongHashMap sessionOwners = new Long2LongHashMap(-1);

    private final SessionIssuer issuer = new SessionIssuer();

    /** A transaction for which the last turn's budget was not enough. It goes before all in the ring. Null if there is none. */
    private Postponed postponed;

    private record Postponed(long ticket, TransactionRequest transaction) {}

    private long readKeyBytes;

    /** Where the writes come from. It knows which version of the users has admitted the latest one. */
    private ClientRing source;

    /** Makes the handler; {@code step} has the core take in one thing, {@code answers} takes those that need no applying. */
    ClientRequests(
            Raft raft,
            SessionTable sessions,
            StateMachine store,
            UserLines userLines,
            FormatUpgrade upgrade,
            TransactionRules rules,
            Clock clock,
            Consumer<Input> step,
            Consumer<Response> answers) {
        this.raft = raft;
        this.sessions = sessions;
        this.store = store;
        this.userLines = userLines;
        this.step = step;
        this.answers = answers;
        budget = new TurnBudget(clock);
        proposals = new Proposals(raft, step, this::refuse, budget);
        expiry = new Expiry(raft, store.deadlines(), clock, proposals, step);
        transactions = new ClientTransactions(raft, store, upgrade, rules, proposals, expiry, budget, step, answers);
    }

    /** Finishes what the last turn has left, deletes keys that have expired, then takes up to {@code countMax} requests. */
    void take(long now, ClientRing ring, int countMax) {
        source = ring;
        budget.beginTurn();
        if (issuer.isExhausted(raft.currentTerm())) {
            step.accept(new Input.Resign());
        }
        expiry.beginTurn(now);
        transactions.beginTurn();
        proposals.continueEncoding();
        if (!proposals.isEncoding()) {
            transactions.sweep();
        }
        if (postponed != null) {
            Postponed again = postponed;
            postponed = null;
            onTransaction(again.ticket(), again.transaction());
            if (postponed == null) {
                transactions.dropUnfinished();
            }
        }
        if (takesMore()) {
            ring.drain(this, countMax);
        }
        proposals.propose();
    }

    /** Whether a request was taken from the ring, and needs another turn. */
    boolean hasUnfinished() {
        return postponed != null || proposals.isEncoding();
    }

    @Override
    public boolean takesMore() {
        return !budget.isSpent() && !hasUnfinished();
    }

    /** When {@link #take} is due though nobody asks. */
    long wakeAtNanos() {
        return expiry.dueNanos();
    }

    /** What a read asks that may be answered now; null if the ticket is not a read's. */
    Query takeQuery(long ticket) {
        Query query = queries.isEmpty() ? null : queries.remove(ticket);
        readKeyBytes -= query == null ? 0 : query.bytes();
        return query;
    }

    /** The answer to a transaction; null if the ticket is no transaction's. */
    Response takeResult(Output.Ready ready) {
        return transactions.takeAnswer(ready);
    }

    /**
     * Answers those that wait for a session, of all that may be answered now. Not in a later turn, though the applier have no room: by
     * then another leader may give the same id to somebody else.
     */
    void openSessions(List<Output.Ready> ready) {
        if (!sessionOwners.isEmpty()) {
            ready.removeIf(this::openSession);
        }
    }

    private boolean openSession(Output.Ready ready) {
        long owner = sessionOwners.remove(ready.ticket());
        if (owner == sessionOwners.missingValue()) {
            return false;
        }
        long session = issuer.next((int) owner, raft.currentTerm());
        Outcome outcome = session == SessionIssuer.NONE ? Outcome.BUSY : Outcome.DONE;
        answers.accept(
                new Reply(ready.ticket(), outcome, raft.currentTerm(), raft.leader(), ready.index(), session, null));
        return true;
    }

    /** Tells that the request is refused, and forgets it. */
    void refuse(long ticket, Outcome outcome) {
        if (ticket == Input.NO_TICKET) {
            expiry.onRefused();
            return;
        }
        takeQuery(ticket);
        sessionOwners.remove(ticket);
        transactions.forget(ticket);
        answers.accept(new Reply(ticket, outcome, raft.currentTerm(), raft.leader(), 0, 0, null));
    }

    @Override
    public void onWrite(long ticket, Write write) {
        budget.spend(TurnBudget.ITEM_BYTES
                + Math.min(
                        TurnBudget.STEP_BYTES,
                        write.key().capacity() + write.value().capacity()));
        if (write.isCompareAndSet()) {
            onCompareAndSet(ticket, write);
            return;
        }
        if (lookUp(ticket, write.session(), write.birthIndex(), write.number()) != SessionTable.Answer.NEW) {
            return;
        }
        int valueLength = write.value().capacity();
        long addedBytes = store.addedBytes(write.key().capacity(), valueLength);
        Outcome noRoom = proposals.takeRoom(addedBytes)
                ? null
                : proposals.takeLastRoom(addedBytes, !store.holdsAsLong(bytes(write.key()), valueLength));
        if (noRoom == null) {
            proposals.add(ticket, write);
        } else {
            refuse(ticket, noRoom);
        }
    }

    private void onCompareAndSet(long ticket, Write write) {
        SessionTable.Answer known = lookUp(ticket, write.session(), write.birthIndex(), write.number());
        byte[] key = bytes(write.key());
        if (known == SessionTable.Answer.NEW && transactions.setIfItHolds(ticket, key, write)) {
            return;
        }
        TransactionRequest.Builder transaction = Transactions.compareAndSet(
                UnsafeByteOperations.unsafeWrap(key),
                write.revision(),
                UnsafeByteOperations.unsafeWrap(bytes(write.value())));
        judge(
                ticket,
                known,
                transaction
                        .setSession(write.session())
                        .setBirthIndex(write.birthIndex())
                        .setNumber(write.number())
                        .build());
    }

    @Override
    public void onTransaction(long ticket, TransactionRequest transaction) {
        SessionTable.Answer known =
                lookUp(ticket, transaction.getSession(), transaction.getBirthIndex(), transaction.getNumber());
        judge(ticket, known, transaction);
    }

    private void judge(long ticket, SessionTable.Answer known, TransactionRequest transaction) {
        if (known == SessionTable.Answer.NEW) {
            postponed = transactions.onNew(ticket, transaction) ? null : new Postponed(ticket, transaction);
        } else if (known == SessionTable.Answer.FOUND) {
            transactions.onResend(ticket, transaction, sessions.foundReceipt());
        }
    }

    /** What the log knows of a write, null if this node is not to say. Unless it is new, it is refused here, or waits for its entry. */
    private SessionTable.Answer lookUp(long ticket, long session, long birthIndex, long number) {
        // A restored cluster issues the session IDs of the old one again, so such a request could match a stranger's
        // write.
        if (birthIndex < sessions.restoredAt()) {
            refuse(ticket, Outcome.SESSION_EXPIRED);
            return null;
        }
        // Who comes with a session of a later term has found its leader already. What this one appends will
        // never be committed, and its table may take requests of such a session for new ones again and again.
        if (raft.role() != Role.LEADER || SessionIds.termOf(session) > raft.currentTerm()) {
            refuse(ticket, Outcome.NOT_LEADER);
            return null;
        }
        if (!userLines.isCurrent(source.usersVersion())) {
            refuse(ticket, Outcome.BUSY);
            return null;
        }
        proposals.proposeIfNamed(session, number);
        SessionTable.Answer known = sessions.lookup(session, birthIndex, number);
        switch (known) {
            case FOUND -> step.accept(new Input.Await(ticket, sessions.foundIndex()));
            case SESSION_EXPIRED -> refuse(ticket, Outcome.SESSION_EXPIRED);
            case NUMBER_TOO_OLD -> refuse(ticket, Outcome.NUMBER_TOO_OLD);
            case NEW -> {}
        }
        return known;
    }

    @Override
    public void onRead(long ticket, ReadMode mode, long leastIndex, Query query) {
        budget.spend(TurnBudget.ITEM_BYTES + query.bytes());
        if (readKeyBytes > READ_KEY_BYTES_MAX) {
            refuse(ticket, Outcome.BUSY);
            return;
        }
        readKeyBytes += query.bytes();
        queries.put(ticket, query);
        boolean isInOffice = raft.lease() != null && raft.log().term(raft.commitIndex()) == raft.currentTerm();
        if (isInOffice && mode != ReadMode.QUORUM && mode != ReadMode.SESSION) {
            // Of many keys, or it met half a transaction: it needs the applier, but no round.
            step.accept(new Input.Confirm(ticket, 0));
            return;
        }
        long keyHash = query instanceof Query.Keys asked && asked.keys().size() == 1
                ? KeyHash.of(asked.keys().get(0))
                : KeyHash.NONE;
        step.accept(
                switch (mode) {
                    case LEASE -> new Input.Read(ticket, keyHash);
                    case SESSION -> new Input.ReadHere(ticket, leastIndex, keyHash);
                    // What is not new enough by itself is confirmed by the leader.
                    case FOLLOWER, BOUNDED -> new Input.ReadHere(ticket, Input.ReadHere.NEWEST, keyHash);
                    case QUORUM, UNRECOGNIZED -> new Input.Read(ticket, KeyHash.NONE);
                });
    }

    /** Waits for an entry of this term, as a read does: a lower birth index could make the session seem expired. */
    @Override
    public void onOpenSession(long ticket, int owner) {
        sessionOwners.put(ticket, owner);
        step.accept(new Input.Read(ticket, KeyHash.NONE));
    }

    private static byte[] bytes(DirectBuffer buffer) {
        byte[] bytes = new byte[buffer.capacity()];
        buffer.getBytes(0, bytes);
        return bytes;
    }
}
