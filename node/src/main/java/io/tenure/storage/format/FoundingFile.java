package io.tenure.storage.format;

import io.tenure.cluster.FoundingClaims;
import io.tenure.raft.FoundingClaim;
import io.tenure.storage.disk.Disk;
import java.io.IOException;
import java.util.HexFormat;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * {@code founding.txt}: the founding ID of the cluster that the log belongs to. A node runs without it, and gets the ID
 * again from a leader. Not thread-safe.
 *
 * <pre>
 * founding 5d1f0c7a9be24c10           until entry 1 is committed: founding 5d1f0c7a9be24c10 term 0
 * checksum 1a2b3c4d
 * </pre>
 */
public final class FoundingFile {
    public static final String NAME = "founding.txt";

    private static final Pattern LINE = Pattern.compile("founding ([0-9a-f]{16})(?: term (\\d{1,18}))?\n");

    private final ChecksummedFile file;
    private FoundingClaims stored = FoundingClaims.NONE;

    public FoundingFile(Disk disk, String directory) {
        file = new ChecksummedFile(disk, directory, NAME);
    }

    /**
     * Returns the claims, or none if the file is missing or corrupt.
     *
     * @throws StorageException if the disk fails
     */
    public FoundingClaims read() {
        try {
            Matcher line =
                    LINE.matcher(file.disk().exists(file.path()) ? Objects.requireNonNullElse(file.read(), "") : "");
            stored = FoundingClaims.NONE;
            while (line.find()) {
                long term = line.group(2) == null ? FoundingClaim.COMMITTED : Long.parseLong(line.group(2));
                stored = stored.with(new FoundingClaim(HexFormat.fromHexDigitsToLong(line.group(1)), term));
            }
            return stored;
        } catch (IOException e) {
            throw StorageException.unusable(file.directory(), e);
        }
    }

    /** Whether these claims were last read or written. */
    public boolean has(FoundingClaims claims) {
        return stored.equals(claims);
    }

    /** Replaces the file durably, or deletes it if there is no claim. */
    public void write(FoundingClaims claims) throws IOException {
        StringBuilder lines = new StringBuilder();
        for (FoundingClaim claim : claims.all().reversed()) {
            lines.append("founding ").append(HexFormat.of().toHexDigits(claim.id()));
            lines.append(claim.isCommitted() ? "\n" : " term " + claim.term() + '\n');
        }
        if (lines.isEmpty()) {
            file.delete();
        } else {
            file.write(lines.toString());
        }
        stored = claims;
    }

    /** Writes an ID that needs no agreement, because the cluster has one member. */
    public void write(long foundingId) throws IOException {
        write(FoundingClaims.NONE.with(new FoundingClaim(foundingId, FoundingClaim.COMMITTED)));
    }

    ChecksummedFile file() {
        return file;
    }
}
