package io.tenure.replica.members;

import io.tenure.cluster.MemberFormats;
import io.tenure.kv.store.SessionTable;
import io.tenure.kv.store.StateMachine;
import io.tenure.raft.Configuration;
import io.tenure.raft.Input;
import io.tenure.raft.MemberHealth;
import io.tenure.raft.Obstacle;
import io.tenure.raft.Raft;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.LineEncoder;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The upgrade to format 3, which changes of members or users and large transactions need. Confined to the Raft agent's thread. */
public final class FormatUpgrade {
    private static final Logger LOGGER = LoggerFactory.getLogger(FormatUpgrade.class);

    private final int self;
    private final Raft raft;
    private final StateMachine store;
    private final SessionTable sessions;
    private final MemberFormats formats;

    /** The term in which this node has appended {@code FORMAT 3}. */
    private long upgradeTerm = -1;

    public FormatUpgrade(int self, Raft raft, StateMachine store, SessionTable sessions, MemberFormats formats) {
        this.self = self;
        this.raft = raft;
        this.store = store;
        this.sessions = sessions;
        this.formats = formats;
    }

    /** Whether an entry of the current term is applied. Only then does the store know all format upgrades of earlier terms. */
    public boolean hasAppliedOwnEntry() {
        long applied = store.appliedIndex();
        return applied >= raft.log().base().index() && raft.log().term(applied) == raft.currentTerm();
    }

    public boolean isNeeded() {
        return store.format() < Format.THIRD;
    }

    /** The members that did not allow the upgrade when they last connected. */
    public List<Integer> membersBehind() {
        return raft.configuration().idsOf(member -> !allowsUpgrade(member.id()));
    }

    /** Whether this node and a majority allow the upgrade. */
    boolean isAllowedByQuorum() {
        return allowsUpgrade(self) && raft.configuration().isQuorum(this::allowsUpgrade);
    }

    private boolean allowsUpgrade(int member) {
        return (member == self ? formats.own() : formats.ofPeers().getOrDefault(member, Format.FIRST)) >= Format.THIRD;
    }

    /** Returns why format 3 must wait, or null. Older nodes get no entries after the upgrade, so the others must be able to commit alone. */
    public Obstacle obstacle() {
        Configuration current = raft.configuration();
        IntPredicate storesWrites = id -> !isSilent(id) && !raft.isFull(id);
        List<Integer> full = current.idsOf(member -> member.votes() && raft.isFull(member.id()));
        if (!full.isEmpty()
                && current.isQuorum(storesWrites)
                && !current.isQuorum(storesWrites.and(this::allowsUpgrade))) {
            return new Obstacle(Obstacle.Kind.VOTERS_FULL, full);
        }
        return current.isQuorum(id -> allowsUpgrade(id) && !isSilent(id))
                ? null
                : new Obstacle(Obstacle.Kind.NO_QUORUM, current.idsOf(member -> isSilent(member.id())));
    }

    private boolean isSilent(int member) {
        return member != self && raft.healthOf(member).promiseLeftNanos() == MemberHealth.NONE;
    }

    /** Logs why this leader has appended a {@code FORMAT} entry. {@code cause} is a noun phrase, and must not quote a client. */
    public static void logCause(int format, String cause) {
        LOGGER.info("upgrading the storage format to {} for {}", format, cause);
    }

    /** Like {@link #begin(Consumer)}, and logs the cause if the upgrade was appended. */
    public void begin(Consumer<Input> step, String cause) {
        long termBefore = upgradeTerm;
        begin(step);
        if (upgradeTerm != termBefore) {
            logCause(Format.THIRD, cause);
        }
    }

    /** Appends the entries of the upgrade, once in each term. */
    public void begin(Consumer<Input> step) {
        if (!sessions.hasSwitch()) {
            step.accept(new Input.Administer(LineEncoder.formatUpgrade(Format.SECOND, raft.currentTerm())));
        }
        if (upgradeTerm != raft.currentTerm()) {
            long lastIndex = raft.log().lastIndex();
            step.accept(new Input.Administer(LineEncoder.formatUpgrade(Format.THIRD, raft.currentTerm())));
            // The core appends nothing during a leadership transfer, which may yet be abandoned.
            upgradeTerm = raft.log().lastIndex() > lastIndex ? raft.currentTerm() : upgradeTerm;
        }
    }
}
