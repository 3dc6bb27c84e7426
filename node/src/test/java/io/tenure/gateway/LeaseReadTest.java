package io.tenure.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.model.StoreReader;
import io.tenure.raft.lease.Lease;
import io.tenure.storage.entry.KeyHash;
import io.tenure.storage.entry.KeyValue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The rules of reads by lease (docs/internals/lease.md, 8.1), and what may happen between any two steps of a read. */
class LeaseReadTest {
    private static final int STEPS = 5;
    private static final long END_NANOS = 1_000;

    private Lease published = lease(4, 0, END_NANOS, 10);
    private long nowNanos;
    private long appliedIndex = 10;
    private long transactionMark;
    private final Map<String, String> map = new HashMap<>(Map.of("x", "old"));
    private final LeaseRead read = new LeaseRead(
            () -> published,
            new StoreReader() {
                @Override
                public long appliedIndex() {
                    return appliedIndex;
                }

                @Override
                public long transactionMark() {
                    return transactionMark;
                }

                @Override
                public byte[] find(byte[] key) {
                    String text = new String(key, StandardCharsets.UTF_8);
                    return map.containsKey(text) ? KeyValue.of(text, map.get(text)) : null;
                }
            },
            () -> nowNanos,
            KeyHash::of);

    @Test
    void aLeaderWithALeaseReadsLocally() {
        assertThat(read("x")).isTrue();
        assertThat(KeyValue.value(read.keyValue())).isEqualTo("old");
        assertThat(read.index()).isEqualTo(10);
        assertThat(read.term()).isEqualTo(4);
    }

    @Test
    void aReadOfAnAbsentKeySucceeds() {
        assertThat(read("absent")).isTrue();
        assertThat(read.keyValue()).isNull();
    }

    @Test
    void aReadWithoutALeaseFails() {
        published = null;

        assertThat(read("x")).isFalse();
    }

    @Test
    void theEndOfALeaseIsExclusive() {
        nowNanos = END_NANOS - 1;
        assertThat(read("x")).isTrue();

        nowNanos = END_NANOS;
        assertThat(read("x")).isFalse();
    }

    @Test
    void theClockMayWrapAround() {
        published = lease(4, 0, Long.MIN_VALUE + 5, 10);
        nowNanos = Long.MAX_VALUE;
        assertThat(read("x")).isTrue();

        nowNanos = Long.MIN_VALUE + 5;
        assertThat(read("x")).isFalse();
    }

    @Test
    void aLeaseReadFailsForAKeyWithAPossiblyCommittedWrite() {
        published = new Lease(4, 0, 0, END_NANOS, 10, Lease.Limbo.of(new long[] {KeyHash.of("x")}));

        assertThat(read("x")).isFalse();
        assertThat(read("y")).isTrue();
    }

    @Test
    void aLeaseReadFailsWhileAllKeysAreBlocked() {
        published = new Lease(4, 0, 0, END_NANOS, 10, Lease.Limbo.ALL);

        assertThat(read("y")).isFalse();
    }

    @Test
    void aLeaseReadFailsUntilTheLeasesMinimumIndexIsApplied() {
        appliedIndex = 9;
        assertThat(read("x")).isFalse();

        appliedIndex = 10;
        assertThat(read("x")).isTrue();
    }

    @Test
    void nothingIsReadWhileATransactionIsHalfApplied() {
        transactionMark++;
        assertThat(read("x")).isFalse();

        transactionMark++;
        assertThat(read("x")).isTrue();
    }

    /** Once the lease is released, another leader may commit, so the read must not return the old value. */
    @Test
    void aLeaseReleaseBetweenAnyTwoStepsFailsTheRead() {
        for (int before = 0; before < STEPS; before++) {
            published = lease(4, 0, END_NANOS, 10);
            runSteps(before);

            published = null;

            finish();
            assertThat(read.succeeded())
                    .as("given up before step %d", before + 1)
                    .isFalse();
        }
    }

    @Test
    void aLeaseLostAndRegainedBetweenAnyTwoStepsFailsTheRead() {
        for (int before = 1; before < STEPS; before++) {
            for (Lease again : List.of(lease(5, 0, 9_000, 10), lease(4, 1, 9_000, 10))) {
                published = lease(4, 0, END_NANOS, 10);
                runSteps(before);

                published = again;

                finish();
                assertThat(read.succeeded())
                        .as("%s before step %d", again, before + 1)
                        .isFalse();
            }
        }
    }

    @Test
    void aLeaseShortenedBetweenAnyTwoStepsFailsTheRead() {
        nowNanos = 500;
        for (int before = 0; before < STEPS; before++) {
            published = lease(4, 0, END_NANOS, 10);
            runSteps(before);

            published = lease(4, 0, 500, 10);

            finish();
            assertThat(read.succeeded())
                    .as("cut short before step %d", before + 1)
                    .isFalse();
        }
    }

    @Test
    void aReadSucceedsIfTheLeaseIsRenewedAtAnyPointDuringIt() {
        for (int before = 0; before <= STEPS; before++) {
            published = lease(4, 0, END_NANOS, 10);
            runSteps(before);

            published = lease(4, 0, 2 * END_NANOS, 10);

            finish();
            assertThat(read.succeeded())
                    .as("renewed before step %d", before + 1)
                    .isTrue();
        }
    }

    /** The process pauses for longer than the lease. */
    @Test
    void aPauseFailsTheReadOnlyBeforeTheClockIsRead() {
        int clockStep = 3;
        for (int before = 0; before <= STEPS; before++) {
            nowNanos = 0;
            published = lease(4, 0, END_NANOS, 10);
            runSteps(before);

            nowNanos = END_NANOS;

            finish();
            assertThat(read.succeeded()).as("paused before step %d", before + 1).isEqualTo(before > clockStep);
        }
    }

    /**
     * At some step the lease expires or is released, and another leader commits a new value that this node does not
     * see. A returned value must have been the newest one at some instant during the read.
     */
    @Test
    void aReadNeverReturnsAValueReplacedBeforeItBegan() {
        List<String> succeeded = new ArrayList<>();
        for (int lossBefore = 0; lossBefore <= STEPS; lossBefore++) {
            for (boolean byTime : new boolean[] {true, false}) {
                nowNanos = 0;
                published = lease(4, 0, END_NANOS, 10);
                boolean newValueExistsAtStart = lossBefore == 0;
                runSteps(lossBefore);
                if (byTime) {
                    nowNanos = END_NANOS;
                } else {
                    published = null;
                }
                finish();
                if (read.succeeded()) {
                    succeeded.add(lossBefore + (byTime ? " by time" : " given up"));
                    assertThat(newValueExistsAtStart).isFalse();
                }
            }
        }
        assertThat(succeeded).containsExactly("4 by time", "5 by time", "5 given up");
    }

    private boolean read(String key) {
        return read.read(utf8(key));
    }

    private static byte[] utf8(String key) {
        return key.getBytes(StandardCharsets.UTF_8);
    }

    private void runSteps(int count) {
        read.start(utf8("x"));
        for (int i = 0; i < count; i++) {
            read.advance();
        }
    }

    private void finish() {
        for (int i = 0; i < STEPS; i++) {
            read.advance();
        }
    }

    private static Lease lease(long term, long epoch, long endNanos, long floor) {
        return new Lease(term, epoch, 0, endNanos, floor, Lease.Limbo.NONE);
    }
}
