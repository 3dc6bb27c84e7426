package io.tenure.bench.fault.clients;

import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.client.TenureClient;
import io.tenure.client.TenureException;
import io.tenure.client.TransferResult;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** The phases of {@link ClientsCommand}. Each prints what it has cost, and is checked against its limits. */
final class FleetRun {
    private static final Duration TIME_TO_LIVE = Duration.ofSeconds(15);
    private static final Duration FAILOVER_MAX = Duration.ofSeconds(10);
    private static final Duration COLD_FAILOVER_MAX = Duration.ofSeconds(15);
    private static final Duration STILL_COLD_MAX = Duration.ofSeconds(5);
    private static final Duration OUTAGE_MAX = Duration.ofSeconds(60);
    private static final Duration START_MAX = Duration.ofSeconds(60);
    private static final Duration RECONNECT_WINDOW = Duration.ofSeconds(15);
    private static final int RECONNECTS_PERCENT_MAX = 30;
    private static final Duration SECOND = Duration.ofSeconds(1);

    private interface Phase {
        void run() throws IOException, InterruptedException;
    }

    private record Outcome(long terms, long failedCalls, long handshakes, int lostLocks) {}

    private final ProcessCluster cluster;
    private final TenureClient root;
    private final Fleet fleet;
    private final Optional<Balancer> balancer;
    private final Duration settleTimeMax;
    private final NodeCosts costs;
    private final List<String> problems = new ArrayList<>();
    private ProcessCluster.Leader leader;

    /** The name of the current phase, and the registrations and locks that were lost in it. */
    private String name = "start";

    private long expired;
    private int lostLocks;

    FleetRun(
            ProcessCluster cluster,
            TenureClient root,
            Fleet fleet,
            Optional<Balancer> balancer,
            Duration settleTimeMax) {
        this.cluster = cluster;
        this.root = root;
        this.fleet = fleet;
        this.balancer = balancer;
        this.settleTimeMax = settleTimeMax;
        costs = new NodeCosts(cluster);
    }

    static void start(ProcessCluster cluster, Collection<Integer> ids) throws IOException, InterruptedException {
        for (int id : ids) {
            cluster.start(id);
            CpuPriorities.lowerNode(cluster.process(id).pid());
        }
    }

    /** Returns the violations. */
    List<String> run(int clients, int atOnce, int watchers, List<Event> events)
            throws IOException, InterruptedException {
        try {
            awaitSteadyLeader();
            costs.sample();
            boolean startsTogether = events.contains(Event.START);
            requireTerms(0, withoutExpiry(startsTogether ? Event.START.toString() : "register", () -> {
                if (startsTogether) {
                    startTogether(clients, watchers);
                } else {
                    fleet.register(clients, atOnce, TIME_TO_LIVE);
                    fleet.watch(watchers);
                }
                fleet.keepCalling();
                settle();
            }));
            for (Event event : events.subList(startsTogether ? 1 : 0, events.size())) {
                recoverBefore(event);
                Retries.IdleWrite write = Retries.write(root);
                run(event);
                Optional<String> problem = write.retry(root);
                report(problem.isEmpty(), problem.orElse("the retry of an idle client got its first result"));
            }
        } catch (IllegalStateException | TenureException | CompletionException e) {
            problems.add(name + ": " + e.getMessage());
        }
        return problems;
    }

    /** Three JVMs that start on the same cores can cause elections, before there is any client to blame. */
    private void awaitSteadyLeader() throws InterruptedException {
        for (int steadySeconds = 0, seconds = 0; steadySeconds < 5 && seconds < settleTimeMax.toSeconds(); seconds++) {
            Await.pause(SECOND);
            ProcessCluster.Leader current = cluster.awaitLeader(Await.TIMEOUT);
            steadySeconds = current.equals(leader) ? steadySeconds + 1 : 0;
            leader = current;
        }
    }

    private void startTogether(int clients, int watchers) throws InterruptedException {
        long handshakesBefore = costs.handshakes();
        reportTime("all were registered", fleet.startTogether(clients, watchers, TIME_TO_LIVE), START_MAX);
        costs.sample();
        print("until then, " + fleet.failedCalls() + " calls failed, and the nodes report "
                + (costs.handshakes() - handshakesBefore) + " handshakes");
    }

    private void run(Event event) throws IOException, InterruptedException {
        String label = event.toString();
        switch (event) {
            case START -> throw new IllegalArgumentException("the clients have already started");
            case PAUSE -> requireTerms(1, withoutExpiry(label, () -> failOver(() -> cluster.pause(leader.id()))));
            case KILL -> requireTerms(1, withoutExpiry(label, () -> failOver(() -> cluster.kill(leader.id()))));
            case COLD -> withoutExpiry(label, this::electColdNode);
            case ROLLING -> {
                long failed = withoutExpiry(label, this::restartInTurn).failedCalls();
                require(failed == 0, failed + " calls failed");
            }
            case OUTAGE -> {
                long handshakes = measure(label, this::restartAll).handshakes();
                long needed = fleet.neededConnections(cluster.ids().size());
                report(
                        handshakes > 0 && handshakes <= 2 * needed,
                        "the nodes report " + handshakes + " handshakes for " + needed + " needed connections");
            }
        }
    }

