package io.tenure.cli.backup;

import com.google.protobuf.ByteString;
import io.tenure.protocol.BackupHeader;
import io.tenure.protocol.ClusterIdentity;
import io.tenure.protocol.SnapshotCheck;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An earlier backup, as its first lines describe it. */
record StoredBackup(Path file, String clusterId, int foundingTag, long index, long term) {
    private static final int START_BYTES = 512;
    private static final Pattern START = Pattern.compile(
            BackupHeader.MAGIC + "\\d+ ([\\w.-]+) .*\ntenure-snapshot \\d+\nlast (\\d{1,18}) (\\d{1,18})");

    /** Returns empty if there is no such file, or if it is not a backup. */
    static Optional<StoredBackup> read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(START_BYTES);
            Matcher start = START.matcher(new String(bytes, StandardCharsets.ISO_8859_1));
            return start.lookingAt()
                    ? Optional.of(new StoredBackup(
                            file,
                            start.group(1),
                            foundingTagIn(bytes),
                            Long.parseLong(start.group(2)),
                            Long.parseLong(start.group(3))))
                    : Optional.empty();
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (AccessDeniedException e) {
            throw new IOException("no permission to read " + file + ", which may be the last good backup", e);
        }
    }

    private static int foundingTagIn(byte[] start) {
        try {
            return BackupHeader.parse(start).foundingTag();
        } catch (IllegalArgumentException corruptLine) {
            return 0; // The lines after it can still show a fall of the index.
        }
    }

    /** Reads the whole file, and throws unless it matches its checksum. */
    void verify() throws IOException {
        SnapshotCheck check = new SnapshotCheck(0);
        try (InputStream in = Files.newInputStream(file)) {
            String start = new String(in.readNBytes(START_BYTES), StandardCharsets.ISO_8859_1);
            check.add(ByteString.copyFrom(start.substring(start.indexOf('\n') + 1), StandardCharsets.ISO_8859_1));
            byte[] buffer = new byte[1 << 16];
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                check.add(ByteString.copyFrom(buffer, 0, count));
            }
            check.verify();
        } catch (IOException e) {
            throw new IOException("it is corrupt or unreadable; 'tenure verify' shows the details", e);
        }
    }

    /** Whether a later backup has all that this one has, apart from what clients have changed since. */
    boolean isSupersededBy(StoredBackup later) {
        return clusterId.equals(later.clusterId)
                && !ClusterIdentity.areDifferent(foundingTag, later.foundingTag)
                && index <= later.index
                && term <= later.term;
    }

    /** Gives the file a name that no backup replaces and no retention deletes, and returns a warning about it. */
    String keepDespite(StoredBackup later) throws IOException {
        Path kept;
        int number = 1;
        do {
            // A URI preserves a name that the locale cannot spell.
            kept = Path.of(URI.create(file.toUri() + ".kept-" + number++));
        } while (Files.exists(kept, LinkOption.NOFOLLOW_LINKS));
        Files.move(file, kept);
        return "the earlier backup was kept as " + kept.toUri().getPath() + ", because " + contradiction(later);
    }

    private String contradiction(StoredBackup later) {
        if (!clusterId.equals(later.clusterId)) {
            return "it is of cluster " + clusterId + ", not of " + later.clusterId;
        }
        if (index <= later.index && term <= later.term) {
            return "cluster " + clusterId + " has been founded again since, and may have lost its data";
        }
        String fall = index > later.index
                ? "the index has fallen from " + index + " to " + later.index
                : "the term has fallen from " + term + " to " + later.term;
        return fall + ". The cluster may have lost its data";
    }
}
