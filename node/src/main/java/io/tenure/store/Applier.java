package io.tenure.store;

import io.tenure.entry.KeyValue;
import io.tenure.entry.LineParser;
import io.tenure.handoff.Answer;
import io.tenure.handoff.ApplyBatch;
import io.tenure.handoff.Clock;
import io.tenure.handoff.Inbox;
import io.tenure.handoff.Query;
import io.tenure.handoff.Reply;
import io.tenure.handoff.SnapshotHeader;
import io.tenure.handoff.SnapshotTask;
import io.tenure.handoff.Stage;
import io.tenure.handoff.WritesDone;
import io.tenure.protocol.Limits;
import io.tenure.raft.Entry;
import io.tenure.raft.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Applies committed entries in order and then answers: what a client is told is visible to every reader by then. Fed by a
 * ring; one thread at a time.
 */
public final class Applier implements Stage {
    private static final int BATCHES_A_TURN = 64;

    /** Answers are copies, which wait for the network. */
    private static final long READ_BYTES_A_TURN = 8 << 20;
    /** What a key of a scan counts beside its bytes: a small request brings a thousand, and heartbeats wait for them. */
    private static final long SCANNED_KEY_BYTES = 256;

    /** Entries whose keys are looked for together. */
    private static final int ENTRIES_AHEAD = Slabs.GROUP;

    /** A node that is far behind its leader is sent full messages. */
    private static final int CATCHING_UP_ENTRIES_MIN = 1024;

    private static final int CLEANING_STEPS = 16;
    private static final long CLEANING_PAUSE_NANOS = 2_000_000;

    private final StateMachine store;
    private final Clock clock;
    private final Inbox<ApplyBatch> batches;
    private final Inbox<Answer> replies;
    private final Inbox<SnapshotTask> snapshots;
    private final AppliedListener listener;
    private final LineParser parser = new LineParser();
    private final long[] hashesAhead = new long[ENTRIES_AHEAD];
    /** The batch that waits until the snapshot which comes before it is loaded; null if none does. */
    private ApplyBatch loading;

    private long cleanAtNanos = NEVER;
    private long readBytes;

    /** Is told of all entries that are applied; not of those replayed at a restart. */
    public interface AppliedListener {
        /**
         * Entries were applied, in order. One thread at a time.
         *
         * @param firstIndex index of the first
         * @param leader whether this node led when they were committed
         */
        void applied(long firstIndex, List<Entry> entries, boolean leader);
    }

    /** Makes an applier; {@code replies} has room for an answer to every ticket there can be. */
    public Applier(
            StateMachine store,
            Clock clock,
            Inbox<ApplyBatch> batches,
            Inbox<Answer> replies,
            Inbox<SnapshotTask> snapshots,
            AppliedListener listener) {
        this.snapshots = snapshots;
        this.store = store;
        this.clock = clock;
        this.batches = batches;
        this.replies = replies;
        this.listener = listener;
    }

    @Override
    public int doWork() {
        readBytes = 0;
        for (int batch = 0; batch < BATCHES_A_TURN && !store.isLoading(); batch++) {
            if (loading != null) {
                applyEntries(loading);
                loading = null;
            }
            if (batches.drain(this::apply, 1) == 0) {
                return clean();
            }
        }
        // Whoever loads a snapshot rings when it is done.
        return batches.isEmpty() || store.isLoading() ? 0 : 1;
    }

    /** A snapshot that is closed leaves much to clean. That takes a small share of the processor, unless the memory is needed. */
    private int clean() {
        boolean isUrgent = store.isShortOfMemory();
        if (isUrgent || cleanAtNanos == NEVER || clock.nanoTime() - cleanAtNanos >= 0) {
            int steps = 0;
            while (steps < CLEANING_STEPS && store.cleanSome()) {
                steps++;
            }
            cleanAtNanos = steps < CLEANING_STEPS ? NEVER : clock.nanoTime() + CLEANING_PAUSE_NANOS;
        }
        store.countMemory();
        return isUrgent && cleanAtNanos != NEVER ? 1 : 0;
    }

    @Override
    public long wakeAtNanos() {
        return store.isLoading() ? NEVER : cleanAtNanos;
    }

    @Override
    public String roleName() {
        return "applier";
    }

    private void apply(ApplyBatch batch) {
        if (batch.install() != null && batch.install().index() > store.appliedIndex()) {
            loading = batch;
            store.beginCatchingUp();
            store.startLoad();
            order(new SnapshotTask.Load(batch.install()));
            return;
        }
        if (!batch.entries().isEmpty() && batch.entries().size() < CATCHING_UP_ENTRIES_MIN) {
            store.endCatchingUp();
        }
        applyEntries(batch);
    }

