package io.tenure.server.cli;

import io.tenure.command.FileNames;
import io.tenure.config.Settings;
import io.tenure.protocol.BlockingLink;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.NodeStatus;
import io.tenure.protocol.proto.StatusRequest;
import io.tenure.replica.backup.BackupFile;
import io.tenure.replica.backup.Restore;
import io.tenure.replica.backup.SavedState;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.format.StorageException;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code tenure restore} and {@code tenure recover}, which create a new cluster from the data of an old one. */
final class RestoreCommands {
    private RestoreCommands() {}

    /** What both commands share. */
    abstract static class NewCluster implements Callable<Integer> {
        final FileDisk disk = new FileDisk();

        @Spec
        CommandSpec spec;

        @Option(
                names = "--conf",
                paramLabel = "FILE",
                required = true,
                description =
                        "The settings of the new node. They need a new clusterId, only this node in members, and an unused dataDir.")
        private String conf;

        /** Loads the old data, and prints what they are. */
        abstract SavedState load(Restore restore, PrintWriter out);

        @Override
        public final Integer call() {
            if (conf.isEmpty()) {
                throw new ParameterException(spec.commandLine(), "--conf FILE is missing");
            }
            Settings settings = Settings.load(conf);
            PrintWriter out = spec.commandLine().getOut();
            Restore restore = new Restore(disk, settings);
            try {
                SavedState state = load(restore, out);
                long base = restore.write(state, Instant.now(), new SecureRandom());
                out.println("Created cluster " + settings.clusterId() + " with "
                        + state.store().size() + " keys in " + FileNames.inFull(settings.nodeFolder())
                        + ". Its revisions continue after " + base + ".");
            } catch (OutOfMemoryError e) {
                throw new StorageException(
                        "the keys and values do not fit in the heap. Repeat the command with the heap (-Xmx) of the old nodes");
            }
            out.println("Next, start the node with these settings, and restart all clients.");
            out.flush();
            return CommandLine.ExitCode.OK;
        }
    }

    @Command(
            name = "restore",
            description =
                    "Creates the data directory of a new one-member cluster from a file that \"kv backup\" has written.",
            mixinStandardHelpOptions = true,
            versionProvider = Main.Version.class,
            sortOptions = false)
    static final class FromBackup extends NewCluster {
        @Parameters(paramLabel = "BACKUP", description = "The backup file.")
        private String file;

        @Override
        SavedState load(Restore restore, PrintWriter out) {
            BackupFile backup = new BackupFile(disk, file);
            restore.requireNewClusterId(backup.header().clusterId());
            SavedState state = SavedState.of(backup);
            out.println("Read the backup of cluster " + state.clusterId() + " from "
                    + backup.header().time() + ", up to index " + state.last().index() + ".");
            return state;
        }
    }

    @Command(
            name = "recover",
            description = {
                "Creates the data directory of a new one-member cluster from that of a stopped member, after the majority was lost for good.",
                "Use the survivor with the newest log. Its directory is not changed. Acknowledged writes that it lacks are lost."
            },
            mixinStandardHelpOptions = true,
            versionProvider = Main.Version.class,
            sortOptions = false)
    static final class FromSurvivor extends NewCluster {
        private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);

        @Option(
                names = "--from",
                paramLabel = "DIR",
                required = true,
                description = "The survivor's data directory, such as /var/lib/tenure/logs_node_0.")
        private String from;

        @Option(
                names = "--cluster",
                paramLabel = "HOST:PORT",
                split = ",",
                description =
                        "The client addresses of the old cluster. The command refuses if one of them knows a leader.")
        private List<String> oldCluster = List.of();

        @Override
        SavedState load(Restore restore, PrintWriter out) {
            List<HostPort> addresses = oldCluster.stream().map(this::parse).toList();
            SavedState state = readLocked();
            restore.requireNewClusterId(state.clusterId());
            addresses.forEach(address -> probe(address, state, out));
            out.println("Read the log of cluster " + state.clusterId() + " up to index "
                    + state.last().index() + " of term " + state.last().term() + ".");
            if (state.committedIndex() < state.last().index()) {
                out.println("The entries after index " + state.committedIndex()
                        + " are included, although they may not have been acknowledged.");
            }
            out.println("Any write that the old cluster acknowledged without this member is lost.");
            if (addresses.isEmpty()) {
                out.println("Without --cluster, nothing has checked that the old cluster is down. Stop all its nodes.");
            }
            return state;
        }

        private HostPort parse(String address) {
            try {
                return HostPort.parse(address);
            } catch (IllegalArgumentException e) {
                throw new ParameterException(spec.commandLine(), "--cluster is invalid: " + e.getMessage(), e);
            }
        }

        private SavedState readLocked() {
            try {
                Closeable lock = disk.lockForReading(from);
                try (lock) {
                    return SavedState.ofDirectory(disk, from);
                }
            } catch (IOException e) {
                throw StorageException.unusable(from, e);
            }
        }

        private static void probe(HostPort address, SavedState state, PrintWriter out) {
            try (BlockingLink link = new BlockingLink(PROBE_TIMEOUT)) {
                String clusterId = link.connect(address).getClusterId();
                if (!clusterId.equals(state.clusterId())) {
                    throw new StorageException(address + " belongs to cluster " + clusterId + ", not to "
                            + state.clusterId() + ". Check --cluster");
                }
                NodeStatus status = link.call(ClientRequest.newBuilder().setStatus(StatusRequest.getDefaultInstance()))
                        .getStatus();
                if (status.getLeaderId() >= 0) {
                    throw new StorageException("the old cluster has a leader, as " + address
                            + " reports, so it needs no recovery. Nothing was changed");
                }
                out.println(address + " is running without a leader, and its log ends at index " + status.getLastIndex()
                        + ". Stop it.");
            } catch (IOException e) {
                out.println(address + " does not respond: " + e.getMessage());
            }
        }
    }
}
