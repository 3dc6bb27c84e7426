package io.tenure.processes.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.api.redis.RespClient;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ClassArchive;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.bench.harness.process.Transfers;
import io.tenure.client.TenureClient;
import io.tenure.history.History;
import io.tenure.history.Linearizability;
import io.tenure.history.Operation;
import io.tenure.history.Operation.Outcome;
import io.tenure.history.Verdict;
import io.tenure.processes.redis.PipelineClient.RecordedReply;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three real processes with clients at the Redis port of each; the leader is killed, and then a node that forwards. */
final class RedisFailoverIT {
    private static final int NODES = 3;

    /**
     * This node is never killed and its timeout outlasts an election, so all its INCRs have a known outcome. The other
     * nodes time out sooner.
     */
    private static final int SURVIVOR = 0;

    private static final int PIPELINES_PER_PHASE = 30;
    private static final int READ_AT_ONCE = 100;

    @TempDir
    Path directory;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<PipelineClient, Integer> nodeOf = new HashMap<>();
    private final List<Future<Void>> running = new ArrayList<>();
    private RedisPorts ports;
    private ProcessCluster cluster;

    @BeforeEach
    void start() throws Exception {
        ports = new RedisPorts(NODES, id -> List.of("timeoutMillis: " + (id == SURVIVOR ? 25_000 : 200)));
        cluster = new ProcessCluster(ClassArchive.plan(NODES, directory, "lan"), ports);
        cluster.startAndAwaitLeader();
    }

    @AfterEach
    void stop() {
        nodeOf.keySet().forEach(PipelineClient::stop);
        threads.shutdownNow();
        cluster.close();
    }

    @Test
    void repliesStayLinearizableWhenNodesAreKilled() throws Exception {
        cluster.ids().forEach(this::startCallers);
        awaitSuccesses();
        int leader = leaderOtherThanSurvivor();
        awaitSuccesses();
        cluster.kill(leader);
        awaitSuccesses();
        cluster.start(leader);
        awaitSuccesses();
        cluster.kill(cluster.awaitLeader(Await.TIMEOUT).id() == 1 ? 2 : 1);
        awaitSuccesses();
        nodeOf.keySet().forEach(PipelineClient::stop);
        for (Future<Void> caller : running) {
            caller.get();
        }

        try (RespClient client = new RespClient(ports.of(SURVIVOR))) {
            checkRegisters(client);
            for (int id : cluster.ids()) {
                checkCounter(client, id);
            }
        }
    }

    private int leaderOtherThanSurvivor() throws InterruptedException {
        while (true) {
            int leader = cluster.awaitLeader(Await.TIMEOUT).id();
            if (leader != SURVIVOR) {
                return leader;
            }
            try (TenureClient client = TenureClient.connect(cluster.addresses())) {
                Transfers.retry(client::transfer);
            }
        }
    }

    private void startCallers(int id) {
        List<PipelineClient> callers = new ArrayList<>();
        for (int pipeline : List.of(1, 8)) {
            callers.add(new RegisterClient("node" + id + "-by" + pipeline, ports.of(id), pipeline, true));
        }
        // An unpipelined SET has its own code path. These clients keep some in flight whenever a node dies.
        for (int writer = 0; writer < 3; writer++) {
            callers.add(new RegisterClient("node" + id + "-writer" + writer, ports.of(id), 1, false));
        }
        // With many clients, the leader is likely to die between appending an INCR and replying.
        for (int pipeline : id == SURVIVOR ? List.of(1, 1, 1, 1, 1, 1, 4, 4) : List.of(1, 4)) {
            callers.add(new CountingClient("counter-" + id, ports.of(id), pipeline));
        }
        for (PipelineClient caller : callers) {
            nodeOf.put(caller, id);
            running.add(threads.submit(caller));
        }
    }

    /** Waits until every client of a running node has made progress. */
    private void awaitSuccesses() throws InterruptedException, ExecutionException {
        Map<PipelineClient, Long> wanted = new HashMap<>();
        nodeOf.forEach((caller, id) ->
                wanted.put(caller, cluster.isRunning(id) ? caller.successes() + PIPELINES_PER_PHASE : 0));
        Await.until(
                () -> {
                    boolean hasAll = wanted.keySet().stream().allMatch(one -> one.successes() >= wanted.get(one));
                    boolean hasFailed = running.stream().anyMatch(Future::isDone);
                    return hasAll || hasFailed;
                },
                () -> "answers for all clients. " + cluster.describe());
        for (Future<Void> caller : running) {
            if (caller.isDone()) {
                caller.get();
            }
        }
    }

    /** The history ends with a read of every key, so that no loss goes unseen. */
    private void checkRegisters(RespClient client) {
        History history = new History();
        callers(RegisterClient.class, -1).forEach(caller -> caller.operations().forEach(history::add));
        List<String[]> reads = history.operations().stream()
                .map(Operation::key)
                .distinct()
                .map(key -> new String[] {"GET", key})
                .toList();
        for (int from = 0; from < reads.size(); from += READ_AT_ONCE) {
            List<String[]> some = reads.subList(from, Math.min(reads.size(), from + READ_AT_ONCE));
            List<RecordedReply> responses = PipelineClient.exchange(client, some);
            assertThat(responses).allMatch(response -> response.outcome() == Outcome.OK);
            IntStream.range(0, some.size())
                    .forEach(i -> history.add(RegisterClient.operation("audit", some.get(i), responses.get(i))));
        }
        Verdict verdict = Linearizability.STANDARD.check(history);
        assertThat(verdict.isGood()).as(verdict.toString()).isTrue();
    }

    private void checkCounter(RespClient client, int id) throws IOException {
        List<Long> sums = new ArrayList<>();
        long lost = 0;
        long unknown = 0;
        for (CountingClient caller : callers(CountingClient.class, id)) {
            sums.addAll(caller.sums);
            lost += caller.lost;
            unknown += caller.unknown;
        }
        String what = "INCRs through node " + id + ": " + sums.size() + " with a sum, " + lost + " done without, "
                + unknown + " unknown";
        long counter = Long.parseLong(client.call("GET", "counter-" + id).replace("\"", ""));
        assertThat(counter).as(what).isBetween(sums.size() + lost, sums.size() + lost + unknown);
        assertThat(sums.size() - new HashSet<>(sums).size())
                .as("sums returned twice; " + what)
                .isZero();
        assertThat(sums.stream().filter(sum -> sum < 1 || sum > counter))
                .as("sums outside the counter's range; " + what)
                .isEmpty();
        if (id == SURVIVOR) {
            assertThat(unknown).as(what).isZero();
        }
    }

    /** Returns the clients of one node, or of all nodes if {@code id} is -1. */
    private <C extends PipelineClient> List<C> callers(Class<C> kind, int id) {
        return nodeOf.keySet().stream()
                .filter(caller -> kind.isInstance(caller) && (id < 0 || nodeOf.get(caller) == id))
                .map(kind::cast)
                .toList();
    }
}
