package io.tenure.server.cli;

import io.tenure.replica.backup.BackupFile;
import io.tenure.replica.backup.EtcdSnapshotWriter;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.disk.NewFile;
import io.tenure.storage.format.StorageException;
import io.tenure.storage.snapshot.KeyCount;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code tenure to-etcd}: the way back to etcd. */
@Command(
        name = "to-etcd",
        description = {
            "Turns a backup into a snapshot that \"etcdutl snapshot restore\" of etcd 3.5 reads. It needs no running node.",
            "Keys keep their values, versions, revisions and leases, and a key with its own TTL gets a lease. Users and"
                    + " the history are left out. docs/moving.md has all steps."
        },
        mixinStandardHelpOptions = true,
        versionProvider = Main.Version.class)
final class ToEtcdCommand implements Callable<Integer> {
    private static final String TEMPORARY_PREFIX = ".tenure-to-etcd-";

    /** etcd's default for a whole request is 1.5 MiB, of which this leaves a little for the other fields. */
    private static final int PUT_BYTES_MAX = 1535 << 10;

    /** This is half of etcd's default quota, which must also hold the old versions of keys. */
    private static final long LARGE_FILE_BYTES = 1L << 30;

    private final Disk disk;

    @Spec
    private CommandSpec spec;

    @Parameters(
            index = "0",
            paramLabel = "BACKUP",
            description = "A file that \"kv backup\" has written, or - for standard input.")
    private String backupName;

    @Parameters(
            index = "1",
            paramLabel = "SNAPSHOT",
            description = "The new file, which appears only when it is complete. Its disk needs twice its size.")
    private String snapshotName;

    ToEtcdCommand(Disk disk) {
        this.disk = disk;
    }

    /** Used by the command line. */
    ToEtcdCommand() {
        this(new FileDisk());
    }

    @Override
    public Integer call() {
        BackupArgument.refuseDirectory(disk, backupName);
        if (BackupArgument.isEtcdSnapshot(disk, backupName)) {
            throw new StorageException(backupName + " is a snapshot of etcd already");
        }
        PrintWriter out = spec.commandLine().getOut();
        report(BackupArgument.read(disk, backupName, backup -> convert(backup, out)), out);
        out.flush();
        return CommandLine.ExitCode.OK;
    }

    private EtcdSnapshotWriter.Written convert(BackupFile backup, PrintWriter out) {
        try (NewFile snapshot = new NewFile(snapshotName, TEMPORARY_PREFIX)) {
            out.println("Reading the backup of cluster " + backup.header().clusterId() + " from "
                    + backup.header().time() + ".");
            out.flush();
            EtcdSnapshotWriter.Written written;
            try (DiskFile file = disk.open(snapshot.temporaryPath());
                    DiskFile scratch = openScratch()) {
                written = EtcdSnapshotWriter.write(backup, file, scratch);
            }
            snapshot.commit(disk);
            return written;
        } catch (IOException e) {
            throw new StorageException(
                    "cannot write the snapshot '" + snapshotName + "': " + StorageException.describe(e));
        }
    }

    /** The file loses its name at once, so not even a killed process leaves it behind. */
    private DiskFile openScratch() throws IOException {
        try (NewFile unnamed = new NewFile(snapshotName, TEMPORARY_PREFIX)) {
            return disk.open(unnamed.temporaryPath());
        }
    }

    private void report(EtcdSnapshotWriter.Written written, PrintWriter out) {
        out.println("Saved " + KeyCount.text(written.keys()) + " and " + written.leases()
                + (written.leases() == 1 ? " lease" : " leases") + " to " + snapshotName
                + ". etcd's revisions continue after " + written.revision() + ", and all earlier ones are compacted.");
        if (written.newLeases() > 0) {
            out.println("Each key with its own TTL (" + written.newLeases() + ") has a lease for its remaining time.");
        }
        out.println("These are left out:");
        out.println("  the history, with all earlier values");
        if (written.goneKeys() > 0) {
            out.println("  " + KeyCount.text(written.goneKeys()) + " whose expiry or deletion was in progress");
        }
        if (written.hadEmptyKey()) {
            out.println("  the key with the empty name, which etcd does not allow");
        }
        if (!written.users().isEmpty()) {
            out.println("  the users " + String.join(", ", written.users()));
            out.println(
                    "etcd gives every client all rights until you create its users and run \"etcdctl auth enable\".");
        }
        if (written.largestBytes() > PUT_BYTES_MAX) {
            out.println(
                    "The largest key has " + written.largestBytes()
                            + " bytes with its value. etcd serves it, but needs a higher --max-request-bytes to write it again.");
        }
        if (written.fileBytes() > LARGE_FILE_BYTES) {
            out.println("The file has " + written.fileBytes()
                    + " bytes. Start etcd with a --quota-backend-bytes well above that, or it will refuse writes.");
        }
        out.println("Next, run \"etcdutl snapshot restore\" with this file for each member of a new etcd cluster.");
    }
}