    /** Applies committed entries in order; by recovery, before any turn. */
    public void apply(long firstIndex, List<Entry> entries) {
        long index = firstIndex;
        store.beginUpTo(index + entries.size() - 1);
        for (int i = 0; i < entries.size(); i++, index++) {
            if (i % ENTRIES_AHEAD == 0) {
                prefetch(entries, i);
            }
            // A snapshot may have brought more than it was loaded for.
            if (index > store.appliedIndex()) {
                apply(index, entries.get(i));
            }
        }
        if (index - 1 > store.appliedIndex()) {
            store.advanceTo(index - 1);
        }
    }

    private void applyEntries(ApplyBatch batch) {
        apply(batch.firstIndex(), batch.entries());
        if (batch.snapshot() != null) {
            SnapshotHeader header = batch.snapshot().header().withSwitchAt(store.switchIndex());
            // After a snapshot that brought more than it was loaded for, the state is not the one that was asked for.
            boolean isAsked = header.last().index() == store.appliedIndex();
            order(
                    isAsked
                            ? new SnapshotTask.Write(header, batch.snapshot().sessions(), store.snapshot())
                            : new SnapshotTask.Decline(header.last()));
        }
        answer(batch);
    }

    private void prefetch(List<Entry> entries, int from) {
        int to = Math.min(from + ENTRIES_AHEAD, entries.size());
        for (int i = from; i < to; i++) {
            hashesAhead[i - from] = entries.get(i).keyHash();
        }
        store.prefetch(hashesAhead, to - from);
    }

    private void order(SnapshotTask task) {
        if (!snapshots.offer(task)) {
            throw new IllegalStateException("more tasks than a snapshot stage has room for");
        }
    }

    private void answer(ApplyBatch batch) {
        if (!batch.writes().isEmpty()) {
            answer(new WritesDone(batch.term(), batch.leaderId(), batch.writes()));
        }
        for (Answer verdict : batch.verdicts()) {
            answer(verdict);
        }
        for (ApplyBatch.Read read : batch.reads()) {
            answer(read(batch, read));
        }
        listener.applied(batch.firstIndex(), batch.entries(), batch.leader());
    }

    /** Between two batches, so all keys are of one state. */
    private Answer read(ApplyBatch batch, ApplyBatch.Read read) {
        if (readBytes > READ_BYTES_A_TURN) {
            return new Reply(read.ticket(), Outcome.BUSY, batch.term(), batch.leaderId(), 0, 0, null);
        }
        return read.query() instanceof Query.Scan scan
                ? scan(batch, read.ticket(), scan)
                : find(batch, read.ticket(), ((Query.Keys) read.query()).keys());
    }

    private Answer scan(ApplyBatch batch, long ticket, Query.Scan scan) {
        KeyTree tree = store.keys();
        int from = tree.rank(scan.span().start());
        int to = scan.span().end() == null
                ? tree.size()
                : Math.max(from, tree.rank(scan.span().end()));
        int count = Math.min(scan.limit(), to - from);
        List<byte[]> keys = scan.reverse() ? tree.keys(to - count, to) : tree.keys(from, from + count);
        if (scan.reverse()) {
            Collections.reverse(keys);
        }
        List<byte[]> found = new ArrayList<>(count);
        long pageBytes = 0;
        for (byte[] key : keys) {
            byte[] keyValue = scan.keysOnly() ? store.findStamped(key) : store.find(key);
            pageBytes += key.length + KeyValue.valueLength(keyValue);
            if (pageBytes > Limits.PAGE_BYTES_MAX && !found.isEmpty()) {
                break;
            }
            found.add(keyValue);
        }
        readBytes += pageBytes + count * SCANNED_KEY_BYTES;
        return new Answer.Page(ticket, batch.term(), batch.leaderId(), store.appliedIndex(), found, to - from);
    }

    private Answer find(ApplyBatch batch, long ticket, List<byte[]> keys) {
        List<byte[]> found = new ArrayList<>(keys.size());
        long bytesBefore = readBytes;
        for (byte[] key : keys) {
            byte[] keyValue = store.find(key);
            found.add(keyValue);
            readBytes += keyValue == null ? 0 : KeyValue.valueLength(keyValue);
            if (readBytes - bytesBefore > Limits.ANSWER_BYTES_MAX) {
                return new Answer.Invalid(ticket, Limits.ANSWER_TOO_LARGE);
            }
        }
        return new Reply(ticket, Outcome.DONE, batch.term(), batch.leaderId(), store.appliedIndex(), 0, found);
    }

    private void apply(long index, Entry entry) {
        parser.parse(entry.bytes(), entry.offset(), entry.length());
        store.apply(index, entry.keyHash(), parser);
    }

    private void answer(Answer answer) {
        if (!replies.offer(answer)) {
            throw new IllegalStateException("more replies than tickets");
        }
    }
}
