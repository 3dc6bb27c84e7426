package io.tenure.replica.backup;

import io.tenure.kv.store.Applier;
import io.tenure.kv.store.MemoryBounds;
import io.tenure.kv.store.ReservedKeys;
import io.tenure.kv.store.StateMachine;
import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.stage.Inbox;
import io.tenure.storage.format.StorageException;
import io.tenure.storage.snapshot.SnapshotReader;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fills a store from a snapshot and the log entries after it, within the memory that a node would have. */
final class StateLoader extends SnapshotReader.Ignoring {
    private static final Logger LOGGER = LoggerFactory.getLogger(StateLoader.class);

    static final String HEAP_TOO_SMALL =
            "the keys and values do not fit in the heap. Repeat the command with the heap (-Xmx) of the old nodes";

    final StateMachine store;
    private final Applier applier;
    private EntryId last = EntryId.NONE;

    StateLoader(MemoryBounds memory) {
        this(new StateMachine(memory));
    }

    private StateLoader(StateMachine store) {
        this.store = store;
        applier = new Applier(store, () -> 0, unused(), unused(), unused(), (index, entries, leader) -> {});
    }

    /**
     * Moves the reserved keys of an old cluster, so that its data can be written in the latest storage format. Returns
     * the last entry that the store then includes.
     */
    static EntryId moveReservedKeys(SavedState state) {
        StateLoader loader = new StateLoader(state.store());
        loader.last = state.last();
        List<ReservedKeys.Move> moves;
        do {
            moves = ReservedKeys.nextMoves(loader.store, loader.last.term());
            for (ReservedKeys.Move move : moves) {
                loader.apply(loader.last.index() + 1, move.entry());
                LOGGER.warn("{}", move.warning());
            }
        } while (!moves.isEmpty());
        return loader.last;
    }

    private static <T> Inbox<T> unused() {
        return new Inbox<>(2, () -> {});
    }

    EntryId last() {
        return last;
    }

    @Override
    public void begin(SnapshotHeader header) {
        store.startLoad();
        store.loadHeader(header);
        last = header.last();
    }

    @Override
    public void expect(long values) {
        store.expect(values);
    }

    @Override
    public void value(byte[] keyValue) {
        store.load(keyValue);
        requireMemory();
    }

    void finishSnapshot() {
        store.finishLoad(last.index());
    }

    void apply(long index, Entry entry) {
        applier.apply(index, List.of(entry));
        last = new EntryId(index, entry.term());
        requireMemory();
    }

    /** Compacts the store's memory, which large writes fill with garbage, and throws if the data still does not fit. */
    private void requireMemory() {
        if (!store.compactUntilItFits()) {
            throw new StorageException(HEAP_TOO_SMALL);
        }
    }
}
