package io.tenure.server.cli;

import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.raft.EntryId;
import io.tenure.replica.backup.BackupFile;
import io.tenure.replica.backup.EtcdSnapshot;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.format.ConfigurationFile;
import io.tenure.storage.format.CorruptionException;
import io.tenure.storage.format.MemberRecord;
import io.tenure.storage.format.RefusalFile;
import io.tenure.storage.snapshot.CorruptSnapshotException;
import io.tenure.storage.snapshot.KeyCount;
import io.tenure.storage.wal.JournalCheck;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code tenure verify}: checks a backup, or all files of a node, and reports the result. It changes nothing. */
@Command(
        name = "verify",
        description =
                "Verifies a backup, a snapshot of etcd, or all files in the data directory of a node, and changes nothing. The node may be"
                        + " running, but a write in progress can then look like a torn write. The last"
                        + " line of the output is \"good\" or \"damaged\", unless the file is of another kind. Exits with 1 unless it is good.",
        mixinStandardHelpOptions = true,
        versionProvider = Main.Version.class,
        sortOptions = false)
final class VerifyCommand implements Callable<Integer> {
    static final String REFUSED_NOTE =
            "a peer has refused this directory as outdated or as a copy, so it may lack acknowledged writes";

    private final Disk disk;

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "The node's data directory, such as /var/lib/tenure/logs_node_0.")
    private String folder;

    @Option(
            names = "--members",
            paramLabel = "DIR",
            arity = "1..*",
            description = {
                "Only print the members that these data directories record; the nodes may be running. Corrupt files are"
                        + " skipped. Each line has a kind, node IDs and a file, separated by tabs. The kinds are:",
                "changed TERM INDEX NEXT_ID LEARNER...: the newest list",
                "founding: the first list, if it has never changed",
                "seen: the known peers, if no list is stored",
                "rejoining: this node, while it cannot vote"
            })
    private List<String> memberDirectories;

    @Parameters(
            paramLabel = "BACKUP",
            arity = "0..1",
            description =
                    "A file that \"kv backup\" has written, - for standard input, a snapshot of etcd, or a data directory.")
    private String backup;

    VerifyCommand(Disk disk) {
        this.disk = disk;
    }

    /** Used by the command line. */
    VerifyCommand() {
        this(new FileDisk());
    }

    @Override
    public Integer call() {
        if (memberDirectories != null) {
            return printMembers();
        }
        if ((folder == null) == (backup == null)) {
            throw new ParameterException(spec.commandLine(), "name either a backup file or --data DIR");
        }
        PrintWriter out = spec.commandLine().getOut();
        String path = backup != null ? backup : folder;
        boolean isBackup = backup != null
                ? !FileDisk.isDirectory(path)
                : BackupArgument.isStream(path) || BackupFile.isOne(disk, path);
        BackupArgument.refuseDirectoryOfEtcd(disk, path);
        boolean isGood;
        if (BackupArgument.isEtcdSnapshot(disk, path)) {
            isGood = verifyEtcdSnapshot(path, out);
        } else {
            isGood = isBackup ? verifyBackup(path, out) : verifyDirectory(path, out);
        }
        out.println(isGood ? "good" : "damaged");
        out.flush();
        return isGood ? CommandLine.ExitCode.OK : Main.REFUSED;
    }

    private int printMembers() {
        if (folder != null || backup != null) {
            throw new ParameterException(spec.commandLine(), "--members cannot be combined with a backup or --data");
        }
        PrintWriter out = spec.commandLine().getOut();
        for (String directory : memberDirectories) {
            if (!FileDisk.isDirectory(directory)) {
                throw new ParameterException(spec.commandLine(), directory + " is not a directory");
            }
            MemberRecord.ofMembers(disk, directory).ifPresent(found -> out.println(found.toLine()));
            MemberRecord.ofRejoin(disk, directory).ifPresent(found -> out.println(found.toLine()));
        }
        out.flush();
        return CommandLine.ExitCode.OK;
    }

    private boolean verifyBackup(String path, PrintWriter out) {
        KeyCount keys = new KeyCount();
        try {
            SnapshotHeader snapshot = BackupArgument.read(disk, path, file -> {
                out.println(file.name() + ": backup of cluster " + file.header().clusterId() + " from "
                        + file.header().time());
                return file.read(keys);
            });
            out.println("note: " + keys.text() + ", up to entry "
                    + snapshot.last().index() + " of term " + snapshot.last().term());
            return true;
        } catch (CorruptSnapshotException | CorruptionException e) {
            out.println("corrupt: " + e.getMessage());
            return false;
        }
    }

    private boolean verifyEtcdSnapshot(String path, PrintWriter out) {
        try {
            EtcdSnapshot.Verified found = new EtcdSnapshot(disk, path).verify();
            out.println(path + ": snapshot of etcd, up to revision " + found.revision());
            if (!found.hasChecksum()) {
                out.println("note: it has no checksum, so only its structure was checked");
            }
            return true;
        } catch (CorruptionException e) {
            out.println("corrupt: " + e.getMessage());
            return false;
        }
    }

    private boolean verifyDirectory(String path, PrintWriter out) {
        JournalCheck.Report report = JournalCheck.check(disk, path);
        out.println(path + ": entries " + report.entries() + ", terms " + report.terms() + ", bytes "
                + report.textBytes() + ", last synced index " + report.syncedUpTo());
        EntryId last = report.last();
        out.println(
                last.index() == 0 ? "last entry: none" : "last entry: term " + last.term() + ", index " + last.index());
        if (!report.isCorrupt()) {
            MemberRecord.ofMembers(disk, path)
                    .ifPresent(found -> out.println("members: " + MemberRecord.words(found.ids())));
        }
        if (report.isRejoining()) {
            out.println("note: this node is rejoining, so it may lack writes that it had acknowledged");
        }
        if (!report.isCorrupt() && ConfigurationFile.read(disk, path).isRemoved()) {
            out.println("note: this node was removed from the cluster, so it lacks all later writes");
        }
        if (new RefusalFile(disk, path).read().isPresent()) {
            out.println("note: " + REFUSED_NOTE);
        }
        report.notes().forEach(note -> out.println("note: " + note));
        report.problems().forEach(problem -> out.println("corrupt: " + problem));
        return !report.isCorrupt();
    }
}
