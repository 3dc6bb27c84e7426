package io.tenure.kv.store;

import io.tenure.model.ApplyBatch;
import io.tenure.model.request.Response;
import io.tenure.model.request.WritesDone;
import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.model.snapshot.SnapshotTask;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryList;
import io.tenure.raft.EntryRange;
import io.tenure.stage.Clock;
import io.tenure.stage.Inbox;
import io.tenure.stage.Stage;
import io.tenure.stage.TurnBudget;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.LineKeys;
import io.tenure.storage.entry.LineParser;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Applies committed entries in order and then responds, so an acknowledged write is visible to every reader. It is fed
 * by a queue and runs on one thread. A large batch takes several turns, as that thread may also send heartbeats.
 */
public final class Applier implements Stage {
    private static final int BATCHES_PER_TURN = 64;

    /** The number of entries whose keys are prefetched together. */
    private static final int ENTRIES_AHEAD = Slabs.GROUP;

    /**
     * A batch with fewer entries means that the node has caught up, because a node that is far behind receives full
     * batches.
     */
    private static final int CATCHING_UP_ENTRIES_MIN = 1024;

    private static final int COMPACTION_STEPS = 16;
    private static final long COMPACTION_PAUSE_NANOS = 2_000_000;

    private final StateMachine store;
    private final Clock clock;
    private final Inbox<ApplyBatch> batches;
    private final Inbox<Response> replies;
    private final Inbox<SnapshotTask> snapshots;
    private final AppliedListener listener;
    private final LineParser parser = new LineParser();
    private final LineKeys lineKeys;
    private final long[] hashesAhead = new long[ENTRIES_AHEAD];
    private final TurnBudget budget;
    private final Queries queries;

    /** The batch in progress, which may be waiting for a snapshot to be loaded; null between batches. */
    private ApplyBatch current;

    /**
     * The entries that are being applied, or null. The next one is at {@link #position} in the range
     * {@link #rangesDone}.
     */
    private EntryList entries;

    private int rangesDone;
    private int position;
    private int entriesDone;

    /** How many reads of the current batch are done; -1 until its entries are applied and its writes acknowledged. */
    private int readsDone;

    private long compactAtNanos = NEVER;

    private final AtomicReference<HashJob> orderedHash = new AtomicReference<>();
    /** The request to hash the data at an index that has not been applied yet, or null. */
    private HashJob dueHash;

    /** Is notified of all applied entries, except those replayed at a restart. */
    public interface AppliedListener {
        /**
         * Entries were applied, in order. One thread at a time.
         *
         * @param firstIndex the log index of the first entry
         * @param leader whether this node led when they were committed
         */
        void applied(long firstIndex, List<Entry> entries, boolean leader);
    }

    /** {@code replies} must have capacity for a response to every request that can be pending. */
    public Applier(
            StateMachine store,
            Clock clock,
            Inbox<ApplyBatch> batches,
            Inbox<Response> replies,
            Inbox<SnapshotTask> snapshots,
            AppliedListener listener) {
        this.snapshots = snapshots;
        this.store = store;
        lineKeys = new LineKeys(store.hash());
        this.clock = clock;
        this.batches = batches;
        this.replies = replies;
        this.listener = listener;
        budget = new TurnBudget(clock);
        queries = new Queries(store, replies, budget);
    }

    @Override
    public int doWork() {
        budget.beginTurn();
        for (int batch = 0; batch < BATCHES_PER_TURN && !store.isLoading(); batch++) {
            if (current == null && batches.drain(this::begin, 1) == 0) {
                takeHashOrder();
                return compact();
            }
            if (!store.isLoading() && (!continueBatch() || budget.isSpent())) {
                return 1;
            }
        }
        // The snapshot loader wakes this stage when it is done.
        return store.isLoading() || (batches.isEmpty() && orderedHash.get() == null) ? 0 : 1;
    }

