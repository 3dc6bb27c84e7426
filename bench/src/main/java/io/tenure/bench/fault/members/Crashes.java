package io.tenure.bench.fault.members;

import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.LogText;
import io.tenure.bench.harness.process.NodeEnvironment;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.bench.harness.relay.Cut;
import io.tenure.bench.harness.relay.LinkConditions;
import io.tenure.bench.harness.relay.RelayNet;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * Replaces one member after another with {@code join --replaces}, and kills nodes at a different step each time. The
 * links between the nodes are slow until the step shows in their files, and are then cut, so that the change cannot go
 * on before the kill.
 */
public final class Crashes {
    /**
     * Settings under which logs are compacted soon and a snapshot transfer takes a second or more, so that a kill can
     * interrupt it.
     */
    public static final List<String> SETTINGS = List.of(
            "profile: geo",
            "limits: {segmentBytes: 64 KiB, batchBytesMax: 16 KiB}",
            "snapshots: {everyLogBytes: 64 KiB, keepLogBytes: 64 KiB, bytesPerSecondMax: 128 KiB}");

    private static final double WRITES_PER_SECOND = 300;
    private static final LinkConditions SLOW = LinkConditions.delayed(Duration.ofMillis(150));
    private static final int ATTEMPTS_MAX = 3;
    private static final String NODES = "nodes";

    /** The steps of a membership change, in their order. */
    public enum Step {
        LEARNER_LINE,
        SNAPSHOT_TRANSFER,
        JOINT_LINE,
        FINAL_LINE
    }

    /** The nodes that are killed. */
    public enum Victim {
        /** The leader stays down until its successor has completed the change. */
        LEADER,
        NEW_NODE,
        ALL
    }

    /** The member that the new node replaces. */
    public enum Replaced {
        FOLLOWER,
        LEADER
    }

    /** One replacement with one kill. */
    public record Case(Step step, Victim victim, Replaced replaced) {}

    private final ProcessCluster cluster;
    private final LoadedCluster loaded;
    private final RelayNet net;
    private final Consumer<String> progress;

    private Crashes(ProcessCluster cluster, LoadedCluster loaded, RelayNet net, Consumer<String> progress) {
        this.cluster = cluster;
        this.loaded = loaded;
        this.net = net;
        this.progress = progress;
    }

    /**
     * Runs the cases on one cluster, and returns the violations. A case is repeated if its kill misses the intended
     * step.
     *
     * @throws IllegalStateException if a change is not completed in time
     */
    public static List<String> run(ClusterPlan plan, List<Case> cases, Consumer<String> progress)
            throws IOException, InterruptedException {
        try (RelayNet net = new RelayNet(1);
                ProcessCluster cluster = new ProcessCluster(plan, new NodeEnvironment() {
                    @Override
                    public int peerPort(int from, int to, int peerPort) throws IOException {
                        // Older nodes reach a new one directly, but it responds through a relay.
                        return net.open(NODES, "to " + NODES, peerPort);
                    }
                });
                LoadedCluster loaded = new LoadedCluster(cluster, WRITES_PER_SECOND)) {
            Crashes crashes = new Crashes(cluster, loaded, net, progress);
            List<String> problems = new ArrayList<>();
            for (Case each : cases) {
                int attemptsLeft = ATTEMPTS_MAX;
                while (attemptsLeft > 0 && crashes.runCase(each) != each.step) {
                    attemptsLeft--;
                }
                if (attemptsLeft == 0) {
                    problems.add("no kill has hit the step of " + each);
                }
            }
            problems.addAll(loaded.finish(true, progress));
            return problems;
        }
    }

    /** Returns the step during which the nodes were actually killed. */
    private Step runCase(Case wanted) throws IOException, InterruptedException {
        if (wanted.step == Step.SNAPSHOT_TRANSFER) {
            cluster.await("compacted logs", () -> cluster.ids().stream().allMatch(this::isCompacted));
        }
        loaded.awaitWrites(0.2);
        List<Integer> before = loaded.leaderLast();
        int old = before.get(wanted.replaced == Replaced.LEADER ? before.size() - 1 : 0);
        int added = cluster.addNode("--replaces", Integer.toString(old));
        net.set(NODES, "to " + NODES, SLOW);
        cluster.start(added);
        cluster.await("the step " + wanted.step, () -> hasReached(wanted.step, added));
        net.set(NODES, "to " + NODES, SLOW.with(Cut.HOLD));
        List<Integer> victims = victims(wanted.victim, added);
        victims.forEach(id -> cluster.process(id).destroy());
        for (int id : victims) {
            cluster.kill(id);
        }
        Step hit = latestStep(added);
        List<Integer> holders = holders(hit, added);
        long killedAt = System.nanoTime();
        net.heal();
        complete(wanted.victim == Victim.LEADER ? List.of() : victims, old);
        progress.accept(String.format(
                Locale.ROOT,
                "%d replaces %s %d: killed %-8s %-12s at %-17s (in the files of %s%s); complete after %.1f s",
                added,
                words(wanted.replaced),
                old,
                words(wanted.victim),
                victims,
                words(hit),
                holders,
                hit == wanted.step ? "" : "; MISSED " + words(wanted.step),
                (System.nanoTime() - killedAt) / 1e9));
        return hit;
    }

    private List<Integer> victims(Victim victim, int added) throws InterruptedException {
        return switch (victim) {
            case LEADER -> List.of(loaded.leader());
            case NEW_NODE -> List.of(added);
            case ALL -> cluster.ids();
        };
    }

    private void complete(List<Integer> restarted, int old) throws IOException, InterruptedException {
        for (int id : restarted) {
            cluster.start(id);
        }
        loaded.retireOnceReplaced(old);
        for (int id : cluster.ids()) {
            if (!cluster.isRunning(id)) {
                cluster.start(id);
            }
            cluster.awaitCaughtUp(id, Await.TIMEOUT);
        }
    }

    /**
     * Returns whether the membership change has reached this step. A change may need no snapshot. The wait for a
     * snapshot then ends at the joint configuration.
     */
    private boolean hasReached(Step step, int added) {
        return !holders(step, added).isEmpty()
                || (step == Step.SNAPSHOT_TRANSFER && hasReached(Step.JOINT_LINE, added));
    }

    private Step latestStep(int added) {
        Step latest = Step.LEARNER_LINE;
        for (Step step : Step.values()) {
            latest = holders(step, added).isEmpty() ? latest : step;
        }
        return latest;
    }

    /** Returns the nodes whose files show that the membership change has reached this step. */
    private List<Integer> holders(Step step, int added) {
        return cluster.ids().stream()
                .filter(id -> switch (step) {
                    case LEARNER_LINE -> logHas(id, " id=" + added + ",role=learner");
                    case SNAPSHOT_TRANSFER -> id == added && isReceivingSnapshot(id);
                    case JOINT_LINE -> logHas(id, " id=" + added + ",role=incoming");
                    case FINAL_LINE -> logHas(id, " id=" + added + ",role=voter");
                })
                .toList();
    }

    private boolean isReceivingSnapshot(int id) {
        return cluster.dataFolder(id).resolve("snapshot.in").toFile().length() > 0;
    }

    private boolean isCompacted(int id) {
        return log(id).firstIndex() > 1;
    }

    private boolean logHas(int id, String text) {
        return log(id).text().contains(text);
    }

    private LogText log(int id) {
        try {
            return cluster.log(id);
        } catch (NoSuchFileException e) {
            // The node has no directory yet, or has just renamed or deleted a file.
            return Files.isDirectory(cluster.dataFolder(id)) ? log(id) : new LogText("");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String words(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
