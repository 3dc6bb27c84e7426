package io.tenure.bench.fault.scenarios;

import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ProcessCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** The statements that a node adds to its dump.txt from some moment on. */
final class DumpWatch {
    private static final Pattern LEADERSHIP_LINE =
            Pattern.compile("(?i)election|became|stepping|vote|old leader|NO-OP");

    private final ProcessCluster cluster;
    private final int id;
    private final int skip;

    private DumpWatch(ProcessCluster cluster, int id, int skip) {
        this.cluster = cluster;
        this.id = id;
        this.skip = skip;
    }

    static DumpWatch fromStart(ProcessCluster cluster, int id) {
        return new DumpWatch(cluster, id, 0);
    }

    static DumpWatch fromNow(ProcessCluster cluster, int id) {
        return new DumpWatch(cluster, id, fromStart(cluster, id).all().size());
    }

    private List<String> all() {
        try {
            return cluster.dump(id);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the lines that have been added so far. */
    List<String> lines() {
        List<String> all = all();
        return all.subList(Math.min(skip, all.size()), all.size());
    }

    /**
     * Waits until these statements appear in this order, possibly with others between them. Returns them for the
     * report.
     */
    List<String> await(Duration timeout, String... statements) throws InterruptedException {
        Await.until(
                timeout,
                () -> missing(statements) == null,
                () -> "\"" + missing(statements) + "\" in dump.txt of node " + id
                        + ", whose lines about leadership are: "
                        + lines().stream().filter(LEADERSHIP_LINE.asPredicate()).toList() + cluster.describe());
        List<String> evidence = new ArrayList<>();
        for (String statement : statements) {
            evidence.add("node " + id + " dump.txt: " + statement);
        }
        return evidence;
    }

    /** Returns the first statement that has not appeared in order, or null if all have. */
    private String missing(String... statements) {
        int found = 0;
        for (String line : lines()) {
            if (found < statements.length && line.equals(statements[found])) {
                found++;
            }
        }
        return found == statements.length ? null : statements[found];
    }
}
