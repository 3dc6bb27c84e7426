package io.tenure.storage.format;

import io.tenure.raft.Configuration;
import io.tenure.raft.MemberView;
import io.tenure.storage.disk.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A node that is joining a cluster. It syncs the incarnation (random ID) of its future data directory before it asks to
 * join, so a retry after a crash gets the same node ID. The file is next to the data directories, because the node ID
 * may not be known yet. Not thread-safe.
 */
public final class PendingJoin {
    private static final Pattern TEXT = Pattern.compile("incarnation ([1-9]\\d{0,18})\n");

    private final Disk disk;
    private final String dataDir;
    private final ChecksummedFile file;

    /**
     * Does no I/O. {@code nodeId}, from the settings, is part of the file name, so that several nodes can share
     * {@code dataDir}.
     */
    public PendingJoin(Disk disk, String dataDir, OptionalInt nodeId) {
        this.disk = disk;
        this.dataDir = dataDir;
        file = new ChecksummedFile(
                disk, dataDir, nodeId.isPresent() ? "joining_node_" + nodeId.getAsInt() + ".txt" : "joining.txt");
    }

    /** Whether the directory already belongs to a member: it has metadata, data or an unfinished restore. */
    public static boolean isOfMember(Disk disk, String path) throws IOException {
        LogDirectory directory = new LogDirectory(disk, path);
        return disk.exists(path)
                && (directory.isUsed()
                        || directory.hasUnfinishedRestore()
                        || disk.list(path).stream().anyMatch(MetadataFiles.NAMES::contains));
    }

    /** Whether an earlier attempt to join may have registered this node with the cluster. */
    public boolean hasBegun() throws IOException {
        return disk.exists(file.path());
    }

    /**
     * Returns the random directory ID (incarnation) that an earlier attempt to join saved, or saves and returns a new
     * one.
     */
    public long begin(RandomGenerator random) throws IOException {
        Matcher earlier = TEXT.matcher(hasBegun() ? Objects.requireNonNullElse(file.read(), "") : "");
        if (earlier.matches()) {
            return Long.parseUnsignedLong(earlier.group(1));
        }
        long incarnation = random.nextLong(1, Long.MAX_VALUE);
        disk.createDirectory(dataDir);
        file.write("incarnation " + incarnation + '\n');
        disk.syncDirectory(Disk.parent(dataDir));
        return incarnation;
    }

    /**
     * Creates the data directory of a member of {@code configuration}. The metadata is written last, so this can be
     * repeated.
     */
    public void complete(String path, DirectoryIdentity identity, Configuration configuration) throws IOException {
        LogDirectory directory = new LogDirectory(disk, path);
        directory.create();
        Closeable lock = disk.lock(path);
        try (lock) {
            ConfigurationFile.read(disk, path).write(MemberView.of(configuration));
            new MembersFile(disk, path, identity.nodeId()).learn(configuration.founders());
            directory.createFiles();
            directory.syncWithParent();
            directory.syncDataDirParent();
            long incarnation = configuration.member(identity.nodeId()).incarnation();
            new MetadataFiles(disk, path).write(Metadata.first(identity, incarnation));
        }
        end();
    }

    /**
     * Deletes the saved directory ID. A later join with an empty directory must get a new ID, or the cluster would take
     * it for a retry.
     */
    public void end() throws IOException {
        file.delete();
    }
}
