package io.tenure.replica;

import com.google.protobuf.ByteString;
import io.tenure.gateway.Write;
import io.tenure.kv.store.StateMachine;
import io.tenure.kv.txn.PendingState;
import io.tenure.kv.txn.RetryResult;
import io.tenure.kv.txn.TooLargeException;
import io.tenure.kv.txn.TransactionEvaluator;
import io.tenure.model.Receipt;
import io.tenure.model.Reply;
import io.tenure.model.Response;
import io.tenure.model.TxnResult;
import io.tenure.protocol.Transactions;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.raft.Input;
import io.tenure.raft.Outcome;
import io.tenure.raft.Output;
import io.tenure.raft.Raft;
import io.tenure.raft.Role;
import io.tenure.replica.members.FormatUpgrade;
import io.tenure.stage.TurnBudget;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.KeyHash;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.entry.SessionTag;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongHashSet;

/**
 * Evaluates transactions, proposes their effects, and keeps each result until the Raft core allows the response. A
 * cluster's first transaction triggers the upgrade to format 2, and its first large one the upgrade to format 3.
 * Confined to the Raft agent's thread.
 */
final class ClientTransactions {
    /** The size limit for results that wait; beyond it, clients get BUSY. */
    private static final long WAITING_BYTES_MAX = 8 << 20;

    private static final long STEP_BYTES = 64;

    private static final int KEYS_A_STEP = TurnBudget.STEP_BYTES / TurnBudget.ITEM_BYTES;

    private final Raft raft;
    private final StateMachine store;
    private final FormatUpgrade upgrade;
    private final TransactionRules rules;
    private final Proposals proposals;
    private final Expiry expiry;
    private final TurnBudget budget;
    private final Consumer<Input> step;
    private final Consumer<Response> answers;
    private final Long2ObjectHashMap<TxnResult> verdicts = new Long2ObjectHashMap<>();

    /** The requests that are asked to retry once the format upgrade is applied. */
    private final LongHashSet switchTickets = new LongHashSet();

    private long waitingBytes;

    /** Null until this leadership needs it. */
    private PendingState pendingState;

    private long pendingStateTerm;

    /** A transaction that is partly evaluated; null if there is none. It comes to {@link #onNew} again before any other request. */
    private TransactionEvaluator unfinished;

    /** The keys of an unfinished transaction that {@link #prepareKeys} has yet to handle, or null. */
    private List<ByteString> unprepared;

    ClientTransactions(
            Raft raft,
            StateMachine store,
            FormatUpgrade upgrade,
            TransactionRules rules,
            Proposals proposals,
            Expiry expiry,
            TurnBudget budget,
            Consumer<Input> step,
            Consumer<Response> answers) {
        this.raft = raft;
        this.store = store;
        this.upgrade = upgrade;
        this.rules = rules;
        this.proposals = proposals;
        this.expiry = expiry;
        this.budget = budget;
        this.step = step;
        this.answers = answers;
    }

    /** Before the requests of a turn. */
    void beginTurn() {
        if (raft.role() != Role.LEADER || raft.currentTerm() != pendingStateTerm) {
            pendingState = null;
            dropUnfinished();
        } else if (pendingState != null) {
            pendingState.forgetApplied();
        }
    }

    /** Deletes keys that have expired, if that is due. */
    void sweep() {
        if (unfinished == null) {
            expiry.sweep(this::pendingState);
        }
    }

    private PendingState pendingState() {
        if (pendingState == null) {
            pendingState = new PendingState(raft.log(), store, budget);
            pendingStateTerm = raft.currentTerm();
        }
        return pendingState;
    }

    /** The transaction that {@link #onNew} has left unfinished was answered in another way. */
    void dropUnfinished() {
        unprepared = null;
        unfinished = null;
    }

    /** The log holds it already. */
    void onResend(long ticket, TransactionRequest request, Receipt receipt) {
        keep(ticket, RetryResult.verdict(request, receipt));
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
                && pendingState().isPrepared()
                && pendingState.catchUp()
                && pendingState.hasRevisionWithoutDeadline(key, write.revision());
        if (!holds
                || !proposals.takeRoom(
                        store.addedBytes(key.length, write.value().capacity()))) {
            return false;
        }
        keep(ticket, TxnResult.oneSet(expiry.arrivalMillis()));
        proposals.addJudged(ticket, write, keyHash);
        return true;
    }

    /** The log of this leader does not hold it. Returns false if the turn's budget ran out; the next turn has to call again. */
    boolean onNew(long ticket, TransactionRequest request) {
        if (unfinished != null) {
            return evaluate(ticket, request, unfinished);
        }
        if (!prepareKeys(request)) {
            return false;
        }
        if (waitingBytes > WAITING_BYTES_MAX || !pendingState().catchUp()) {
            answers.accept(refusal(ticket, Outcome.BUSY));
        } else if (store.switchIndex() == 0) {
            switchFormat(ticket, request);
        } else {
            return evaluate(
                    ticket,
                    request,
                    new TransactionEvaluator(request, pendingState, rules.valueBytesMax(), expiry.arrivalMillis()));
        }
        return true;
    }