    private void recoverBefore(Event event) throws IOException, InterruptedException {
        for (int id : cluster.ids()) {
            boolean isPaused = cluster.process(id).isPaused();
            if (isPaused || (!cluster.isRunning(id) && event != Event.COLD)) {
                requireTerms(0, withoutExpiry(isPaused ? "resume" : "restart", () -> {
                    if (isPaused) {
                        cluster.resume(id);
                    } else {
                        start(cluster, List.of(id));
                    }
                    cluster.awaitCaughtUp(id, Await.TIMEOUT);
                    long caughtUpNanos = System.nanoTime();
                    settle();
                    // Otherwise, clients that reconnect sooner would meet the next event while this node is still busy.
                    Await.pause(TIME_TO_LIVE.minus(since(caughtUpNanos)));
                }));
            }
        }
    }

    /** Gives the clients time to open their spare connections. */
    private void settle() throws InterruptedException {
        // Behind a balancer, only clients that renew keys need spares, and chance may keep a few from some node.
        int wanted = balancer.isPresent() ? fleet.instanceCount() - fleet.instanceCount() / 100 : fleet.size();
        long startNanos = System.nanoTime();
        long fewest;
        do {
            Await.pause(SECOND);
            fewest = Collections.min(costs.sample());
        } while (fewest < wanted && since(startNanos).compareTo(settleTimeMax) < 0);
        if (balancer.isPresent()) {
            print("after " + since(startNanos).toSeconds() + " s, each node has at least " + fewest + " of " + wanted
                    + " awaited connections");
        }
    }

    private void failOver(Phase fault) throws IOException, InterruptedException {
        Optional<CompletableFuture<Long>> reconnects = balancer.map(FleetRun::countReconnects);
        fleet.takeSlowestRead();
        long startNanos = System.nanoTime();
        fault.run();
        awaitRecovery(startNanos, FAILOVER_MAX);
        reconnects.map(CompletableFuture::join).ifPresent(this::reportReconnects);
    }

    /** Counts on another thread, because the recovery may last longer than the window. */
    private static CompletableFuture<Long> countReconnects(Balancer balancer) {
        long before = balancer.acceptedConnections();
        return CompletableFuture.supplyAsync(
                () -> balancer.acceptedConnections() - before,
                CompletableFuture.delayedExecutor(RECONNECT_WINDOW.toMillis(), TimeUnit.MILLISECONDS));
    }

    private void reportReconnects(long count) {
        long limit = (long) fleet.clientCount() * RECONNECTS_PERCENT_MAX / 100;
        report(
                count <= limit,
                "the balancer accepted " + count + " new connections in " + RECONNECT_WINDOW.toSeconds()
                        + " s; the limit is " + limit);
        print("the slowest read took " + fleet.takeSlowestRead().toMillis() + " ms");
    }

    private void awaitRecovery(long startNanos, Duration limit) throws InterruptedException {
        fleet.awaitService();
        reportTime("all were served", since(startNanos), limit);
        // TTLs stop during an election, so only after this time has every key been renewed or lost.
        Await.pause(TIME_TO_LIVE);
    }

    private void electColdNode() throws IOException, InterruptedException {
        // With a long timeout, a retry would move leadership back after the cold node has lost it.
        try (TenureClient operator = root.connectAnother(root.options().withTimeout(SECOND))) {
            electColdNode(operator);
        }
    }

    private void electColdNode(TenureClient operator) throws IOException, InterruptedException {
        int cold = cluster.ids().stream()
                .filter(id -> id != leader.id())
                .min(Comparator.comparing(cluster::isRunning))
                .orElseThrow();
        if (cluster.isRunning(cold)) {
            cluster.kill(cold);
        }
        start(cluster, List.of(cold));
        // A response would come only after most clients have connected.
        cluster.await("the client port of node " + cold, () -> isListening(cold));
        long upNanos = System.nanoTime();
        Await.pause(SECOND);
        long startNanos;
        do {
            if (since(upNanos).compareTo(Await.TIMEOUT) > 0) {
                throw new IllegalStateException("node " + cold + " did not become the leader. " + cluster.describe());
            }
            startNanos = System.nanoTime();
        } while (!transferTo(cold, operator));
        reportTime("node " + cold + " opened its port, and was the leader", since(upNanos), STILL_COLD_MAX);
        awaitRecovery(startNanos, COLD_FAILOVER_MAX);
    }

