package io.tenure.api.etcd;

import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.stage.LatencyHistogram;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The figures of an etcd port. Its loop writes them, and any thread may read them. */
public final class EtcdMeter {
    private static final int CODES = StatusCode.values().length;

    /** Each sample is at least this fraction of the ring's age after the previous one, so there are few. */
    private static final int AGE_SHARE = 100;

    private record Sample(long nanos, long appliedIndex) {}

    private final AtomicLongArray calls = new AtomicLongArray(EtcdMethod.values().length * CODES);
    private final Map<EtcdMethod, LatencyHistogram> durations = Stream.of(EtcdMethod.values())
            .collect(Collectors.toUnmodifiableMap(method -> method, method -> new LatencyHistogram()));
    private final AtomicLong ringMisses = new AtomicLong();

    /** Applied indexes that the ring still reaches, the oldest first. */
    private final ArrayDeque<Sample> samples = new ArrayDeque<>();

    private volatile int watches;
    private volatile long ringSeconds;

    /** The calls of a method that have ended with this code. */
    public long calls(EtcdMethod method, StatusCode code) {
        return calls.get(slotOf(method, code));
    }

    /** How often a client was told "compacted" for a revision that a larger ring would have had. */
    public long ringMisses() {
        return ringMisses.get();
    }

    /** The open watches, up to a second ago. */
    public int watches() {
        return watches;
    }

    /** The ring has all changes of at least so many seconds. It counts from 0 after a start. */
    public long ringSeconds() {
        return ringSeconds;
    }

    /** How long the calls of a method took. */
    public LatencyHistogram durations(EtcdMethod method) {
        return durations.get(method);
    }

    void onCallEnded(EtcdMethod method, StatusCode code, long nanos) {
        durations(method).add(nanos);
        int slot = slotOf(method, code);
        calls.lazySet(slot, calls.get(slot) + 1);
    }

    void onRingMiss() {
        ringMisses.incrementAndGet();
    }

    /** Call it once a second. */
    void sample(long nowNanos, long appliedIndex, long ringBase, int watchCount) {
        watches = watchCount;
        samples.removeIf(sample -> sample.appliedIndex() < ringBase);
        long ageNanos = samples.isEmpty() ? 0 : nowNanos - samples.getFirst().nanos();
        if (samples.isEmpty() || nowNanos - samples.getLast().nanos() >= ageNanos / AGE_SHARE) {
            samples.add(new Sample(nowNanos, appliedIndex));
        }
        ringSeconds = TimeUnit.NANOSECONDS.toSeconds(ageNanos);
    }

    @SuppressWarnings("EnumOrdinal") // The slots are never stored.
    private static int slotOf(EtcdMethod method, StatusCode code) {
        return method.ordinal() * CODES + code.ordinal();
    }
}
