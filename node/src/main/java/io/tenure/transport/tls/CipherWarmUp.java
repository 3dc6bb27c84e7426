package io.tenure.transport.tls;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLException;

/**
 * Encrypts records until the JVM has compiled the ciphers. It pauses whenever it has had to wait for the CPU. Under a
 * container's CPU limit, it would otherwise use up the quota that the heartbeats need, and so cause elections.
 *
 * @param waitedNanos a clock that advances only while this thread does not run
 * @param pause blocks for so many nanoseconds
 */
record CipherWarmUp(LongSupplier waitedNanos, LongConsumer pause) {
    /** The JVM uses the CPU's AES instructions only in C2-compiled code, which takes this many calls. */
    private static final int RECORDS = 12_000;

    private static final int RECORD_BYTES = 80;

    /** Each round has one large record. Otherwise the JIT would discard its compiled code at the first such record. */
    private static final int RECORDS_PER_ROUND = 128;

    private static final int LARGE_RECORD_BYTES = 17 << 10;

    /** A shorter wait within one round delays no heartbeat. */
    private static final long STARVED_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(40);

    private static final int PAUSE_PER_WAIT = 20;
    private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(15);

    /** Encrypts and decrypts so many bytes. */
    interface Sender {
        void send(int bytes) throws SSLException;
    }

    static CipherWarmUp ofThisThread() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        return new CipherWarmUp(() -> System.nanoTime() - threads.getCurrentThreadCpuTime(), LockSupport::parkNanos);
    }

    /** Leaves the first handshakes and elections as much time as the start of the process has needed. */
    void awaitTurn(long uptimeMillis) {
        pause.accept(Math.min(TimeUnit.MILLISECONDS.toNanos(uptimeMillis), PAUSE_NANOS_MAX));
    }

    void run(Sender sender, BooleanSupplier isWanted) throws SSLException {
        for (int sent = 0; sent < RECORDS && isWanted.getAsBoolean(); sent += RECORDS_PER_ROUND) {
            long beforeNanos = waitedNanos.getAsLong();
            sender.send(sent == 0 ? 2 * TlsRecords.SLICE_BYTES : LARGE_RECORD_BYTES + sent % RECORD_BYTES);
            for (int i = 1; i < RECORDS_PER_ROUND; i++) {
                sender.send(RECORD_BYTES + i % RECORD_BYTES);
            }
            long starvedNanos = waitedNanos.getAsLong() - beforeNanos;
            if (starvedNanos >= STARVED_NANOS_MIN) {
                pause.accept(Math.min(PAUSE_PER_WAIT * starvedNanos, PAUSE_NANOS_MAX));
            }
        }
    }
}