    /**
     * Compacts leftover garbage, as from a snapshot, while idle. It pauses between steps to save CPU, unless memory is
     * short.
     */
    private int compact() {
        boolean isUrgent = store.isShortOfMemory();
        if (isUrgent || compactAtNanos == NEVER || clock.nanoTime() - compactAtNanos >= 0) {
            boolean hasMore = store.compactSome();
            // With large values, one step can move most of a slab.
            for (int steps = 1; hasMore && steps < COMPACTION_STEPS && !budget.isSpent(); steps++) {
                budget.spend(TurnBudget.STEP_BYTES);
                hasMore = store.compactSome();
            }
            compactAtNanos = hasMore ? clock.nanoTime() + COMPACTION_PAUSE_NANOS : NEVER;
        }
        store.countMemory();
        return isUrgent && compactAtNanos != NEVER ? 1 : 0;
    }

    @Override
    public long wakeAtNanos() {
        return store.isLoading() ? NEVER : compactAtNanos;
    }

    @Override
    public String roleName() {
        return "applier";
    }

    /**
     * Schedules a hash, replacing any job that still waits. Call it before queuing entries past the job's index. Any
     * thread.
     */
    public void orderHash(HashJob job) {
        orderedHash.set(job);
    }

    /**
     * Picks up a new hash job, and starts it if due. Call it only between batches, when the store matches its applied
     * index.
     */
    private void takeHashOrder() {
        if (orderedHash.get() != null) {
            dueHash = orderedHash.getAndSet(null);
        }
        beginHashIfDue(store.appliedIndex());
    }

    private void beginHashIfDue(long reachedIndex) {
        if (dueHash != null && reachedIndex >= dueHash.index()) {
            HashJob job = dueHash;
            dueHash = null;
            job.begin(store, reachedIndex);
        }
    }

    private void begin(ApplyBatch batch) {
        takeHashOrder();
        current = batch;
        beginEntries(batch.entries());
        readsDone = -1;
        if (batch.install() != null && batch.install().index() > store.appliedIndex()) {
            store.beginCatchingUp();
            store.startLoad();
            order(new SnapshotTask.Load(batch.install()));
        } else if (!batch.entries().isEmpty() && batch.entries().size() < CATCHING_UP_ENTRIES_MIN) {
            store.endCatchingUp();
        }
    }

    /** Continues to apply the current batch. Returns false if the budget ran out before its end. */
    private boolean continueBatch() {
        ApplyBatch batch = current;
        if (readsDone < 0) {
            if (!continueEntries(batch.firstIndex())) {
                return false;
            }
            orderSnapshot(batch);
            acknowledge(batch);
            queries.beginBatch(batches);
            readsDone = 0;
        }
        while (readsDone < batch.reads().size()) {
            Response result =
                    budget.isSpent() ? null : queries.run(batch, batch.reads().get(readsDone));
            if (result == null) {
                return false;
            }
            readsDone++;
            respond(result);
        }
        listener.applied(batch.firstIndex(), batch.entries(), batch.leader());
        current = null;
        return true;
    }

    /** Applies committed entries without pausing. Recovery calls it before the stage runs. */
    public void apply(long firstIndex, List<Entry> committed) {
        beginEntries(committed);
        do {
            budget.beginTurn();
        } while (!continueEntries(firstIndex));
    }

    private void beginEntries(List<Entry> committed) {
        entries = EntryList.from(committed);
        rangesDone = 0;
        position = 0;
        entriesDone = 0;
    }

