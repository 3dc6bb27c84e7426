package io.tenure.server.cli;

import io.tenure.command.FileNames;
import io.tenure.config.NewNodeSettings;
import io.tenure.config.Settings;
import io.tenure.kv.store.MemoryBounds;
import io.tenure.protocol.BackupHeader;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.tls.Dialer;
import io.tenure.replica.backup.BackupFile;
import io.tenure.replica.backup.BackupWriter;
import io.tenure.replica.backup.Restore;
import io.tenure.replica.backup.SavedState;
import io.tenure.replica.backup.Survivor;
import io.tenure.server.HeapBudget;
import io.tenure.server.NodeSecurity;
import io.tenure.server.join.Joiner;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.disk.NewFile;
import io.tenure.storage.disk.PrivateDirectoryDisk;
import io.tenure.storage.format.ConfigurationFile;
import io.tenure.storage.format.LogDirectory;
import io.tenure.storage.format.RefusalFile;
import io.tenure.storage.format.StorageException;
import io.tenure.storage.snapshot.KeyCount;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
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
                description =
                        "The settings of the new node. They need a new clusterId, an unused dataDir, and no other node in members.")
        String conf = "";

        @Mixin
        NewNodeOptions node = new NewNodeOptions();

        @Option(names = "--without-users", description = "Leave out the users of the old cluster.")
        boolean dropsUsers;

        @Option(
                names = "--ignore-clock",
                description =
                        "Continue although this machine's clock is behind the old data. Fencing tokens may repeat.")
        boolean ignoresClock;

        /** Checks the old data, prints what they are, and runs the restore. */
        abstract Restore.Created create(
                Settings settings, Restore restore, MemoryBounds memory, Dialer dialer, PrintWriter out);

        @Override
        public Integer call() {
            NewNodeSettings file = node.load(conf);
            Settings settings = file.as(file.namedId().orElse(0));
            requireOwnDataDir(file, settings);
            PrintWriter out = spec.commandLine().getOut();
            Restore.Created created;
            // Load the certificates first, so that a missing security.realm is reported before anything is written.
            try (NodeSecurity security = new NodeSecurity(settings)) {
                created = create(
                        settings,
                        new Restore(
                                        new PrivateDirectoryDisk(disk, settings.nodeFolder()),
                                        settings,
                                        Clock.systemUTC(),
                                        ignoresClock)
                                .withUsers(!dropsUsers),
                        HeapBudget.ofThisJvm().forReplica(1, settings),
                        security.dialer(),
                        out);
            }
            out.println("Created cluster " + settings.clusterId() + " with " + KeyCount.text(created.keys()) + " in "
                    + FileNames.inFull(settings.nodeFolder()) + ". Its revisions continue after " + created.baseIndex()
                    + ".");
            if (!created.users().isEmpty()) {
                out.println("The new cluster has these users, with any tokens that were revoked since: "
                        + String.join(", ", created.users()));
                NodeSecurity.warningAboutUsers(settings)
                        .ifPresent(warning -> spec.commandLine().getErr().println("Warning: " + warning + "."));
            }
            out.println(
                    "Next, start the node with these settings, or with \"tenure join\" if they do not list it. Then restart all clients,"
                            + " and add members (docs/members.md). Make sure that no node of the old cluster starts again at an address that the clients use.");
            out.flush();
            return CommandLine.ExitCode.OK;
        }

        /** Without nodeId, {@code join} could not tell the new data directory from another one next to it. */
        private void requireOwnDataDir(NewNodeSettings file, Settings settings) {
            try {
                int found = Joiner.existingId(disk, file).orElse(settings.nodeId());
                if (found != settings.nodeId()) {
                    throw new StorageException(settings.dataDir() + " has the data directory of node " + found
                            + ". Set another dataDir, or set nodeId");
                }
            } catch (IOException e) {
                throw StorageException.unusable(settings.dataDir(), e);
            }
        }
    }

    @Command(
            name = "restore",
            description =
                    "Creates the data directory of a new one-member cluster from a file that \"kv backup\" has written, or from a snapshot of etcd.",
            mixinStandardHelpOptions = true,
            versionProvider = Main.Version.class,
            sortOptions = false)
    static final class FromBackup extends NewCluster {
        @Parameters(
                paramLabel = "BACKUP",
                description =
                        "The backup file, or - for standard input. From etcd, the file of \"etcdctl snapshot save\".")
        private String file;

        @Option(
                names = "--skip-hash-check",
                description =
                        "Accept a file of etcd that has no checksum, such as member/snap/db. It lacks acknowledged writes"
                                + " unless that member was up to date and was stopped cleanly.")
        private boolean skipsHashCheck;

        @Override
        Restore.Created create(
                Settings settings, Restore restore, MemoryBounds memory, Dialer dialer, PrintWriter out) {
            BackupArgument.refuseDirectory(disk, file);
            if (BackupArgument.isEtcdSnapshot(disk, file)) {
                return new MoveFromEtcd(settings, out).run(file, restore, memory, dropsUsers, skipsHashCheck);
            }
            return BackupArgument.read(disk, file, backup -> restore(backup, restore, memory, out));
        }

        private static Restore.Created restore(
                BackupFile backup, Restore restore, MemoryBounds memory, PrintWriter out) {
            BackupHeader header = backup.header();
            restore.requireNewClusterId(header.clusterId());
            restore.requireClockAfter(header.time());
            LongConsumer onRead = index -> out.println("Read the backup of cluster " + header.clusterId() + " from "
                    + header.time() + ", up to index " + index + ".");
            try (ExecutorService background = Executors.newSingleThreadExecutor()) {
                return restore.run(backup, memory, background, onRead, new SecureRandom());
            }
        }
    }

    @Command(
            name = "recover",
            description = {
                "Creates the data directory of a new one-member cluster from that of a stopped member, after the majority was lost for good. With --backup, it writes a backup file instead.",
                "Use the survivor whose last entry has the highest term, and then the highest index, as \"tenure verify\" prints them. Its directory is not changed. Acknowledged writes that it lacks are lost."
            },
            mixinStandardHelpOptions = true,
            versionProvider = Main.Version.class,
            sortOptions = false)
    static final class FromSurvivor extends NewCluster {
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
                required = true,
                description =
                        "The client addresses of all old members. The command refuses if they have a leader or could elect one.")
        private List<String> oldAddresses = List.of();

        @Option(
                names = "--allow-rejoining",
                description =
                        "Accept a survivor that had lost its data and has not caught up. It may lack many writes.")
        private boolean allowsRejoining;

        @Option(
                names = "--backup",
                paramLabel = "FILE",
                description =
                        "Write this new backup file instead of a data directory. Only a secured cluster then needs"
                                + " --conf: the survivor's own settings, whose certificate lets it ask the old members.")
        private String backup;

        @Override
        public Integer call() {
            if (backup == null) {
                return super.call();
            }
            node.require(
                    !dropsUsers && !ignoresClock,
                    "with --backup, give --without-users and --ignore-clock to the restore");
            if (conf.isEmpty()) {
                return save(Dialer.PLAINTEXT);
            }
            Settings own = new NewNodeSettings(conf, NewNodeSettings.Flags.UNKNOWN).provisional();
            try (NodeSecurity security = NodeSecurity.forDialing(own)) {
                return save(security.dialer());
            }
        }

        /** Returns the number of keys. */
        private int write(Survivor survivor, OldCluster old, PrintWriter out) {
            try (NewFile file = new NewFile(backup, ".tenure-backup-")) {
                SavedState state = load(survivor, old, HeapBudget.ofThisJvm().forReplica(1, 0), out);
                BackupHeader header = new BackupHeader(
                        survivor.identity().clusterId(), lastWrite().truncatedTo(ChronoUnit.SECONDS));
                BackupWriter.write(disk, file.temporaryPath(), header, state);
                file.commit(disk);
                return state.store().keyCount();
            } catch (IOException e) {
                throw new StorageException("cannot write the backup '" + backup + "': " + StorageException.describe(e));
            }
        }

        private int save(Dialer dialer) {
            PrintWriter out = spec.commandLine().getOut();
            int keys = withSurvivor(dialer, out, clusterId -> {}, (survivor, old) -> write(survivor, old, out));
            out.println("Saved " + KeyCount.text(keys) + " to " + backup
                    + ". Make sure that no old node starts again, and restore it.");
            out.flush();
            return CommandLine.ExitCode.OK;
        }

        @Override
        Restore.Created create(
                Settings settings, Restore restore, MemoryBounds memory, Dialer dialer, PrintWriter out) {
            return withSurvivor(dialer, out, restore::requireNewClusterId, (survivor, old) -> {
                restore.requireClockAfter(lastWrite());
                return restore.run(
                        restore.timeOfUndatedData(), () -> load(survivor, old, memory, out), new SecureRandom());
            });
        }

        /** The old cluster may have run on without the survivor since then. */
        private Instant lastWrite() {
            try {
                return FileDisk.modifiedAt(new LogDirectory(disk, from).text());
            } catch (IOException e) {
                throw StorageException.unusable(from, e);
            }
        }

        /** Checks that the cluster needs this survivor, and runs the action while that node cannot start. */
        private <T> T withSurvivor(
                Dialer dialer,
                PrintWriter out,
                Consumer<String> clusterIdCheck,
                BiFunction<Survivor, OldCluster, T> action) {
            List<HostPort> addresses = oldAddresses.stream().map(this::parse).toList();
            if (addresses.isEmpty()) {
                throw new ParameterException(spec.commandLine(), "--cluster has no address");
            }
            BackupArgument.refuseDirectoryOfEtcd(disk, from);
            if (!FileDisk.isStream(from) && BackupFile.isOne(disk, from)) {
                throw new StorageException(from + " is a backup, which \"tenure restore\" reads");
            }
            try {
                if (disk.exists(from) && !FileDisk.isDirectory(from)) {
                    throw new StorageException(
                            from
                                    + " is not a directory. Name the survivor's data directory, or give a backup to \"tenure restore\"");
                }
                Closeable lock = disk.lockForReading(from);
                try (lock) {
                    Survivor survivor = new Survivor(disk, from);
                    clusterIdCheck.accept(survivor.identity().clusterId());
                    requireCaughtUp(survivor);
                    OldCluster old = new OldCluster(survivor.identity(), dialer, out);
                    boolean isRefused = new RefusalFile(disk, from).read().isPresent();
                    old.requireLostMajority(addresses, addressesOfMembers(), !isRefused && !survivor.isRejoining());
                    if (isRefused) {
                        out.println("Warning: " + VerifyCommand.REFUSED_NOTE + ".");
                    }
                    return action.apply(survivor, old);
                }
            } catch (IOException e) {
                throw StorageException.unusable(from, e);
            }
        }

        /**
         * The client addresses that the survivor knows, because those of the operator may be from before a change of
         * members.
         */
        private List<HostPort> addressesOfMembers() {
            ConfigurationFile file = ConfigurationFile.read(disk, from);
            if (file.isRemoved()) {
                throw new StorageException(
                        "the node in " + from + " was removed from its cluster, so it lacks all later writes."
                                + " Use the data directory of a current member, or a backup");
            }
            return file.configuration() == null
                    ? List.of()
                    : file.configuration().members().stream()
                            .map(member -> HostPort.parse(member.clientAddress()))
                            .toList();
        }

        private void requireCaughtUp(Survivor survivor) {
            if (survivor.isRejoining() && !allowsRejoining) {
                throw new StorageException(
                        survivor.identity() + " is rejoining: it had lost its data, and may lack many"
                                + " writes. Use another member's data directory, or a backup. If there is neither, add --allow-rejoining");
            }
        }

        private static SavedState load(Survivor survivor, OldCluster old, MemoryBounds memory, PrintWriter out) {
            SavedState state = survivor.load(memory);
            old.requireNothingCommittedAfter(state.last().index());
            out.println("Read the log of cluster " + survivor.identity().clusterId() + " up to index "
                    + state.last().index() + " of term " + state.last().term() + ".");
            if (state.committedIndex() < state.last().index()) {
                out.println("The entries after index " + state.committedIndex()
                        + " are included, although they may not have been acknowledged.");
            }
            out.println("Any write that the old cluster acknowledged without this member is lost.");
            if (!state.store().cluster().users().isEmpty()) {
                out.println("Users and tokens that were removed without this member come back.");
            }
            if (state.isTimeLost()) {
                out.println("This member has no record of the cluster time, so its "
                        + KeyCount.text(state.store().expiringKeyCount())
                        + " with a TTL, including locks, may expire much too late. Check their TTLs.");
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
    }
}
