package io.tenure.bench.fault.clients;

import io.tenure.bench.process.Await;
import io.tenure.bench.process.ProcessCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The phases of {@link ClientsCommand}. Each prints what it has cost, and is checked for elections and expiries. */
final class FleetRun {
    static final int SERVED_SECONDS_MAX = 10;

    private static final Duration TIME_TO_LIVE = Duration.ofSeconds(15);

    /** Long enough for a registration to expire, and for the clients to give up their connections to a paused node. */
    private static final Duration PHASE = TIME_TO_LIVE.plusSeconds(1);

    private interface Phase {
        void run() throws IOException, InterruptedException;
    }

    private final ProcessCluster cluster;
    private final Fleet fleet;
    private final List<String> problems = new ArrayList<>();
    private ProcessCluster.Leader leader;
    private long expired;

    FleetRun(ProcessCluster cluster, Fleet fleet) {
        this.cluster = cluster;
        this.fleet = fleet;
    }

    /** Returns the violations. */
    List<String> run(int clients, int atOnce, int watchers, Duration settleTime)
            throws IOException, InterruptedException {
        leader = cluster.awaitLeader(Await.TIMEOUT);
        measure("register", () -> {
            fleet.register(clients, atOnce, TIME_TO_LIVE);
            fleet.watch(watchers);
        });
        measure("settle", () -> Await.pause(settleTime));
        measure("idle", () -> Await.pause(PHASE));
        int killed = leader.id();
        measure("kill", () -> failOver("kill", () -> cluster.kill(killed)));
        measure("restart", () -> {
            cluster.start(killed);
            cluster.awaitCaughtUp(killed, Await.TIMEOUT);
            Await.pause(settleTime);
        });
        int paused = leader.id();
        measure("pause", () -> failOver("pause", () -> cluster.pause(paused)));
        measure("resume", () -> {
            cluster.resume(paused);
            Await.pause(PHASE);
        });
        return problems;
    }

    private void failOver(String name, Phase fault) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        fault.run();
        fleet.awaitService(name);
        Duration took = Duration.ofNanos(System.nanoTime() - startNanos);
        String served = name + ": all clients were served again after " + took.toMillis() + " ms";
        System.out.println(served);
        if (took.toSeconds() >= SERVED_SECONDS_MAX) {
            problems.add(served);
        }
        leader = new ProcessCluster.Leader(leader.id(), leader.term() + 1); // The fault itself needs one election.
        Await.pause(PHASE.minus(took));
    }

    private void measure(String name, Phase phase) throws IOException, InterruptedException {
        Optional<TcpCounts> before = TcpCounts.read();
        long startNanos = System.nanoTime();
        Duration cpuBefore = ownCpuTime();
        phase.run();
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        System.out.printf(
                Locale.ROOT,
                "%s: %.0f s, the clients used %.0f%% of a core%s%n",
                name,
                seconds,
                ownCpuTime().minus(cpuBefore).toMillis() / seconds / 10,
                TcpCounts.read()
                        .map(after -> ", " + after.describeSince(before.orElseThrow(), seconds))
                        .orElse(""));
        check(name);
    }

    private void check(String name) throws InterruptedException {
        long expectedTerm = leader.term();
        leader = cluster.awaitLeader(Await.TIMEOUT);
        if (leader.term() != expectedTerm) {
            problems.add(name + ": the term is " + leader.term() + " instead of " + expectedTerm);
        }
        long expiredBefore = expired;
        expired = fleet.expired();
        if (expired > expiredBefore) {
            problems.add(name + ": " + (expired - expiredBefore) + " registrations expired");
        }
    }

    private static Duration ownCpuTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
    }
}
