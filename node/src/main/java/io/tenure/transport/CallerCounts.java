package io.tenure.transport;

import io.tenure.protocol.CallerLoads;
import io.tenure.protocol.proto.CallerLoad;
import io.tenure.security.Caller;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

/**
 * What one user at one address has done on one port in the last 5 to 10 seconds. The port's thread counts, and other
 * threads may read slightly old values.
 */
final class CallerCounts {
    /** It is comparable, so that a hash map stays fast if clients choose addresses whose hash codes collide. */
    record Key(String address, String user) implements Comparable<Key> {
        static Key of(Caller caller) {
            // Addresses have the forms HOST:PORT and /HOST:PORT, and an IPv6 host may be in brackets.
            String address = caller.address();
            String host = address.substring(0, Math.max(0, address.lastIndexOf(':')));
            return new Key(
                    host.substring(host.indexOf('/') + 1).replace("[", "").replace("]", ""),
                    caller.identity().usesTls() ? caller.identity().toString() : "");
        }

        @Override
        public int compareTo(Key other) {
            int order = address.compareTo(other.address);
            return order == 0 ? user.compareTo(other.user) : order;
        }
    }

    static final class Period {
        private final long number;
        long requests;
        long bytes;
        long refusals;
        long nextSampleAtRequests;
        String sample = "";
        boolean sampleHasKey;

        Period(long number) {
            this.number = number;
        }
    }

    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final Period IDLE = new Period(Long.MIN_VALUE);

    final Key key;
    int connections;
    private volatile Period current = IDLE;
    private volatile Period previous = IDLE;

    CallerCounts(Key key) {
        this.key = key;
    }

    /** Returns the counters to add to. */
    Period at(long nowNanos) {
        long number = Math.floorDiv(nowNanos, PERIOD_NANOS);
        if (number > current.number) {
            previous = current;
            current = new Period(number);
        }
        return current;
    }

    private Period find(long nanos) {
        long number = Math.floorDiv(nanos, PERIOD_NANOS);
        return current.number == number ? current : previous.number == number ? previous : IDLE;
    }

    private double perSecond(long nowNanos, ToLongFunction<Period> counter) {
        long count = counter.applyAsLong(find(nowNanos)) + counter.applyAsLong(find(nowNanos - PERIOD_NANOS));
        return count * 1e9 / (PERIOD_NANOS + Math.floorMod(nowNanos, PERIOD_NANOS));
    }

    double weight(long nowNanos) {
        return CallerLoads.weight(
                connections,
                perSecond(nowNanos, period -> period.requests),
                perSecond(nowNanos, period -> period.bytes),
                perSecond(nowNanos, period -> period.refusals));
    }

    CallerLoad.Builder describe(long nowNanos) {
        Period last = find(nowNanos);
        Period before = find(nowNanos - PERIOD_NANOS);
        return CallerLoad.newBuilder()
                .setAddress(key.address())
                .setUser(key.user())
                .setConnections(connections)
                .setRequestsPerSecond(perSecond(nowNanos, period -> period.requests))
                .setBytesPerSecond(perSecond(nowNanos, period -> period.bytes))
                .setRefusalsPerSecond(perSecond(nowNanos, period -> period.refusals))
                .setSample(last.sampleHasKey || before.sample.isEmpty() ? last.sample : before.sample);
    }
}