    /** Brings the pending state of its keys up to date, and deletes those that have expired. Returns false if the budget ran out first. */
    private boolean prepareKeys(TransactionRequest request) {
        if (unprepared == null) {
            unprepared = Transactions.keys(request);
        }
        do {
            List<ByteString> keys = unprepared.subList(0, Math.min(unprepared.size(), KEYS_A_STEP));
            budget.spend((long) TurnBudget.ITEM_BYTES * keys.size());
            for (ByteString key : keys) {
                proposals.proposeIfChanging(KeyHash.of(key.toByteArray()));
            }
            if (!pendingState().prepare(keys)) {
                return false;
            }
            expiry.deleteOverdue(keys, pendingState);
            unprepared = keys.size() == unprepared.size() ? null : unprepared.subList(keys.size(), unprepared.size());
        } while (unprepared != null && !budget.isSpent());
        return unprepared == null;
    }

    private boolean evaluate(long ticket, TransactionRequest request, TransactionEvaluator evaluator) {
        unfinished = null;
        try {
            if (evaluator.proceed(budget)) {
                carryOut(ticket, request, evaluator);
            } else {
                unfinished = evaluator;
            }
        } catch (TooLargeException e) {
            answers.accept(new Response.Invalid(ticket, e.getMessage()));
        }
        return unfinished == null;
    }

    /** The lease shows that a majority is connected. */
    private void switchFormat(long ticket, TransactionRequest request) {
        String objection = pendingState.hasSwitch() ? null : rules.objectionToSwitch();
        if (objection != null) {
            answers.accept(new Response.Invalid(ticket, objection));
        } else if (pendingState.hasSwitch() || raft.lease() == null) {
            answers.accept(refusal(ticket, Outcome.BUSY));
        } else {
            switchTickets.add(ticket);
            long lastIndex = raft.log().lastIndex();
            step.accept(new Input.Propose(ticket, LineEncoder.formatUpgrade(Format.SECOND, raft.currentTerm())));
            if (raft.log().lastIndex() > lastIndex) {
                String detail = request.getStepsCount() == 0
                        ? ""
                        : " (a transaction that begins with "
                                + request.getSteps(0).getKind() + ")";
                FormatUpgrade.logCause(Format.SECOND, "a request other than a plain SET of text" + detail);
            }
        }
    }

    private void carryOut(long ticket, TransactionRequest request, TransactionEvaluator evaluator) {
        if (!evaluator.needsLine()) {
            keep(ticket, evaluator.verdict());
            step.accept(new Input.Confirm(ticket, evaluator.restsOnIndex()));
            return;
        }
        if (evaluator.changes().size() > Format.SECOND_CHANGES_MAX && upgrade.isNeeded()) {
            answers.accept(upgradeToThirdFormat(ticket, evaluator.changes().size()));
            return;
        }
        long addedBytes = evaluator.addedBytes(store);
        Outcome noRoom =
                proposals.takeRoom(addedBytes) ? null : proposals.takeLastRoom(addedBytes, evaluator.grows(store));
        if (noRoom != null) {
            answers.accept(refusal(ticket, noRoom));
            return;
        }
        keep(ticket, evaluator.verdict());
        proposals.add(
                ticket,
                evaluator.changes(),
                SessionTag.ofTransaction(
                        request.getSession(), evaluator.verdict().held()),
                request.getNumber());
    }

    /** Nothing of the transaction is logged. After BUSY, the client retries it until the upgrade is applied. */
    private Response upgradeToThirdFormat(long ticket, int changes) {
        if (upgrade.hasAppliedOwnEntry() && upgrade.isNeeded()) {
            List<Integer> behind = upgrade.membersBehind();
            if (!behind.isEmpty()) {
                return new Response.Invalid(
                        ticket,
                        "an atomic write of " + changes + " keys needs storage format " + Format.THIRD
                                + ", which the nodes " + behind
                                + " do not allow. Upgrade them and start them without formatMax, or write at most "
                                + Format.SECOND_CHANGES_MAX + " keys at once");
            }
            if (upgrade.obstacle() == null) {
                upgrade.begin(step, "an atomic write of " + changes + " keys");
            }
        }
        return refusal(ticket, Outcome.BUSY);
    }

    /** What to tell once the applier has come so far; null if the ticket is no transaction's. */
    Response takeAnswer(Output.Ready ready) {
        if (!switchTickets.isEmpty() && switchTickets.remove(ready.ticket())) {
            return refusal(ready.ticket(), Outcome.BUSY);
        }
        TxnResult verdict = take(ready.ticket());
        return verdict == null
                ? null
                : new Response.Evaluated(ready.ticket(), raft.currentTerm(), raft.leader(), ready.index(), verdict);
    }

    /** The ticket is refused. */
    void forget(long ticket) {
        switchTickets.remove(ticket);
        take(ticket);
    }

    private void keep(long ticket, TxnResult verdict) {
        verdicts.put(ticket, verdict);
        waitingBytes += bytesOf(verdict);
    }

    private TxnResult take(long ticket) {
        TxnResult verdict = verdicts.isEmpty() ? null : verdicts.remove(ticket);
        waitingBytes -= verdict == null ? 0 : bytesOf(verdict);
        return verdict;
    }

    private static long bytesOf(TxnResult verdict) {
        return verdict.valueBytes() + STEP_BYTES * verdict.steps().size();
    }

    private Reply refusal(long ticket, Outcome outcome) {
        return new Reply(ticket, outcome, raft.currentTerm(), raft.leader(), 0, 0, null);
    }
}
