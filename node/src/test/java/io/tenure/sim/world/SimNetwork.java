package io.tenure.sim.world;

import io.tenure.transport.peer.Lane;
import java.util.Arrays;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Carries frames between endpoints, which are the nodes followed by the clients. Each direction of a link can be cut,
 * but frames in flight still arrive. Frames are lost, duplicated, delayed and reordered as the {@link Conditions}
 * specifies.
 *
 * <p>Nodes have two separately ordered lanes. Only the main lane waits for bandwidth, because TCP gives the few bytes
 * of the control lane their share at once.
 */
public final class SimNetwork {
    /**
     * How the network behaves.
     *
     * @param delayNanosMin shortest delay
     * @param delayNanosMax longest usual delay
     * @param slowShare share of frames that take up to {@code slowNanosMax}
     * @param lossShare share of frames that vanish
     * @param repeatShare share of frames that arrive twice
     * @param ordered whether frames of one direction keep their order
     */
    public record Conditions(
            long delayNanosMin,
            long delayNanosMax,
            double slowShare,
            long slowNanosMax,
            double lossShare,
            double repeatShare,
            boolean ordered) {
        /** A healthy local network. */
        public static final Conditions HEALTHY = new Conditions(100_000, 500_000, 0, 0, 0, 0, true);
    }

    /** The size limit of a link that drops no large frames. */
    public static final int ANY_SIZE = Integer.MAX_VALUE;

    private static final long LOOPBACK_NANOS = 20_000;

    private final Timeline timeline;
    private final RandomGenerator random;
    private final boolean[][] cut;
    private final long[][] lastArrival;
    private final long[][] lastControlArrival;
    private final SendQueue[][] queues;
    /** The size above which each link drops frames. */
    private final int[][] frameBytesMax;
    /** The extra one-way latency of each endpoint. */
    private final long[] remoteNanos;

    /** The machine of each endpoint. Only a client that runs next to a node shares a machine. */
    private final int[] hosts;

    private Conditions conditions;
    private final long[][] heldUntil;

    /** The one-way latency between regions. A machine's region is its number modulo the number of regions. */
    private long[][] regionNanos = {{0}};

    SimNetwork(Timeline timeline, RandomGenerator random, int endpoints, Conditions conditions) {
        this.timeline = timeline;
        this.random = random;
        this.conditions = conditions;
        this.cut = new boolean[endpoints][endpoints];
        this.heldUntil = new long[endpoints][endpoints];
        this.lastArrival = new long[endpoints][endpoints];
        this.lastControlArrival = new long[endpoints][endpoints];
        this.queues = new SendQueue[endpoints][endpoints];
        for (SendQueue[] row : queues) {
            Arrays.setAll(row, to -> new SendQueue(timeline));
        }
        this.frameBytesMax = new int[endpoints][endpoints];
        this.remoteNanos = new long[endpoints];
        this.hosts = IntStream.range(0, endpoints).toArray();
        for (int[] row : frameBytesMax) {
            Arrays.fill(row, ANY_SIZE);
        }
    }

    public void setConditions(Conditions changed) {
        conditions = changed;
    }

    /** Sends a frame, and runs {@code arrive} on delivery, which may happen never, once or twice. */
    void send(int from, int to, Lane lane, int bytes, Runnable arrive) {
        if (lane == Lane.CONTROL) {
            travel(from, to, lastControlArrival, bytes, arrive);
        } else {
            queues[from][to].add(bytes, () -> travel(from, to, lastArrival, bytes, arrive));
        }
    }

    /** Returns the queue of the main lane in one direction. */
    public SendQueue queue(int from, int to) {
        return queues[from][to];
    }

    /** Removes all bandwidth limits, which {@link #healAll} leaves as they are. */
    public void removeBandwidthLimits() {
        Arrays.stream(queues).flatMap(Arrays::stream).forEach(queue -> queue.limit(SendQueue.UNLIMITED));
    }

    private void travel(int from, int to, long[][] lastOfLane, int bytes, Runnable arrive) {
        if (cut[from][to] || bytes > frameBytesMax[from][to] || random.nextDouble() < conditions.lossShare) {
            return;
        }
        timeline.at(arrival(from, to, lastOfLane), arrive);
        if (conditions.repeatShare > 0 && random.nextDouble() < conditions.repeatShare) {
            timeline.at(arrival(from, to, lastOfLane), arrive);
        }
    }

