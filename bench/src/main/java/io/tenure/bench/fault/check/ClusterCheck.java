package io.tenure.bench.fault.check;

import io.tenure.bench.harness.process.LogArchive;
import io.tenure.bench.harness.process.LogText;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.bench.harness.process.SnapshotText;
import io.tenure.history.History;
import io.tenure.history.Linearizability;
import io.tenure.history.Verdict;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** Checks the clients' history against the files of an idle cluster. */
public final class ClusterCheck {
    /** Describes a passed check to the user. */
    public static final String PASSED =
            "the history is linearizable, each acknowledged write is in the log once, and all logs are equal.";

    private ClusterCheck() {}

    /**
     * Waits until all nodes have caught up, and returns the violations of these rules: all logs are equal, each
     * acknowledged write is logged once, no write is duplicated or invented, each snapshot matches the log, and the
     * history is linearizable.
     *
     * @param archive has the log segments that the nodes may have deleted
     * @param history must contain every write that the cluster has received
     */
    public static List<String> problems(ProcessCluster cluster, LogArchive archive, History history, Duration timeout)
            throws IOException, InterruptedException {
        return problems(cluster, archive, history, timeout, key -> false, log -> List.of());
    }

    /**
     * Checks a cluster that has also received writes which are not in the history.
     *
     * @param otherKeys selects the keys that the history does not cover
     * @param otherCheck returns the violations for those keys, given the whole log
     */
    public static List<String> problems(
            ProcessCluster cluster,
            LogArchive archive,
            History history,
            Duration timeout,
            Predicate<String> otherKeys,
            Function<LogText, List<String>> otherCheck)
            throws IOException, InterruptedException {
        List<String> problems = new ArrayList<>();
        try {
            cluster.awaitEqual(timeout);
        } catch (IllegalStateException e) {
            problems.add(e.getMessage());
        }
        LogText log = archive.whole(problems);
        problems.addAll(LogAudit.of(history, log, otherKeys));
        problems.addAll(otherCheck.apply(log));
        List<String> lines = log.lines();
        for (int id : cluster.ids()) {
            Optional<SnapshotText> snapshot = cluster.snapshot(id);
            String difference = snapshot.isPresent() ? snapshot.get().difference(lines) : null;
            if (difference != null) {
                problems.add("snapshot.txt of node " + id + " does not match the log: " + difference);
            }
        }
        Verdict verdict = Linearizability.STANDARD.check(history);
        if (!verdict.isGood()) {
            problems.add("the history is not linearizable: " + verdict);
        }
        return problems;
    }
}
