package io.tenure.storage.format;

import io.tenure.raft.HardState;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code members.txt}: the IDs of the founding members of a data directory's cluster. Until the log changes the
 * members, a node that is started with another list is refused: majorities of two lists need not overlap, so both could
 * elect a leader and acknowledged writes would be lost. Addresses may change, and so may the list of a node that has
 * not participated yet.
 *
 * <pre>
 * members 0 1 2
 * empty 2              members that the operator has declared to have no data
 * checksum 1a2b3c4d
 * </pre>
 *
 * A corrupt file is recreated from the settings, because the other members check the list too.
 */
public final class MembersFile {
    private static final Logger LOGGER = LoggerFactory.getLogger(MembersFile.class);
    private static final String MEMBERS = "members";
    private static final String EMPTY = "empty";

    private final Disk disk;
    private final String directory;
    private final int self;
    private final ChecksummedFile file;

    /** The file's contents. {@code empty} lists the members that the operator has declared to have no data. */
    private record Contents(SortedSet<Integer> members, SortedSet<Integer> empty) {}

    public MembersFile(Disk disk, String directory, int self) {
        this.disk = disk;
        this.directory = directory;
        this.self = self;
        this.file = new ChecksummedFile(disk, directory, LogDirectory.MEMBERS);
    }

    /**
     * Validates the members in the settings against the stored list, and stores them if there is no list or it may
     * still change.
     *
     * @param members the IDs in the settings, including this node's
     * @param settingsFile the file to name in the error message
     * @return the members that the operator has declared to have no data
     * @throws StorageException if the lists differ; the message gives both, their files, and how to recover
     */
    public SortedSet<Integer> checkOrStore(Collection<Integer> members, String settingsFile) {
        SortedSet<Integer> listed = new TreeSet<>(members);
        try {
            Contents stored = check(listed, settingsFile);
            return stored == null ? store(listed, settingsFile).empty : stored.empty;
        } catch (IOException e) {
            throw StorageException.unusable(directory, e);
        }
    }

    /** Stores the list under the directory's lock, because a running node may rely on the old list. */
    private Contents store(SortedSet<Integer> listed, String settingsFile) throws IOException {
        new LogDirectory(disk, directory).create();
        Closeable lock = disk.lock(directory);
        try {
            Contents stored = check(listed, settingsFile);
            if (stored == null) {
                stored = new Contents(listed, new TreeSet<>());
                write(stored);
            }
            return stored;
        } finally {
            lock.close();
        }
    }

    /** The founding members; empty if the file is missing or corrupt. */
    public Optional<List<Integer>> founders() {
        try {
            return Optional.ofNullable(read()).map(stored -> List.copyOf(stored.members));
        } catch (IOException e) {
            throw StorageException.unusable(directory, e);
        }
    }

    /**
     * Records the founding members that the cluster has reported, unless the file has them. The caller has locked the
     * directory.
     */
    public void learn(List<Integer> founders) {
        try {
            if (!founders().equals(Optional.of(founders))) {
                write(new Contents(new TreeSet<>(founders), new TreeSet<>()));
            }
        } catch (IOException e) {
            throw StorageException.unusable(directory, e);
        }
    }

    /** Validates like {@link #checkOrStore}, but never writes. */
    public void check(Collection<Integer> members, String settingsFile) {
        try {
            check(new TreeSet<>(members), settingsFile);
        } catch (IOException e) {
            throw StorageException.unusable(directory, e);
        }
    }

    private Contents check(SortedSet<Integer> listed, String settingsFile) throws IOException {
        Contents stored = read();
        if (stored != null && !stored.members.equals(listed) && hasNeverParticipated()) {
            return null;
        }
        if (stored != null && !stored.members.equals(listed)) {
            throw mismatch(listed, settingsFile, words(stored.members), directory + '/' + LogDirectory.MEMBERS);
        }
        if (stored == null) {
            checkAgainstMetadata(listed, settingsFile);
        }
        return stored;
    }

    /**
     * Records that the {@code empty} members have no data, so a new cluster may elect its first leader without them.
     *
     * @throws StorageException if this node is running
     */
    public void recordEmpty(Collection<Integer> members, String settingsFile, Collection<Integer> empty) {
        SortedSet<Integer> known = checkOrStore(members, settingsFile);
        try {
            Closeable lock = disk.lock(directory);
            try {
                known.addAll(empty);
                write(new Contents(new TreeSet<>(members), known));
            } finally {
                lock.close();
            }
        } catch (IOException e) {
            throw StorageException.unusable(directory, e);
        }
    }

