package io.tenure.kv.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ConcurrentStoreTest {
    @Test
    void concurrentReadsAndSnapshotsAreConsistentWithTheirIndex() throws InterruptedException {
        assertThat(new StoreStress().run()).isNull();
    }

    @Test
    void halfATransactionIsNeverSeen() {
        assertThat(new TransactionStress().run()).isNull();
    }

    @Test
    void readersFindKeysWhoseBucketAndSlabAreReplacedAllTheTime() {
        assertThat(new SmallTableStress().run()).isNull();
    }
}
