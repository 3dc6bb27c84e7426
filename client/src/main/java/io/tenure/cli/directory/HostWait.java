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
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Predicate;

/**
 * {@code kv import --wait-for}. Other keys of the prefix, such as registered services, may change meanwhile, so a host
 * may report any state that the prefix has had since the job saw its tree.
 */
final class HostWait {
    private static final int DIGESTS_MAX = 100_000;

    private final Invocation kv;
    private final TenureClient client;
    private final String reportPrefix;
    private final Set<String> digests = new LinkedHashSet<>();
    private final HostStates hosts;

    /** The changes that have yet to be compared with the tree, which can need a read that fails. */
    private final Queue<KeyEntry> changes = new ArrayDeque<>();

    /** An older report with the same digest is stale: its host has yet to see the states in between. */
    private long revisionMin;

    /** Reads the reports, so that a missing right is found before the import, and a host that dies of it is named. */
    HostWait(Invocation kv, TenureClient client, String prefix, String reportPrefix) {
        this.kv = kv;
        this.client = client;
        hosts = new HostStates(prefix);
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
        boolean isFirst = true;
        String printed = "";
        do {
            try {
                if (!isFirst && changes.isEmpty()) {
                    changes.addAll(tree.watch.next().entries()); // This waits for about a second at most.
                }
                ByteString replaced = applyChanges(tree, differs);
                if (replaced != null) {
                    String key = KeyAnswers.quote(replaced.toStringUtf8());
                    kv.err().println("kv: the tree was replaced: another client changed " + key);
                    return false;
                }
                readReports();
            } catch (NotDoneException e) {
                if (Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                kv.printError("the reports cannot be read: " + TransferFailure.reason(e));
                hosts.onOutage();
            }
            String progress = hosts.progress();
            if (!progress.equals(printed)) {
                kv.err().println("kv: " + progress);
            }
            printed = progress;
            isFirst = false;
        } while (!hosts.awaited().isEmpty() && !end.hasPassed());
        List<String> problems = hosts.problems();
        problems.forEach(problem -> kv.err().println("kv: " + problem));
        if (problems.isEmpty() && hosts.loaded().isEmpty()) {
            kv.err().println("kv: no host reports to " + KeyAnswers.quote(reportPrefix) + "; export with --report");
        }
        return problems.isEmpty() && !hosts.loaded().isEmpty();
    }

    /** Returns the first key that contradicts the tree, even if a later change restores it, or null. */
    private ByteString applyChanges(StoredTree tree, Predicate<ByteString> differs) {
        while (!changes.isEmpty()) {
            tree.apply(changes.element());
            ByteString key = ByteString.copyFrom(changes.element().keyBytes());
            if (differs.test(key)) {
                return key;
            }
            changes.remove();
            digests.add(tree.digest.hex());
            if (digests.size() > DIGESTS_MAX) {
                digests.remove(digests.iterator().next());
            }
        }
        return null;
    }

    private void readReports() {
        Map<String, HostReport> reports = new HashMap<>();
        client.scanLatest(Scan.of(KeyRange.prefix(reportPrefix)))
                .filter(entry -> entry.hasTimeToLive() && entry.isKeyText())
                .forEach(entry -> reports.put(
                        entry.key().substring(reportPrefix.length()), HostReport.parse(entry.valueBytes())));
        hosts.onReports(
                reports,
                report -> report.revision() >= revisionMin && digests.contains(report.digest()),
                System.nanoTime());
    }
}
