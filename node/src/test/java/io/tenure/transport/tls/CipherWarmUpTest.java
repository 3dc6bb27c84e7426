package io.tenure.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;

final class CipherWarmUpTest {
    private final AtomicLong records = new AtomicLong();
    private final AtomicLong starvedNanos = new AtomicLong();
    private final AtomicLong pausedNanos = new AtomicLong();
    private final CipherWarmUp warmUp =
            new CipherWarmUp(() -> starvedNanos.get() + pausedNanos.get(), pausedNanos::addAndGet);

    @Test
    void itNeverPausesOnAMachineWithSpareCpu() throws SSLException {
        warmUp.run(bytes -> send(10), () -> true);
        assertThat(records).hasValueGreaterThanOrEqualTo(12_000);
        assertThat(pausedNanos).hasValue(0);
    }

    @Test
    void underACpuLimitItLeavesMostOfTheTimeToTheNodeAndStillFinishes() throws SSLException {
        warmUp.run(bytes -> send(600), () -> true);
        assertThat(records).hasValueGreaterThanOrEqualTo(12_000);
        assertThat(pausedNanos).hasValueBetween(10 * starvedNanos.get(), 30 * starvedNanos.get());
    }

    @Test
    void itEndsOnceItIsNoLongerWanted() throws SSLException {
        warmUp.run(bytes -> send(0), () -> records.get() == 0);
        assertThat(records).hasValueBetween(1, 200);
    }

    @Test
    void aLongStartDelaysItOnlyForFifteenSeconds() {
        warmUp.awaitTurn(TimeUnit.MINUTES.toMillis(5));
        assertThat(pausedNanos).hasValue(TimeUnit.SECONDS.toNanos(15));
    }

    private void send(long waitMicros) {
        records.incrementAndGet();
        starvedNanos.addAndGet(TimeUnit.MICROSECONDS.toNanos(waitMicros));
    }
}
