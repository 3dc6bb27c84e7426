package io.tenure.replica.members;

import io.tenure.kv.store.ReservedKeys;
import io.tenure.kv.store.StateMachine;
import io.tenure.raft.Entry;
import io.tenure.raft.Input;
import io.tenure.raft.RaftView;
import io.tenure.raft.Role;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.LineEncoder;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts an old cluster to the latest storage format while this node leads. It asks nobody, because every admitted
 * member reads that format. It goes by the applied state, so the next leader finishes an interrupted conversion.
 * Confined to the Raft agent's thread.
 */
public final class FormatConversion {
    private static final Logger LOGGER = LoggerFactory.getLogger(FormatConversion.class);

    private final RaftView raft;
    private final StateMachine store;

    /** The last entry that this class has appended, and its term. The next step waits until it is applied. */
    private long appendedIndex;

    private long appendedTerm = -1;

    public FormatConversion(RaftView raft, StateMachine store) {
        this.raft = raft;
        this.store = store;
    }

    /** Whether the store has the latest format, and all entries of earlier terms. */
    public boolean isStoreCurrent() {
        return hasAppliedOwnEntry() && store.hasLatestFormat();
    }

    int appliedFormat() {
        return store.format().number();
    }

    private boolean hasAppliedOwnEntry() {
        long applied = store.appliedIndex();
        return applied >= raft.log().base().index() && raft.log().term(applied) == raft.currentTerm();
    }

    /** Appends the next entries of the conversion, if any are due. {@code step} passes an input to the core. */
    public void proceed(Consumer<Input> step) {
        long term = raft.currentTerm();
        boolean isDue = raft.role() == Role.LEADER
                && !store.format().isLatest()
                && hasAppliedOwnEntry()
                && (appendedTerm != term || store.appliedIndex() >= appendedIndex);
        if (!isDue) {
            return;
        }
        // The moves come after format 4 and 5, because they may need Base64 and kept keys.
        for (int next = appliedFormat() + 1; next < Format.LATEST; next++) {
            if (!append(step, LineEncoder.formatUpgrade(next, term))) {
                return;
            }
        }
        List<ReservedKeys.Move> moves = ReservedKeys.nextMoves(store, term);
        for (ReservedKeys.Move move : moves) {
            if (append(step, move.entry())) {
                LOGGER.warn("{}", move.warning());
            }
        }
        if (moves.isEmpty()
                && !store.format().isLatest()
                && append(step, LineEncoder.formatUpgrade(Format.LATEST, term))) {
            LOGGER.info(
                    "converting the cluster's data to storage format {} (docs/members.md#the-conversion)",
                    Format.LATEST);
        }
    }

    /** Returns whether the core has appended the entry. A leadership transfer, for example, prevents that. */
    private boolean append(Consumer<Input> step, Entry entry) {
        long lastIndex = raft.log().lastIndex();
        step.accept(new Input.Administer(entry));
        if (raft.log().lastIndex() == lastIndex) {
            return false;
        }
        appendedIndex = raft.log().lastIndex();
        appendedTerm = entry.term();
        return true;
    }
}
