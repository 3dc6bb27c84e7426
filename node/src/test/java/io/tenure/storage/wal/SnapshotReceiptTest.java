package io.tenure.storage.wal;

import static io.tenure.storage.wal.JournalFixture.DIRECTORY;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.model.snapshot.ReceivedSnapshot;
import io.tenure.model.snapshot.SessionRecord;
import io.tenure.raft.EntryId;
import io.tenure.raft.Input;
import io.tenure.raft.SnapshotChunk;
import io.tenure.stage.Inbox;
import io.tenure.storage.disk.CrashDisk;
import io.tenure.storage.snapshot.SampleHeaders;
import io.tenure.storage.snapshot.SnapshotFileTest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Receiving the chunks of a leader's snapshot. */
class SnapshotReceiptTest {
    private static final EntryId LAST = new EntryId(880, 9);

    private final CrashDisk disk = new CrashDisk();
    private final Journal journal = JournalFixture.open(disk);
    private final List<ReceivedSnapshot> received = new ArrayList<>();
    private final List<Input> completions = new ArrayList<>();
    private final SnapshotWork work =
            new SnapshotWork(journal, () -> 0, 0, new Inbox<>(4, () -> {}), received::add, completions::add);

    @Test
    void aPurgeDeletesAPartialOlderSnapshotAndIgnoresItsLateChunks() throws IOException {
        SnapshotChunk first = new SnapshotChunk(LAST, 1 << 20, 0, snapshot(7));
        work.store(first);
        assertThat(disk.exists(DIRECTORY + "/snapshot.in")).isTrue();
        journal.finishPurge(LAST.index() + 1);
        work.store(first);
        assertThat(disk.exists(DIRECTORY + "/snapshot.in")).isFalse();
        journal.close();
    }

    /** Two leaders' snapshots of the same index may differ, because they evict sessions at different times. */
    @Test
    void anotherLeadersSnapshotOfTheSameIndexIsAlsoVerified() throws IOException {
        byte[] first = snapshot(7);
        byte[] second = snapshot(1234);

        work.store(new SnapshotChunk(LAST, first.length, 0, first));
        work.store(new SnapshotChunk(LAST, second.length, 0, second));
        journal.install(LAST);

        assertThat(completions)
                .containsExactly(
                        new Input.ChunkStored(LAST, first.length, true),
                        new Input.ChunkStored(LAST, second.length, true));
        assertThat(received).extracting(each -> each.sessions().get(0).id()).containsExactly(7L, 1234L);
        assertThat(disk.content(DIRECTORY + "/snapshot.txt")).isEqualTo(second);
        journal.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {4099, 1 << 16, 1 << 18})
    void aSnapshotIsVerifiedIncrementallyAsItsChunksArrive(int chunkBytes) throws IOException {
        byte[] bytes = snapshot(7, manyValues());
        int offset = storeAllButLast(bytes, chunkBytes);
        // Corrupt the verified prefix, which would be noticed if it were read again.
        byte[] stored = disk.content(DIRECTORY + "/snapshot.in");
        Arrays.fill(stored, 0, offset - (1 << 17), (byte) 0);
        disk.setContent(DIRECTORY + "/snapshot.in", stored);
        store(bytes, offset, bytes.length);
        assertThat(completions).endsWith(new Input.ChunkStored(LAST, bytes.length, true));
        assertThat(received)
                .singleElement()
                .satisfies(each -> assertThat(each.sessions()).hasSize(1));
    }

    @ParameterizedTest
    @ValueSource(doubles = {0, 0.2, 0.7, 0.99, 1})
    void corruptionInAnyChunkRestartsTheTransfer(double where) throws IOException {
        byte[] bytes = snapshot(7, manyValues());
        byte[] corrupt = bytes.clone();
        corrupt[(int) (where * (bytes.length - 1))] ^= 1;
        store(corrupt, storeAllButLast(corrupt, 50_000), bytes.length);
        assertThat(completions).endsWith(new Input.ChunkStored(LAST, 0, false));
        assertThat(received).isEmpty();
        store(bytes, storeAllButLast(bytes, 50_000), bytes.length);
        assertThat(received).hasSize(1);
    }

    private int storeAllButLast(byte[] bytes, int chunkBytes) {
        int offset = 0;
        for (; offset + chunkBytes < bytes.length; offset += chunkBytes) {
            store(bytes, offset, offset + chunkBytes);
        }
        return offset;
    }

    private void store(byte[] bytes, int from, int to) {
        work.store(new SnapshotChunk(LAST, bytes.length, from, Arrays.copyOfRange(bytes, from, to)));
    }

    /** One of the values is longer than any chunk. */
    private static SortedMap<String, String> manyValues() {
        SortedMap<String, String> values = new TreeMap<>();
        for (int key = 0; key < 8000; key++) {
            values.put("k" + key, "v".repeat(key == 2 ? 600_000 : 100));
        }
        return values;
    }

    private static byte[] snapshot(long session) throws IOException {
        return snapshot(session, new TreeMap<>());
    }

    private static byte[] snapshot(long session, SortedMap<String, String> values) throws IOException {
        CrashDisk other = new CrashDisk();
        JournalFixture.open(other).close();
        SnapshotFileTest.write(
                other,
                SampleHeaders.of(LAST, 2500, 0, 0),
                List.of(new SessionRecord(session, 0, 1, 1, List.of(1L), List.of())),
                values);
        return other.content(DIRECTORY + "/snapshot.tmp");
    }
}
