package io.tenure.storage.disk;

import io.tenure.command.FileNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A real disk on which one directory has mode 0700: at once if it exists, and otherwise as soon as it is created. */
public final class PrivateDirectoryDisk extends ForwardingDisk {
    private static final Logger LOGGER = LoggerFactory.getLogger(PrivateDirectoryDisk.class);
    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rwx------");

    private final String directory;

    public PrivateDirectoryDisk(Disk disk, String directory) {
        super(disk);
        this.directory = directory;
        restrict();
    }

    @Override
    public void createDirectory(String path) throws IOException {
        super.createDirectory(path);
        if (path.equals(directory)) {
            restrict();
        }
    }

    /**
     * Sets the directory's mode to 0700. A failure is only logged, because a mounted volume may belong to another user.
     */
    private void restrict() {
        Path path = FileNames.path(directory);
        PosixFileAttributeView view = Files.getFileAttributeView(path, PosixFileAttributeView.class);
        try {
            if (view != null
                    && Files.isDirectory(path)
                    && !view.readAttributes().permissions().equals(OWNER_ONLY)) {
                view.setPermissions(OWNER_ONLY);
            }
        } catch (IOException e) {
            LOGGER.warn(
                    "cannot set the mode of {} to 0700, so other users of this machine may be able to read the data: {}",
                    directory,
                    e.getMessage());
        }
    }
}