    private boolean isListening(int id) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), cluster.clientPort(id))) {
            return socket.isConnected();
        } catch (IOException e) {
            return false; // It is still starting.
        }
    }

    /** Also asks the old leader, because the caller of the transfer may have to wait behind all other clients. */
    private boolean transferTo(int id, TenureClient operator) throws InterruptedException {
        CompletableFuture<TransferResult> transfer = operator.transferAsync(id);
        BooleanSupplier leads = () -> cluster.report(leader.id())
                .filter(status -> status.getLeaderId() == id)
                .isPresent();
        cluster.await("the transfer to node " + id, () -> transfer.isDone() || leads.getAsBoolean());
        return !transfer.isCompletedExceptionally() || leads.getAsBoolean();
    }

    /** As in an upgrade, the leader is last, and each node only has to catch up before the next one stops. */
    private void restartInTurn() throws IOException, InterruptedException {
        long servedNanos = System.nanoTime();
        for (int id : cluster.ids().stream()
                .sorted(Comparator.comparing(each -> each == leader.id()))
                .toList()) {
            costs.sample();
            long startNanos = System.nanoTime();
            cluster.stop(id);
            fleet.awaitService();
            servedNanos = System.nanoTime();
            print("all were served " + since(startNanos).toMillis() + " ms after SIGTERM to node " + id);
            start(cluster, List.of(id));
            cluster.awaitCaughtUp(id, Await.TIMEOUT);
        }
        Await.pause(TIME_TO_LIVE.minus(since(servedNanos)));
    }

    private void restartAll() throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        for (int id : cluster.ids()) {
            cluster.kill(id);
        }
        start(cluster, cluster.ids());
        fleet.awaitService();
        Duration registered = since(startNanos);
        print("all were served after " + registered.toMillis() + " ms");
        lostLocks = fleet.takeLostLocks();
        print("the " + lostLocks + " locks that were lost until then were held again after "
                + since(startNanos).toMillis() + " ms");
        // The keys survive the restart, so their owners are known to be back only after a whole TTL without a loss.
        while (since(startNanos).minus(registered).compareTo(TIME_TO_LIVE) < 0
                && registered.compareTo(Await.TIMEOUT) < 0) {
            boolean wasIncomplete = fleet.missing() > 0;
            long lost = fleet.takeExpired();
            expired += lost;
            if (wasIncomplete || lost > 0) {
                registered = since(startNanos);
            }
            Await.pause(SECOND);
        }
        reportTime("all were registered", registered, OUTAGE_MAX);
        settle();
    }

    private Outcome withoutExpiry(String label, Phase phase) throws IOException, InterruptedException {
        Outcome outcome = measure(label, phase);
        require(expired == 0, expired + " registrations expired");
        require(outcome.lostLocks() == 0, outcome.lostLocks() + " locks were lost");
        return outcome;
    }

    private Outcome measure(String label, Phase phase) throws IOException, InterruptedException {
        name = label;
        expired = 0;
        lostLocks = 0;
        Optional<TcpCounts> tcpBefore = TcpCounts.read();
        long startNanos = System.nanoTime();
        Duration ownCpuBefore = ownCpuTime();
        Duration nodesCpuBefore = costs.cpuTime();
        long handshakesBefore = costs.handshakes();
        long termBefore = leader.term();
        phase.run();
        leader = cluster.awaitLeader(Await.TIMEOUT);
        expired += fleet.takeExpired();
        List<Long> connections = costs.sample();
        Outcome outcome = new Outcome(
                leader.term() - termBefore,
                fleet.takeFailedCalls(),
                costs.handshakes() - handshakesBefore,
                lostLocks + fleet.takeLostLocks());
        print(expired + " expired, " + outcome.lostLocks() + " locks lost, " + outcome.terms() + " new terms, leader "
                + leader.id() + ", "
                + outcome.failedCalls() + " failed calls, " + outcome.handshakes() + " handshakes, open connections "
                + connections);
        Duration took = since(startNanos);
        print("took " + took.toSeconds() + " s, CPU of the clients "
                + ownCpuTime().minus(ownCpuBefore).toSeconds() + " s and of the nodes "
                + costs.cpuTime().minus(nodesCpuBefore).toSeconds() + " s"
                + TcpCounts.read()
                        .map(after -> ", " + after.describeSince(tcpBefore.orElseThrow(), took.toMillis() / 1e3))
                        .orElse(""));
        long forgotten = fleet.takeForgottenWrites();
        require(forgotten == 0, forgotten + " writes stay unknown, because their request IDs were forgotten");
        require(fleet.missing() == 0, fleet.missing() + " clients are not registered");
        return outcome;
    }

    private void requireTerms(int expected, Outcome outcome) {
        require(outcome.terms() == expected, outcome.terms() + " new terms instead of " + expected);
    }

    private void reportTime(String what, Duration took, Duration limit) {
        report(
                took.compareTo(limit) <= 0,
                what + " after " + took.toMillis() + " ms; the limit is " + limit.toSeconds() + " s");
    }

    private void report(boolean isGood, String finding) {
        print(finding);
        require(isGood, finding);
    }

    private void require(boolean isGood, String problem) {
        if (!isGood) {
            problems.add(name + ": " + problem);
        }
    }

    private void print(String line) {
        System.out.println(name + ": " + line);
    }

    private static Duration since(long startNanos) {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    private static Duration ownCpuTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
    }
}
