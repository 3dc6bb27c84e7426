package io.tenure.node;

import com.google.protobuf.ByteString;
import io.tenure.entry.KeyHash;
import io.tenure.entry.LineEncoder;
import io.tenure.entry.SessionTag;
import io.tenure.handoff.Answer;
import io.tenure.handoff.Receipt;
import io.tenure.handoff.Reply;
import io.tenure.handoff.TurnBudget;
import io.tenure.handoff.Verdict;
import io.tenure.net.Write;
import io.tenure.protocol.Transactions;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.raft.Input;
import io.tenure.raft.Outcome;
import io.tenure.raft.Output;
import io.tenure.raft.Raft;
import io.tenure.raft.Role;
import io.tenure.store.StateMachine;
import io.tenure.transaction.Resend;
import io.tenure.transaction.Tip;
import io.tenure.transaction.TooLargeException;
import io.tenure.transaction.Trial;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongHashSet;

/**
 * Has transactions judged, proposes their effects, and keeps each verdict until the core lets it go. The first one of a cluster brings on the
 * switch of formats. Confined to the raft agent's thread.
 */
final class ClientTransactions {
    /** Of verdicts that wait; beyond it clients are told BUSY. */
    private static final long WAITING_BYTES_MAX = 8 << 20;

    private static final long STEP_BYTES = 64;

    private final Raft raft;
    private final StateMachine store;
    private final TransactionRules rules;
    private final Proposals proposals;
    private final Expiry expiry;
    private final TurnBudget budget;
    private final Consumer<Input> step;
    private final Consumer<Answer> answers;
    private final Long2ObjectHashMap<Verdict> verdicts = new Long2ObjectHashMap<>();

    /** Those who are told to come again once the switch is applied. */
    private final LongHashSet switchTickets = new LongHashSet();

    private long waitingBytes;

    /** Null until this leadership needs it. */
    private Tip tip;

    private long tipTerm;

    /** A transaction that is partly evaluated; null if there is none. It comes to {@link #onNew} again before any other request. */
    private Trial unfinished;

    ClientTransactions(
            Raft raft,
            StateMachine store,
            TransactionRules rules,
            Proposals proposals,
            Expiry expiry,
            TurnBudget budget,
            Consumer<Input> step,
            Consumer<Answer> answers) {
        this.raft = raft;
        this.store = store;
        this.rules = rules;
        this.proposals = proposals;
        this.expiry = expiry;
        this.budget = budget;
        this.step = step;
        this.answers = answers;
    }

    /** Before the requests of a turn. */
    void beginTurn() {
        if (raft.role() != Role.LEADER || raft.currentTerm() != tipTerm) {
            tip = null;
            unfinished = null;
        } else if (tip != null) {
            tip.forgetApplied();
        }
    }

    /** Deletes keys that have expired, if that is due. */
    void sweep() {
        if (unfinished == null) {
            expiry.sweep(this::tip);
        }
    }

    private Tip tip() {
        if (tip == null) {
            tip = new Tip(raft.log(), store, budget);
            tipTerm = raft.currentTerm();
        }
        return tip;
    }

    /** The transaction that {@link #onNew} has left unfinished was answered in another way. */
    void dropUnfinished() {
        unfinished = null;
    }

    /** The log holds it already. */
    void onResend(long ticket, TransactionRequest request, Receipt receipt) {
        keep(ticket, Resend.verdict(request, receipt));
    }

    /**
     * The short way of a new compare-and-set: true if it holds, its key has no deadline, and there is plenty of room. Else it is yet to be
     * judged, by {@link #onNew}.
     */
    boolean setIfItHolds(long ticket, byte[] key, Write write) {
        long keyHash = KeyHash.of(key);
        proposals.proposeIfChanging(keyHash);
        boolean holds = waitingBytes <= WAITING_BYTES_MAX
                && store.switchIndex() > 0
                && tip().isPrepared()
                && tip.catchUp()
                && tip.hasRevisionWithoutDeadline(key, write.revision());
        if (!holds
                || !proposals.takeRoom(
                        store.addedBytes(key.length, write.value().capacity()))) {
            return false;
        }
        keep(ticket, Verdict.oneSet(expiry.arrivalMillis()));
        proposals.addJudged(ticket, write, keyHash);
        return true;
    }

