package io.tenure.storage.format;

import io.tenure.raft.Configuration;
import io.tenure.raft.MemberView;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.entry.ConfigurationText;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code configuration.txt}: the newest configuration that the node has heard of. It says whom to connect to while the
 * log is empty or corrupt. The Raft core computes no quorum from it. The file exists once the members have changed. Not
 * thread-safe.
 *
 * <pre>
 * members 19 2 uid=...
 * removed                   once this node has been removed from the cluster
 * checksum 1a2b3c4d
 * </pre>
 */
public final class ConfigurationFile {
    private static final Logger LOGGER = LoggerFactory.getLogger(ConfigurationFile.class);

    private static final String MEMBERS = "members ";
    private static final String REMOVED = "removed";

    private final ChecksummedFile file;
    private boolean exists;
    private Configuration configuration;
    private boolean isRemoved;

    private ConfigurationFile(Disk disk, String directory) {
        file = new ChecksummedFile(disk, directory, LogDirectory.CONFIGURATION);
    }

    /**
     * Reads the file in that data directory, if it is there.
     *
     * @throws StorageException if the disk fails
     */
    public static ConfigurationFile read(Disk disk, String directory) {
        ConfigurationFile read = new ConfigurationFile(disk, directory);
        try {
            read.exists = disk.exists(read.file.path());
            if (read.exists && !read.parse(read.file.read())) {
                LOGGER.warn(
                        "Corrupt data: {}. The node rebuilds the file from its log. Check the disk, which may be failing",
                        read.file.path());
                // If the log has no configuration yet, only this file's existence shows that the members have changed.
                read.file.repairAsEmpty();
            }
        } catch (IOException e) {
            throw StorageException.unusable(directory, e);
        }
        return read;
    }

    private boolean parse(String text) {
        try {
            for (String line : text == null ? List.<String>of() : text.lines().toList()) {
                isRemoved |= line.equals(REMOVED);
                configuration = line.startsWith(MEMBERS)
                        ? ConfigurationText.parseWithPosition(line.substring(MEMBERS.length()))
                        : configuration;
            }
            return text != null;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Whether the file exists. Even a corrupt file shows that the members have changed. */
    public boolean exists() {
        return exists;
    }

    /**
     * Returns the stored configuration, or null if the file is missing, corrupt or empty, or records only this node's
     * removal.
     */
    public Configuration configuration() {
        return configuration;
    }

    public boolean isRemoved() {
        return isRemoved;
    }

    /** Whether {@link #write} would change nothing. */
    public boolean has(MemberView members) {
        return isRemoved == members.isRemoved() && Objects.equals(configuration, storedOf(members));
    }

    private static Configuration storedOf(MemberView members) {
        return members.current().isFounding() ? null : members.current();
    }

    /**
     * Replaces the file durably, or deletes it if nothing is left to record because the only membership change was
     * truncated.
     */
    public void write(MemberView members) throws IOException {
        Configuration next = storedOf(members);
        String text = (next == null ? "" : MEMBERS + ConfigurationText.withPosition(next) + '\n')
                + (members.isRemoved() ? REMOVED + '\n' : "");
        if (text.isEmpty()) {
            file.delete();
        } else {
            file.write(text);
        }
        exists = !text.isEmpty();
        configuration = next;
        isRemoved = members.isRemoved();
    }

    ChecksummedFile file() {
        return file;
    }
}