    /**
     * Whether the node has no entries, known peers or term. Nothing can depend on its member list then, so a wrong list
     * may be corrected.
     */
    private boolean hasNeverParticipated() throws IOException {
        LogDirectory files = new LogDirectory(disk, directory);
        for (String name : disk.list(directory)) {
            boolean isOfData = LogDirectory.isOfLog(name) || (directory + '/' + name).equals(files.snapshot());
            if (isOfData && size(directory + '/' + name) > 0) {
                return false;
            }
        }
        try {
            Metadata metadata = new MetadataFiles(disk, directory).read();
            return metadata != null
                    && metadata.peers().isEmpty()
                    && metadata.hardState().equals(HardState.INITIAL);
        } catch (CorruptionException e) {
            LOGGER.debug("can't read the members from the metadata: {}", e.getMessage());
            return false;
        }
    }

    private long size(String path) throws IOException {
        try (DiskFile opened = disk.openForReading(path)) {
            return opened.size();
        }
    }

    /**
     * Without a valid {@code members.txt}, the list must include every peer in the metadata. A node that has committed
     * entries without any peer must be the only member listed.
     */
    private void checkAgainstMetadata(SortedSet<Integer> listed, String settingsFile) throws IOException {
        if (!disk.exists(directory)) {
            return;
        }
        Metadata metadata;
        try {
            metadata = new MetadataFiles(disk, directory).read();
        } catch (CorruptionException e) {
            LOGGER.debug("can't read the members from the metadata: {}", e.getMessage());
            return; // The repair reports the corruption.
        }
        if (metadata == null || metadata.hardState().rejoining()) {
            return;
        }
        SortedSet<Integer> met = new TreeSet<>();
        metadata.peers().forEach(peer -> met.add(peer.id()));
        boolean wasAlone = met.isEmpty() && metadata.committed() > 0 && listed.size() > 1;
        met.add(self);
        if (wasAlone || !listed.containsAll(met)) {
            String whom = wasAlone
                    ? words(met) + " (this node has never connected to another member)"
                    : words(met) + " at least";
            throw mismatch(listed, settingsFile, whom, directory + '/' + MetadataFiles.NAME);
        }
    }

    private static StorageException mismatch(
            SortedSet<Integer> listed, String settingsFile, String known, String knownFrom) {
        return new StorageException(
                "The members are " + words(listed) + " in " + settingsFile + ", but " + known + " according to "
                        + knownFrom + ". The node did not start, because two different lists could elect two leaders"
                        + " and lose writes. To recover: restore the old list in the settings. To add or remove members, use"
                        + " \"tenure join\" and \"kv members\" (docs/members.md)");
    }

    private static String words(Collection<Integer> ids) {
        return ids.stream().map(String::valueOf).collect(Collectors.joining(" "));
    }

    /** Returns the file's contents, or null if it is missing or corrupt. */
    private Contents read() throws IOException {
        String path = directory + '/' + LogDirectory.MEMBERS;
        if (!disk.exists(path)) {
            return null;
        }
        String text = file.read();
        if (text == null) {
            LOGGER.warn(
                    "Corrupt data: {}. The node rebuilds the file from the settings. Check the disk, which may be failing",
                    path);
            return null;
        }
        SortedSet<Integer> members = new TreeSet<>();
        SortedSet<Integer> empty = new TreeSet<>();
        text.lines().forEach(line -> {
            String[] words = line.split(" ", -1);
            SortedSet<Integer> ids =
                    words[0].equals(MEMBERS) ? members : words[0].equals(EMPTY) ? empty : new TreeSet<>();
            for (int i = 1; i < words.length; i++) {
                ids.add(Integer.parseInt(words[i]));
            }
        });
        return new Contents(members, empty);
    }

    private void write(Contents stored) throws IOException {
        String lines = MEMBERS
                + ' '
                + words(stored.members)
                + '\n'
                + (stored.empty.isEmpty() ? "" : EMPTY + ' ' + words(stored.empty) + '\n');
        file.write(lines);
    }

    ChecksummedFile file() {
        return file;
    }
}
