package io.tenure.server.cli;

import io.tenure.command.FileNames;
import io.tenure.config.NewNodeSettings;
import io.tenure.config.Settings;
import io.tenure.config.SettingsTiming;
import io.tenure.raft.Configuration;
import io.tenure.replica.members.StoredMembers;
import io.tenure.server.join.Joiner;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.disk.PrivateDirectoryDisk;
import io.tenure.storage.format.DirectoryIdentity;
import io.tenure.storage.format.StorageException;
import io.tenure.storage.wal.Rejoin;
import java.io.IOException;
import java.io.PrintWriter;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.random.RandomGenerator;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code tenure rejoin}: makes a stopped node come back empty. It votes only once it has caught up. */
@Command(
        name = "rejoin",
        description = {
            "Prepares a stopped node to rejoin its cluster empty, after its data directory"
                    + " was lost, corrupted beyond repair, or replaced by an old copy.",
            "The old data directory is kept under another name. When you start the"
                    + " node, it fetches all data from the leader. It votes again once it"
                    + " has caught up and every other member has responded to it.",
            "The command first asks the other members, and refuses to discard an intact directory that the majority needs."
        },
        mixinStandardHelpOptions = true,
        versionProvider = Main.Version.class,
        sortOptions = false)
public final class RejoinCommand implements Callable<Integer> {
    private final Disk disk;
    private final RandomGenerator random;

    @Spec
    private CommandSpec spec;

    @Option(names = "--conf", paramLabel = "FILE", required = true, description = "The node's settings file (YAML).")
    private String conf;

    @Option(
            names = "--force",
            description = "Do not ask the other members whether they have a majority without this node.")
    private boolean isForced;

    RejoinCommand(Disk disk, RandomGenerator random) {
        this.disk = disk;
        this.random = random;
    }

    /** Used by the command line. */
    RejoinCommand() {
        this(new FileDisk(), new SecureRandom());
    }

    @Override
    public Integer call() {
        if (conf.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "--conf FILE is missing");
        }
        Settings settings =
                NewNodeSettings.withoutAddresses(conf).map(this::ofJoinedNode).orElseGet(() -> Settings.load(conf));
        Configuration members = StoredMembers.read(settings, disk).current();
        if (!members.isQuorum(id -> id != settings.nodeId())) {
            throw settings.source()
                    .refuse(
                            "members",
                            members.voters().size() + " of them",
                            "a rejoin needs the other members to be a majority, so that"
                                    + " they can elect a leader to fetch the data from",
                            "3 members or more"
                                    + (members.isFounding()
                                            ? ". If the cluster has grown, list its current members"
                                            : ""));
        }
        String folder = settings.nodeFolder();
        List<String> warnings = isForced ? List.of() : new RejoinSafety(settings, disk, members).check();
        String old = begin(new PrivateDirectoryDisk(disk, folder), settings, random, SettingsTiming.LEASE_MILLIS_MAX);
        PrintWriter out = spec.commandLine().getOut();
        warnings.forEach(warning -> out.println("Warning: " + warning + "."));
        out.println("Node " + settings.nodeId() + " of cluster " + settings.clusterId()
                + " will rejoin with an empty data directory: " + FileNames.inFull(folder));
        out.println(
                old == null
                        ? "There was no previous data directory."
                        : "The previous data directory is kept as " + FileNames.inFull(old));
        out.println("Next, start the node while all other members are running. It votes again once"
                + " each of them has responded, it has caught up with the leader, and "
                + SettingsTiming.LEASE_MILLIS_MAX / 1000 + " s have passed. It then logs \"has rejoined\".");
        out.println(
                "Until then, do not rejoin another member, unless fewer than half of the members would be rejoining.");
        out.flush();
        return CommandLine.ExitCode.OK;
    }

    private Settings ofJoinedNode(NewNodeSettings file) {
        String dataDir = file.provisional().dataDir();
        try {
            return file.as(
                    Joiner.existingId(disk, file)
                            .orElseThrow(
                                    () -> new StorageException(
                                            conf + " lists no members, and " + dataDir
                                                    + " has no data directory that knows them."
                                                    + " Replace the member with a new node instead, as docs/members.md#replace-a-machine describes")));
        } catch (IOException e) {
            throw StorageException.unusable(dataDir, e);
        }
    }

    /** Prepares the rejoin. Returns the new path of the old data directory, or null if there was none. */
    public static String begin(Disk disk, Settings settings, RandomGenerator random, long leaseMillisMax) {
        return Rejoin.begin(
                disk,
                settings.nodeFolder(),
                new DirectoryIdentity(settings.clusterId(), settings.nodeId()),
                leaseMillisMax,
                random);
    }
}
