package io.tenure.raft;

import io.tenure.raft.lease.ClockDrift;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Parameters of a test's nodes: the `lan` profile unless said otherwise. */
final class Tuning {
    final int nodes;
    long electionMinMillis = 400;
    long electionMaxMillis = 700;
    long heartbeatMillis = 50;
    long leaseMillis = 350;
    /** Clocks have no drift by default, so that tests can assert exact durations. */
    double drift;

    boolean strict;
    boolean quorumReads;
    boolean choosesTiming;
    long diskDeadlineMillis = 300;
    boolean fastFailover;
    int batchBytesMax = 4096;
    long inflightBytesMax = 16_384;
    long uncommittedBytesMax = 1 << 20;
    long logWindowBytesMax = 1 << 20;
    long snapshotBytesPerSecondMax = 1 << 30;
    int limboKeysMax = 100;

    private final Map<Integer, Long> leaseMillisOf = new HashMap<>();

    private Tuning(int nodes) {
        this.nodes = nodes;
    }

    static Tuning of(int nodes) {
        return new Tuning(nodes);
    }

    Tuning leaseMillis(long millis) {
        leaseMillis = millis;
        return this;
    }

    /** One node's leases are shorter or longer than the others'. */
    Tuning leaseMillisOf(int node, long millis) {
        leaseMillisOf.put(node, millis);
        return this;
    }

    Tuning electionMillis(long min, long max) {
        electionMinMillis = min;
        electionMaxMillis = max;
        return this;
    }

    Tuning auto() {
        choosesTiming = true;
        return this;
    }

    Tuning drift(double rho) {
        drift = rho;
        return this;
    }

    Tuning quorumReads() {
        quorumReads = true;
        return this;
    }

    Tuning strict() {
        strict = true;
        return this;
    }

    Tuning batchBytesMax(int bytes) {
        batchBytesMax = bytes;
        return this;
    }

    Tuning inflightBytesMax(long bytes) {
        inflightBytesMax = bytes;
        return this;
    }

    Tuning uncommittedBytesMax(long bytes) {
        uncommittedBytesMax = bytes;
        return this;
    }

    Tuning logWindowBytesMax(long bytes) {
        logWindowBytesMax = bytes;
        return this;
    }

    Tuning limboKeysMax(int keys) {
        limboKeysMax = keys;
        return this;
    }

    List<Integer> voters() {
        return IntStream.range(0, nodes).boxed().toList();
    }

    Parameters parametersOf(int node) {
        return new Parameters(
                node,
                Configuration.ofVoters(voters()),
                new Timing(
                        nanos(heartbeatMillis),
                        leaseMillisOf.getOrDefault(node, leaseMillis),
                        nanos(electionMinMillis),
                        nanos(electionMaxMillis)),
                choosesTiming ? Parameters.TimingMode.AUTO : Parameters.TimingMode.OTHER,
                fastFailover,
                new ClockDrift(drift),
                strict,
                quorumReads,
                nanos(diskDeadlineMillis),
                batchBytesMax,
                inflightBytesMax,
                uncommittedBytesMax,
                logWindowBytesMax,
                snapshotBytesPerSecondMax,
                limboKeysMax,
                Parameters.SENT_MAX);
    }

    static long nanos(long millis) {
        return millis * 1_000_000;
    }
}
