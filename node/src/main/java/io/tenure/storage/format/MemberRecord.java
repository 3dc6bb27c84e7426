package io.tenure.storage.format;

import io.tenure.cluster.KnownPeer;
import io.tenure.raft.Configuration;
import io.tenure.storage.disk.Disk;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What one file of a data directory records about the members. The deployment scripts read these records.
 *
 * @param kind one of the kinds that {@code tenure verify --help} lists
 */
public record MemberRecord(String kind, List<Integer> ids, String file) {
    /** Returns the most reliable member list that has a valid checksum. The node may be running. */
    public static Optional<MemberRecord> ofMembers(Disk disk, String directory) {
        ConfigurationFile changes = ConfigurationFile.read(disk, directory);
        Configuration newest = changes.configuration();
        if (newest != null) {
            String kind = "changed " + newest.position().term() + " "
                    + newest.position().index() + " " + newest.nextId() + " "
                    + words(newest.idsOf(member -> !newest.isVoter(member.id())));
            return Optional.of(
                    new MemberRecord(kind.strip(), newest.ids(), directory + '/' + LogDirectory.CONFIGURATION));
        }
        if (changes.exists() && !changes.isRemoved()) {
            return Optional.empty(); // The file is corrupt, but it shows that the founding list is outdated.
        }
        return new MembersFile(disk, directory, -1) // The node ID is not needed for reading, hence -1.
                .founders()
                .map(ids -> new MemberRecord("founding", ids, directory + '/' + LogDirectory.MEMBERS))
                .or(() -> metadata(disk, directory)
                        .filter(stored ->
                                stored.committed() > 0 && !stored.hardState().rejoining())
                        .map(stored ->
                                new MemberRecord("seen", selfAndPeers(stored), directory + '/' + MetadataFiles.NAME)));
    }

    /** Returns a record with the node's own ID if the node is rejoining. */
    public static Optional<MemberRecord> ofRejoin(Disk disk, String directory) {
        return metadata(disk, directory)
                .filter(stored -> stored.hardState().rejoining())
                .map(stored -> new MemberRecord(
                        "rejoining", List.of(stored.identity().nodeId()), directory + '/' + MetadataFiles.NAME));
    }

    public String toLine() {
        return kind + '\t' + words(ids) + '\t' + file;
    }

    public static String words(List<Integer> ids) {
        return ids.stream().sorted().map(String::valueOf).collect(Collectors.joining(" "));
    }

    private static List<Integer> selfAndPeers(Metadata metadata) {
        return Stream.concat(
                        Stream.of(metadata.identity().nodeId()),
                        metadata.peers().stream().map(KnownPeer::id))
                .toList();
    }

    private static Optional<Metadata> metadata(Disk disk, String directory) {
        try {
            return Optional.ofNullable(new MetadataFiles(disk, directory).readIfValid());
        } catch (IOException e) {
            throw StorageException.unusable(directory, e);
        }
    }
}
