package io.tenure.storage.disk;

import java.io.IOException;

/** Runs a callback after each successful fsync of a file or directory, on the thread of that fsync. */
public final class SyncReportingDisk extends ForwardingDisk {
    private final Runnable onSynced;

    public SyncReportingDisk(Disk disk, Runnable onSynced) {
        super(disk);
        this.onSynced = onSynced;
    }

    @Override
    public DiskFile open(String path) throws IOException {
        return new ForwardingFile(super.open(path)) {
            @Override
            public void sync() throws IOException {
                super.sync();
                onSynced.run();
            }
        };
    }

    @Override
    public void syncDirectory(String path) throws IOException {
        super.syncDirectory(path);
        onSynced.run();
    }
}