    /** Sends a frame reliably and in order. Returns false if the link is cut. */
    boolean stream(int from, int to, Runnable arrive) {
        if (cut[from][to]) {
            return false;
        }
        lastArrival[from][to] = Math.max(lastArrival[from][to] + 1, timeline.now() + delay(from, to));
        timeline.at(lastArrival[from][to], arrive);
        return true;
    }

    /** Delays the next frames in one direction until that time, as TCP does during a short outage. */
    public void holdUntil(int from, int to, long time) {
        heldUntil[from][to] = Math.max(heldUntil[from][to], time);
        lastArrival[from][to] = Math.max(lastArrival[from][to], time);
        lastControlArrival[from][to] = Math.max(lastControlArrival[from][to], time);
    }

    /** Restores one direction. */
    public void restore(int from, int to) {
        cut[from][to] = false;
    }

    /** Cuts one direction. */
    public void cut(int from, int to) {
        cut[from][to] = true;
    }

    /** Drops larger frames in one direction. {@link #healAll} does not remove this limit. */
    public void dropLargeFrames(int from, int to, int bytesMax) {
        frameBytesMax[from][to] = bytesMax;
    }

    void allowAllFrameSizes() {
        for (int[] row : frameBytesMax) {
            Arrays.fill(row, ANY_SIZE);
        }
    }

    /** Cuts both directions. */
    public void partition(int a, int b) {
        cut(a, b);
        cut(b, a);
    }

    /** Whether neither direction is cut, or held back by {@link #holdUntil}. */
    boolean isPrompt(int a, int b) {
        return !cut[a][b] && !cut[b][a] && Math.max(heldUntil[a][b], heldUntil[b][a]) <= timeline.now();
    }

    boolean isCut(int from, int to) {
        return cut[from][to];
    }

    /** Cuts an endpoint off from the first {@code endpoints} endpoints. */
    public void isolate(int endpoint, int endpoints) {
        for (int other = 0; other < endpoints; other++) {
            if (other != endpoint) {
                partition(endpoint, other);
            }
        }
    }

    /** Restores both directions. */
    public void heal(int a, int b) {
        cut[a][b] = false;
        cut[b][a] = false;
    }

    /** Adds latency to all frames from and to an endpoint. */
    public void setExtraLatency(int endpoint, long nanos) {
        remoteNanos[endpoint] = nanos;
    }

    /** Spreads the machines over regions with these one-way latencies, which {@link #healAll} leaves as they are. */
    public void setRegions(long[][] oneWayNanos) {
        regionNanos = oneWayNanos;
    }

    /** Puts a client on the machine of a node, so that frames between them take almost no time. */
    public void moveTo(int endpoint, int node) {
        hosts[endpoint] = node;
    }

    /** Restores all links, and removes all extra latency. */
    public void healAll() {
        Arrays.fill(remoteNanos, 0);
        for (boolean[] row : cut) {
            Arrays.fill(row, false);
        }
    }

    /** Returns when the last delay by {@link #holdUntil} ends. */
    long heldUntil() {
        return Arrays.stream(heldUntil).flatMapToLong(Arrays::stream).max().orElse(0);
    }

    private long arrival(int from, int to, long[][] lastOfLane) {
        long arrival = timeline.now() + delay(from, to);
        if (conditions.ordered) {
            arrival = Math.max(arrival, lastOfLane[from][to] + 1);
            lastOfLane[from][to] = arrival;
        }
        return arrival;
    }

    private long delay(int from, int to) {
        if (from != to && hosts[from] == hosts[to]) {
            return LOOPBACK_NANOS;
        }
        long span = conditions.delayNanosMax - conditions.delayNanosMin + 1;
        long delay = conditions.delayNanosMin + random.nextLong(span) + remoteNanos[from] + remoteNanos[to];
        delay += regionNanos[hosts[from] % regionNanos.length][hosts[to] % regionNanos.length];
        if (conditions.slowShare > 0 && random.nextDouble() < conditions.slowShare) {
            delay += random.nextLong(conditions.slowNanosMax + 1);
        }
        return delay;
    }
}