    /** The log of this leader does not hold it. Returns false if the turn's budget ran out; the next turn has to call again. */
    boolean onNew(long ticket, TransactionRequest request) {
        if (unfinished != null) {
            return evaluate(ticket, request, unfinished);
        }
        List<ByteString> keys = Transactions.keys(request);
        budget.spend((long) TurnBudget.ITEM_BYTES * keys.size());
        for (ByteString key : keys) {
            proposals.proposeIfChanging(KeyHash.of(key.toByteArray()));
        }
        if (!tip().prepare(keys)) {
            return false;
        }
        expiry.deleteOverdue(keys, tip);
        if (waitingBytes > WAITING_BYTES_MAX || !tip().catchUp()) {
            answers.accept(refusal(ticket, Outcome.BUSY));
        } else if (store.switchIndex() == 0) {
            switchFormat(ticket);
        } else {
            return evaluate(ticket, request, new Trial(request, tip, rules.valueBytesMax(), expiry.arrivalMillis()));
        }
        return true;
    }

    private boolean evaluate(long ticket, TransactionRequest request, Trial trial) {
        unfinished = null;
        try {
            if (trial.proceed(budget)) {
                carryOut(ticket, request, trial);
            } else {
                unfinished = trial;
            }
        } catch (TooLargeException e) {
            answers.accept(new Answer.Invalid(ticket, e.getMessage()));
        }
        return unfinished == null;
    }

    /** The lease shows that a majority is connected. */
    private void switchFormat(long ticket) {
        String objection = tip.hasSwitch() ? null : rules.objectionToSwitch();
        if (objection != null) {
            answers.accept(new Answer.Invalid(ticket, objection));
        } else if (tip.hasSwitch() || raft.lease() == null) {
            answers.accept(refusal(ticket, Outcome.BUSY));
        } else {
            switchTickets.add(ticket);
            step.accept(new Input.Propose(ticket, LineEncoder.formatSwitch(raft.currentTerm())));
        }
    }

    private void carryOut(long ticket, TransactionRequest request, Trial trial) {
        if (!trial.needsLine()) {
            keep(ticket, trial.verdict());
            step.accept(new Input.Confirm(ticket, trial.restsOnIndex()));
            return;
        }
        long addedBytes = trial.addedBytes(store);
        Outcome noRoom = proposals.takeRoom(addedBytes) ? null : proposals.takeLastRoom(addedBytes, trial.grows(store));
        if (noRoom != null) {
            answers.accept(refusal(ticket, noRoom));
            return;
        }
        keep(ticket, trial.verdict());
        proposals.add(
                ticket,
                trial.changes(),
                SessionTag.judged(request.getSession(), trial.verdict().held()),
                request.getNumber());
    }

    /** What to tell once the applier has come so far; null if the ticket is no transaction's. */
    Answer takeAnswer(Output.Ready ready) {
        if (!switchTickets.isEmpty() && switchTickets.remove(ready.ticket())) {
            return refusal(ready.ticket(), Outcome.BUSY);
        }
        Verdict verdict = take(ready.ticket());
        return verdict == null
                ? null
                : new Answer.Judged(ready.ticket(), raft.currentTerm(), raft.leader(), ready.index(), verdict);
    }

    /** The ticket is refused. */
    void forget(long ticket) {
        switchTickets.remove(ticket);
        take(ticket);
    }

    private void keep(long ticket, Verdict verdict) {
        verdicts.put(ticket, verdict);
        waitingBytes += bytesOf(verdict);
    }

    private Verdict take(long ticket) {
        Verdict verdict = verdicts.isEmpty() ? null : verdicts.remove(ticket);
        waitingBytes -= verdict == null ? 0 : bytesOf(verdict);
        return verdict;
    }

    private static long bytesOf(Verdict verdict) {
        return verdict.valueBytes() + STEP_BYTES * verdict.steps().size();
    }

    private Reply refusal(long ticket, Outcome outcome) {
        return new Reply(ticket, outcome, raft.currentTerm(), raft.leader(), 0, 0, null);
    }
}
