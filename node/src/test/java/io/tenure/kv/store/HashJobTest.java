package io.tenure.kv.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.model.snapshot.ClusterState;
import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.model.snapshot.StorageFormat;
import io.tenure.raft.EntryId;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.KeyValue;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class HashJobTest {
    private static final long INDEX = 20;
    private static final long UPGRADE_INDEX = 5;
    private static final ClusterState NO_USERS =
            ClusterState.NONE.with(new StorageFormat(Format.LATEST, UPGRADE_INDEX, 9));

    @Test
    void aReplayedKeyOfFormat1HashesLikeTheSameKeyFromASnapshot() {
        assertThat(hashOf(NO_USERS, record("k", "v", 0, 0)))
                .isEqualTo(hashOf(NO_USERS, record("k", "v", UPGRADE_INDEX, 0)));
    }

    @Test
    void everyReplicatedPartOfTheStateChangesTheHash() {
        assertThat(List.of(
                        hashOf(NO_USERS),
                        hashOf(NO_USERS, record("ab", "c", 7, 0)),
                        hashOf(NO_USERS, record("a", "bc", 7, 0)),
                        hashOf(NO_USERS, record("ax", "c", 7, 0)),
                        hashOf(NO_USERS, record("ab", "x", 7, 0)),
                        hashOf(NO_USERS, record("ab", "c", 8, 0)),
                        hashOf(NO_USERS, record("ab", "c", 7, 1)),
                        hashOf(NO_USERS, record("ab", "c", 7, 2)),
                        hashOf(NO_USERS, KeyValue.count(record("ab", "c", 7, 0), 5, 2)),
                        hashOf(NO_USERS, KeyValue.count(record("ab", "c", 7, 0), 5, 3)),
                        hashOf(NO_USERS, KeyValue.count(record("ab", "c", 7, 0), 6, 2)),
                        hashOf(NO_USERS, KeyValue.attach(record("ab", "c", 7, -2000), 1)),
                        hashOf(NO_USERS, KeyValue.attach(record("ab", "c", 7, -2000), 2)),
                        hashOf(NO_USERS.withUser("ann monitor")),
                        hashOf(NO_USERS.withUser("ann admin"))))
                .doesNotHaveDuplicates();
    }

    /**
     * Changing the hash function without raising its version would report a false divergence during every rolling
     * upgrade.
     */
    @Test
    void theHashOfFixedDataIsStableWithinAHashVersion() {
        assertThat(HashJob.VERSION + ":"
                        + Long.toHexString(hashOf(NO_USERS.withUser("ann admin"), record("k", "v", 7, 9))))
                .isEqualTo("1:78a8b2005e7f7fd7");
    }

    @Test
    void writesWhileHashingDoNotChangeTheHash() {
        StateMachine store = store(MemoryBounds.NONE, NO_USERS, many("a"));
        HashJob job = begin(store);
        assertThat(job.hashSome()).isTrue();

        overwrite(store, many("b"));

        assertThat(finish(job).hash()).isEqualTo(hashOf(NO_USERS, many("a")));
    }

    @Test
    void thePointInTimeViewIsClosedWhenMemoryRunsShort() {
        StateMachine store = store(new MemoryBounds(2 << 20, Long.MAX_VALUE, 0), NO_USERS, many("a"));
        HashJob job = begin(store);
        assertThat(job.hashSome()).isTrue();

        overwrite(store, many("b"));

        assertThat(finish(job).state()).isEqualTo(HashJob.State.SHORT_OF_MEMORY);
        store.countMemory();
        assertThat(store.isShortOfMemory()).isFalse();
    }

    @Test
    void thePointInTimeViewIsClosedWhenASnapshotReplacesTheData() {
        StateMachine store = store(MemoryBounds.NONE, NO_USERS, many("a"));
        HashJob job = begin(store);

        store.startLoad();

        assertThat(job.hashSome()).isFalse();
        assertThat(job.state()).isEqualTo(HashJob.State.MISSED);
    }

    private static byte[][] many(String letter) {
        return IntStream.range(0, 3000)
                .mapToObj(i -> record("k" + i, letter.repeat(400), 7, 0))
                .toArray(byte[][]::new);
    }

    private static byte[] record(String key, String value, long revision, long deadlineMillis) {
        return KeyValue.stamp(KeyValue.of(key, value), revision, deadlineMillis);
    }

    private static StateMachine store(MemoryBounds bounds, ClusterState cluster, byte[]... records) {
        StateMachine store = new StateMachine(bounds);
        store.loadHeader(new SnapshotHeader(new EntryId(INDEX, 0), 0, 0, 0, 0, 0, cluster));
        fill(store, records);
        return store;
    }

    private static void fill(StateMachine store, byte[]... records) {
        for (byte[] record : records) {
            store.load(record);
        }
        store.finishLoad(INDEX);
    }

    private static void overwrite(StateMachine store, byte[]... records) {
        for (byte[] record : records) {
            StoreWrites.set(store, record);
        }
        store.countMemory();
    }

    private static long hashOf(ClusterState cluster, byte[]... records) {
        HashJob job = finish(begin(store(MemoryBounds.NONE, cluster, records)));
        assertThat(job.state()).isEqualTo(HashJob.State.HASHED);
        return job.hash();
    }

    private static HashJob begin(StateMachine store) {
        HashJob job = new HashJob(INDEX, begun -> true);
        job.begin(store, INDEX);
        return job;
    }

    private static HashJob finish(HashJob job) {
        return job.hashSome() ? finish(job) : job;
    }
}
