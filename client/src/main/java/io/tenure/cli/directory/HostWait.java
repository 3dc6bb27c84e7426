package io.tenure.cli.directory;

import com.google.protobuf.ByteString;
import io.tenure.cli.common.Invocation;
import io.tenure.cli.common.TransferFailure;
import io.tenure.cli.keys.KeyAnswers;
import io.tenure.cli.terminal.Deadline;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.NotDoneException;
import io.tenure.client.Scan;
import io.tenure.client.TenureClient;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * {@code kv import --wait-for}. Other keys of the prefix, such as registered services, may change meanwhile, so a host
 * may report any state that the prefix has had since the job saw its tree.
 */
final class HostWait {
    private static final int DIGESTS_MAX = 100_000;

    private final Invocation kv;
    private final TenureClient client;
    private final String prefix;
    private final String reportPrefix;
    private final Set<String> digests = new LinkedHashSet<>();
    private final Set<String> loaded = new TreeSet<>();

    /** What to print about each host that has not loaded the tree. */
    private final Map<String, String> problems = new TreeMap<>();

    /** Those of them that may still load it. */
    private final Set<String> awaited = new TreeSet<>();

    /** An older report with the same digest is stale: its host has yet to see the states in between. */
    private long revisionMin;

    /** Reads the reports, so that a missing right is found before the import, and a host that dies of it is named. */
    HostWait(Invocation kv, TenureClient client, String prefix, String reportPrefix) {
        this.kv = kv;
        this.client = client;
        this.prefix = prefix;
        this.reportPrefix = reportPrefix;
        readReports();
    }

    /** Returns whether all hosts have loaded the tree. The predicate tests a key that has changed since. */
    boolean await(StoredTree tree, long writtenRevision, Predicate<ByteString> differs, Duration timeout) {
        revisionMin = tree.values.values().stream()
                .mapToLong(StoredTree.Value::revision)
                .reduce(writtenRevision, Math::max);
        digests.add(tree.digest.hex());
        Deadline end = Deadline.after(timeout);
        Set<ByteString> changed = new HashSet<>();
        String printed = "";
        do {
            try {
                if (!printed.isEmpty()) {
                    follow(tree, changed);
                }
                Optional<ByteString> replaced = changed.stream().filter(differs).findAny();
                if (replaced.isPresent()) {
                    kv.err()
                            .println("kv: the tree was replaced: another client changed "
                                    + KeyAnswers.quote(replaced.get().toStringUtf8()));
                    return false;
                }
                changed.clear();
                readReports();
            } catch (NotDoneException e) {
                if (Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                kv.printError("the reports cannot be read: " + TransferFailure.reason(e));
            }
            String progress =
                    loaded.size() + " of " + (loaded.size() + problems.size()) + " hosts have loaded the files"
                            + (awaited.isEmpty() ? "" : "; waiting for " + FileTree.quote(awaited));
            if (!progress.equals(printed)) {
                kv.err().println("kv: " + progress);
            }
            printed = progress;
        } while (!awaited.isEmpty() && !end.hasPassed());
        problems.forEach((host, problem) -> kv.err().println("kv: host " + KeyAnswers.quote(host) + " " + problem));
        if (problems.isEmpty() && loaded.isEmpty()) {
            kv.err().println("kv: no host reports to " + KeyAnswers.quote(reportPrefix) + "; export with --report");
        }
        return problems.isEmpty() && !loaded.isEmpty();
    }

    /** Waits for changes of the prefix, for about a second at most. */
    private void follow(StoredTree tree, Set<ByteString> changed) {
        for (KeyEntry entry : tree.watch.next().entries()) {
            tree.apply(entry);
            changed.add(ByteString.copyFrom(entry.keyBytes()));
            if (digests.add(tree.digest.hex()) && digests.size() > DIGESTS_MAX) {
                digests.remove(digests.iterator().next());
            }
        }
    }

    private void readReports() {
        List<KeyEntry> entries = client.scanAll(Scan.of(KeyRange.prefix(reportPrefix)))
                .filter(entry -> entry.hasTimeToLive() && entry.isKeyText())
                .toList();
        awaited.forEach(host -> problems.put(host, "vanished: its exporter has stopped, or is cut off"));
        awaited.clear();
        for (KeyEntry entry : entries) {
            String host = entry.key().substring(reportPrefix.length());
            HostReport report = HostReport.parse(entry.valueBytes());
            if (report == null || !prefix.equals(report.prefix())) {
                problems.put(host, "does not report on this prefix; give each prefix its own reports");
            } else if (report.revision() < revisionMin || !digests.contains(report.digest())) {
                if (!loaded.contains(host)) {
                    awaited.add(host);
                    problems.put(host, "timed out; its last report is " + report.toJson());
                }
            } else if (report.state().equals(HostReport.LOADED)) {
                loaded.add(host);
                problems.remove(host);
            } else {
                loaded.remove(host);
                problems.put(host, report.state() + ": " + report.reason());
            }
        }
    }
}
