package io.tenure.kv.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.model.ApplyBatch;
import io.tenure.model.snapshot.SnapshotRequest;
import io.tenure.model.snapshot.SnapshotTask;
import io.tenure.model.snapshot.SnapshotValues;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.stage.Inbox;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.snapshot.SampleHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class ApplierTest {
    /**
     * A loaded snapshot may be newer than the request. Unless the applier declines it, no further snapshot is ever
     * requested.
     */
    @Test
    void aSnapshotRequestBelowTheAppliedIndexIsDeclined() {
        StateMachine store = new StateMachine();
        Inbox<ApplyBatch> batches = new Inbox<>(4, () -> {});
        Inbox<SnapshotTask> tasks = new Inbox<>(4, () -> {});
        Applier applier =
                new Applier(store, () -> 0, batches, new Inbox<>(4, () -> {}), tasks, (index, entry, leader) -> {});
        for (long index : new long[] {1, 2}) {
            batches.offer(batch(index));
            applier.doWork();
            store.finishLoad(2);
        }
        batches.offer(batch(2));
        applier.doWork();
        batches.offer(batch(1));
        applier.doWork();
        List<SnapshotTask> found = new ArrayList<>();
        tasks.drain(found::add, 4);
        assertThat(found).hasSize(4);
        assertThat(found.subList(0, 3)).allMatch(SnapshotTask.Write.class::isInstance);
        assertThat(found.get(3)).isEqualTo(new SnapshotTask.Decline(new EntryId(1, 1)));
    }

    @Test
    void aSnapshotIncludesTheEntriesOfItsOwnBatch() {
        Inbox<ApplyBatch> batches = new Inbox<>(4, () -> {});
        Inbox<SnapshotTask> tasks = new Inbox<>(4, () -> {});
        Applier applier = new Applier(
                new StateMachine(), () -> 0, batches, new Inbox<>(4, () -> {}), tasks, (index, entry, leader) -> {});
        batches.offer(batch(1, LineEncoder.set("k", "v", 0, 0, 1)));
        applier.doWork();

        List<SnapshotTask> found = new ArrayList<>();
        tasks.drain(found::add, 4);
        SnapshotValues values = ((SnapshotTask.Write) found.get(0)).values();
        assertThat(values.next()).isTrue();
        assertThat(KeyValue.key(values.keyValue())).isEqualTo("k");
    }

    private static ApplyBatch batch(long index) {
        return batch(index, LineEncoder.noOp(1));
    }

    private static ApplyBatch batch(long index, Entry entry) {
        SnapshotRequest order = new SnapshotRequest(SampleHeaders.of(new EntryId(index, 1), 0, 0, 0), List.of(), null);
        return new ApplyBatch(1, 0, true, index, null, List.of(entry), order, List.of(), List.of(), List.of());
    }

    @Test
    void deferredCompactionRunsInStepsWithPauses() {
        StateMachine store =
                new StateMachine(new MemoryBounds((9 << 20) + 40_000 * KeyTree.dataBytesOf(6), 12 << 20, 0));
        store.beginCatchingUp();
        Random random = new Random(1);
        for (int i = 0; i < 80_000; i++) {
            String key = "k" + random.nextInt(50_000);
            // A value of the same length would be overwritten in place, and leave no garbage.
            int length = "v".repeat(100).equals(store.get(key)) ? 101 : 100;
            StoreWrites.set(store, KeyValue.of(key, "v".repeat(length)));
        }
        store.endCatchingUp();
        store.advanceTo(1);
        long heldBytes = store.heldBytes();
        AtomicLong now = new AtomicLong();
        Applier applier = new Applier(
                store,
                now::get,
                new Inbox<>(4, () -> {}),
                new Inbox<>(4, () -> {}),
                new Inbox<>(4, () -> {}),
                (index, entry, leader) -> {});
        for (int turn = 0; turn < 1000; turn++) {
            applier.doWork();
        }
        assertThat(store.hasDeferredCompaction()).as("while no time passes").isTrue();
        for (int turn = 0; turn < 1000 && applier.wakeAtNanos() != Applier.NEVER; turn++) {
            now.set(applier.wakeAtNanos());
            applier.doWork();
        }
        assertThat(store.hasDeferredCompaction()).isFalse();
        assertThat(store.heldBytes()).isLessThan(heldBytes - (1 << 20));
    }
}