    /** Applies the remaining entries. Returns false if the budget ran out first. */
    private boolean continueEntries(long firstIndex) {
        long lastIndex = firstIndex + entries.size() - 1;
        store.beginUpTo(lastIndex);
        for (; entriesDone < entries.size(); entriesDone++) {
            if (entriesDone % ENTRIES_AHEAD == 0) {
                prefetch();
            }
            EntryRange range = entries.range(rangesDone);
            long index = firstIndex + entriesDone;
            // The loaded snapshot may be newer than the requested one, and already include this entry.
            if (index > store.appliedIndex() && !continueEntry(index, range)) {
                return false;
            }
            if (++position == range.size()) {
                rangesDone++;
                position = 0;
            }
        }
        entries = null;
        parser.release();
        if (lastIndex > store.appliedIndex()) {
            store.advanceTo(lastIndex);
        }
        return true;
    }

    private boolean continueEntry(long index, EntryRange range) {
        if (!store.isInTransaction() && (budget.isSpent() || !applyFirstChange(index, range))) {
            return false;
        }
        while (store.isInTransaction() && !budget.isSpent()) {
            budget.spend(TurnBudget.ITEM_BYTES + store.applyNextChange(parser));
        }
        if (store.isInTransaction()) {
            return false;
        }
        beginHashIfDue(index);
        return true;
    }

    /** Returns false if the entry is long, and the budget ran out before it was parsed. */
    private boolean applyFirstChange(long index, EntryRange range) {
        if (index == 1 && Format.isBirth(index, range.entry(position))) {
            store.applyBirth();
            return true;
        }
        long keyHash = hashesAhead[entriesDone % ENTRIES_AHEAD];
        byte[] proposed = range.length(position) > LineParser.STEP_BYTES
                ? store.proposed().find(index, range.entry(position))
                : null;
        if (proposed != null) {
            store.applySet(index, keyHash, proposed);
            budget.spend(proposed.length);
            return true;
        }
        if (!continueParsing(range)) {
            return false;
        }
        budget.spend(TurnBudget.ITEM_BYTES + store.apply(index, keyHash, range.session(position), parser));
        return true;
    }

    /** Parses the next entry. Returns false if it is long, and the budget ran out first. */
    private boolean continueParsing(EntryRange range) {
        int length = range.length(position);
        if (length <= LineParser.STEP_BYTES) {
            parser.parse(range.bytes(), range.offset(position), length);
            return true;
        }
        Entry entry = range.entry(position);
        if (!budget.finish(() -> parser.decodeSome(entry))) {
            return false;
        }
        parser.parse(entry);
        return true;
    }

    private void orderSnapshot(ApplyBatch batch) {
        if (batch.snapshot() != null) {
            SnapshotHeader header = batch.snapshot().header().with(store.cluster());
            // If a newer snapshot was loaded meanwhile, the store is already past the requested index.
            boolean isAsked = header.last().index() == store.appliedIndex();
            SnapshotTask task = isAsked
                    ? new SnapshotTask.Write(header, batch.snapshot().sessions(), store.snapshot())
                    : new SnapshotTask.Decline(header.last());
            if (batch.snapshot().backup() == null) {
                order(task);
            } else {
                batch.snapshot().backup().complete(task);
            }
        }
    }

    private void prefetch() {
        int count = 0;
        for (int number = rangesDone; number < entries.rangeCount() && count < ENTRIES_AHEAD; number++) {
            EntryRange range = entries.range(number);
            for (int i = number == rangesDone ? position : 0; i < range.size() && count < ENTRIES_AHEAD; i++) {
                hashesAhead[count++] = lineKeys.hashOf(range.bytes(), range.offset(i), range.length(i));
            }
        }
        store.prefetch(hashesAhead, count);
    }

    private void order(SnapshotTask task) {
        if (!snapshots.offer(task)) {
            throw new IllegalStateException("more tasks than a snapshot stage has room for");
        }
    }

    private void acknowledge(ApplyBatch batch) {
        if (!batch.writes().isEmpty()) {
            respond(new WritesDone(batch.term(), batch.leaderId(), batch.writes()));
        }
        for (Response response : batch.results()) {
            respond(response);
        }
    }

    private void respond(Response response) {
        if (!replies.offer(response)) {
            throw new IllegalStateException("more replies than tickets");
        }
    }
}
