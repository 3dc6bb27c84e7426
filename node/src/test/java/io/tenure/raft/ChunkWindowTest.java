package io.tenure.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import org.junit.jupiter.api.Test;

/** Sends 200 MiB through a model of a link. */
final class ChunkWindowTest {
    private static final int CHUNK_BYTES = 256 << 10;
    private static final long TOTAL_BYTES = 200 << 20;
    private static final long LIMIT_BYTES = 8 << 20;

    private record Transfer(double bytesPerSecond, long inflightBytesMax) {}

    @Test
    void aDistantFollowerGetsNearlyTheRateOfTheLog() {
        Transfer transfer = send(LIMIT_BYTES, 220, 1000);

        assertThat(transfer.bytesPerSecond).isGreaterThan(0.85 * LIMIT_BYTES / 0.220);
        assertThat(transfer.inflightBytesMax).isEqualTo(LIMIT_BYTES);
    }

    @Test
    void aNarrowLinkIsFilledWithoutALongQueue() {
        Transfer transfer = send(LIMIT_BYTES, 220, 20);

        assertThat(transfer.bytesPerSecond).isGreaterThan(0.95 * 20e6 / 8);
        assertThat(transfer.inflightBytesMax).isLessThanOrEqualTo(3 << 20);
    }

    @Test
    void aNearFollowerWithASlowDiskGetsNoMoreThanOlderVersionsQueue() {
        assertThat(send(LIMIT_BYTES, 1, 400).inflightBytesMax).isLessThanOrEqualTo(16 * CHUNK_BYTES);
    }

    @Test
    void aSmallLimitIsKept() {
        assertThat(send(1 << 20, 220, 1000).inflightBytesMax).isEqualTo(1 << 20);
    }

    private static Transfer send(long limitBytes, long roundTripMillis, long megabits) {
        ChunkWindow window = new ChunkWindow(CHUNK_BYTES, limitBytes);
        ArrayDeque<Long> acknowledgements = new ArrayDeque<>();
        long now = 0;
        long linkFreeNanos = 0;
        long sent = 0;
        long inflightMax = 0;
        for (long stored = 0; stored < TOTAL_BYTES; stored += CHUNK_BYTES) {
            while (sent < TOTAL_BYTES && sent - stored < window.bytes()) {
                sent += CHUNK_BYTES;
                window.onSent(now, sent);
                linkFreeNanos = Math.max(linkFreeNanos, now) + CHUNK_BYTES * 8_000L / megabits;
                acknowledgements.add(linkFreeNanos + Tuning.nanos(roundTripMillis));
            }
            inflightMax = Math.max(inflightMax, sent - stored);
            now = acknowledgements.remove();
            window.onStored(now, stored + CHUNK_BYTES);
        }
        return new Transfer(TOTAL_BYTES * 1e9 / now, inflightMax);
    }
}
