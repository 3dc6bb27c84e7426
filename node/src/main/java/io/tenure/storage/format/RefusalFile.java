package io.tenure.storage.format;

import io.tenure.cluster.Quarantine;
import io.tenure.storage.disk.Disk;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * {@code refused.txt}, which exists once a peer has refused the data directory. It applies only to the directory ID
 * (incarnation) in it, which every rejoin changes. Not thread-safe.
 *
 * <pre>
 * lost-data 4711              or: duplicate 4711
 * node 0 has reported that ...
 * checksum 1a2b3c4d
 * </pre>
 */
public final class RefusalFile {
    public static final String NAME = "refused.txt";

    private static final Pattern TEXT = Pattern.compile("(duplicate|lost-data) (-?\\d+)\n([^\n]*)\n");

    private final ChecksummedFile file;

    public RefusalFile(Disk disk, String directory) {
        file = new ChecksummedFile(disk, directory, NAME);
    }

    /**
     * Returns why the directory is refused. A corrupt file counts as a refusal.
     *
     * @throws StorageException if the disk fails
     */
    public Optional<Quarantine.Cause> read() {
        try {
            if (!file.disk().exists(file.path())) {
                return Optional.empty();
            }
            Matcher text = TEXT.matcher(Objects.requireNonNullElse(file.read(), ""));
            if (!text.matches()) {
                return Optional.of(
                        new Quarantine.Cause(
                                false,
                                file.path()
                                        + " had the reason, but is corrupt. To recover: stop the node, and run \"tenure rejoin --conf FILE\""));
            }
            Metadata metadata = new MetadataFiles(file.disk(), file.directory()).readIfValid();
            boolean hasRejoined = metadata != null && !text.group(2).equals(Long.toString(metadata.incarnation()));
            return hasRejoined
                    ? Optional.empty()
                    : Optional.of(new Quarantine.Cause(text.group(1).equals("duplicate"), text.group(3)));
        } catch (IOException e) {
            throw StorageException.unusable(file.directory(), e);
        }
    }

    /**
     * Like {@link #read}, but throws if the directory was refused as a duplicate of another, because no node may start
     * from it.
     */
    public Optional<Quarantine.Cause> readForStart(int node) {
        Optional<Quarantine.Cause> cause = read();
        if (cause.isPresent() && cause.get().isDuplicate()) {
            throw failure(cause.get(), node);
        }
        return cause;
    }

    /** The exception that stops a node for this cause. */
    public StorageException failure(Quarantine.Cause cause, int node) {
        return new StorageException(file.directory() + ": " + cause.describe(node));
    }

    /** Writes the file durably. */
    public void write(Quarantine.Cause cause, long incarnation) throws IOException {
        file.write((cause.isDuplicate() ? "duplicate " : "lost-data ") + incarnation + '\n' + cause.evidence() + '\n');
    }
}
