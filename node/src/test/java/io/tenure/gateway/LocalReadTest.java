package io.tenure.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.model.StoreReader;
import io.tenure.raft.Freshness;
import io.tenure.raft.FreshnessOf;
import io.tenure.storage.entry.KeyValue;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** What a node may answer from its own data (docs/internals/lease.md, 8.4 and 8.5). */
class LocalReadTest {
    private static final long MILLI = 1_000_000;
    private static final byte[] KEY = "x".getBytes(StandardCharsets.UTF_8);

    private Freshness freshness = FreshnessOf.confirmed(100 * MILLI, 10);
    private long appliedIndex = 10;
    private long nowNanos = 199 * MILLI;
    private long pausedAtNanos = Long.MIN_VALUE;
    private final LocalRead read =
            new LocalRead(() -> freshness, () -> pausedAtNanos, new Store(), () -> nowNanos, 0.01);

    @Test
    void theReportedStalenessAllowsForASlowClock() {
        assertThat(read.read(KEY, 0, 100)).isTrue();
        assertThat(read.ageMillis()).isEqualTo(100);
        assertThat(KeyValue.value(read.keyValue())).isEqualTo("new");

        nowNanos++;
        assertThat(read.read(KEY, 0, 100)).isFalse();
        assertThat(read.ageMillisNow()).isEqualTo(101);
    }

    @Test
    void stalenessIsUnknownUntilTheConfirmedIndexIsApplied() {
        appliedIndex = 9;
        assertThat(read.read(KEY, 0, 1000)).isFalse();
        assertThat(read.read(KEY, 0, LocalRead.ANY_AGE)).isTrue();
        assertThat(read.ageMillis()).isEqualTo(LocalRead.UNKNOWN_AGE);
    }

    @Test
    void stalenessIsUnknownAfterAPauseUntilALaterConfirmation() {
        pausedAtNanos = 100 * MILLI;
        assertThat(read.read(KEY, 0, 1000)).isFalse();

        freshness = FreshnessOf.confirmed(101 * MILLI, 10);
        assertThat(read.read(KEY, 0, 1000)).isTrue();
    }

    @Test
    void stalenessIsUnknownWithoutContactToALeader() {
        freshness = null;
        assertThat(read.read(KEY, 0, 1000)).isFalse();
        assertThat(read.ageMillisNow()).isEqualTo(LocalRead.UNKNOWN_AGE);
    }

    /** A store that is in the middle of applying the next entry. */
    private final class Store implements StoreReader {
        @Override
        public long appliedIndex() {
            return appliedIndex;
        }

        @Override
        public long reflectedIndex() {
            return appliedIndex + 1;
        }

        @Override
        public byte[] find(byte[] key) {
            return KeyValue.of("x", "new");
        }
    }
}
