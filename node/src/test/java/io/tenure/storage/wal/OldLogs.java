package io.tenure.storage.wal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tenure.raft.Entry;
import io.tenure.raft.HardState;
import io.tenure.raft.Persist;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.entry.LineParser;
import io.tenure.storage.entry.Operation;
import io.tenure.storage.entry.SessionTag;
import io.tenure.storage.format.DirectoryIdentity;
import io.tenure.storage.format.MembersFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** Logs that began in storage format 1, as only an older version writes them. */
public final class OldLogs {
    private static final long SESSION = 5;

    private OldLogs() {}

    /** Returns the entries of term 0: a NO-OP that is no birth entry, and then these lines, which lack their term. */
    public static List<Entry> of(String... lines) {
        List<Entry> log = new ArrayList<>(List.of(LineEncoder.noOp(0)));
        boolean hasTransactions = false;
        for (String line : lines) {
            byte[] bytes = (line + " 0\n").getBytes(UTF_8);
            LineParser parser = new LineParser();
            parser.parse(bytes, 0, bytes.length);
            if (parser.operation() == Operation.FORMAT) {
                hasTransactions = true;
                log.add(LineEncoder.formatUpgrade(parser.formatNumber(), 0));
            } else {
                log.add(parser.entry(hasTransactions ? SessionTag.ofTransaction(SESSION, true) : SESSION, log.size()));
            }
        }
        return log;
    }

    /** Creates the data directory of a node that has committed this log. */
    public static void write(Disk disk, String directory, DirectoryIdentity identity, int nodes, List<Entry> log) {
        List<Integer> members = IntStream.range(0, nodes).boxed().toList();
        try {
            disk.createDirectory(Disk.parent(directory));
            disk.createDirectory(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        new MembersFile(disk, directory, identity.nodeId()).checkOrStore(members, "node.yaml");
        try (Journal journal = Journal.open(
                disk,
                directory,
                identity,
                JournalLimits.DEFAULT,
                new SplittableRandom(identity.nodeId()),
                (index, entry, committed, tagLost) -> {})) {
            journal.write(List.of(new Persist(1, new HardState(0, 0, 0), 0, 1, log, null)));
            journal.recordCommit(log.size());
        }
    }

    /** Creates the data directories from which a {@code ClusterWithPorts} of the default name then starts. */
    public static void writeCluster(Path dataDir, int nodes, String... lines) {
        for (int id = 0; id < nodes; id++) {
            String directory = dataDir.resolve("logs_node_" + id).toString();
            write(new FileDisk(), directory, new DirectoryIdentity("ports", id), nodes, of(lines));
        }
    }
}
