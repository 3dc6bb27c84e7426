package io.tenure.node;

import io.tenure.disk.Disk;
import io.tenure.disk.DiskFile;
import io.tenure.disk.ForwardingDisk;
import io.tenure.folder.LogFolder;
import io.tenure.handoff.Clock;
import io.tenure.handoff.Durations;
import java.io.IOException;

/** Times the forces of the log's text, which are what writes wait for. One thread at a time has that file. */
final class TimedDisk extends ForwardingDisk {
    private final Clock clock;
    private final Durations forces;

    TimedDisk(Disk disk, Clock clock, Durations forces) {
        super(disk);
        this.clock = clock;
        this.forces = forces;
    }

    @Override
    public DiskFile open(String path) throws IOException {
        DiskFile file = super.open(path);
        if (!LogFolder.isActiveText(path)) {
            return file;
        }
        return new ForwardingFile(file) {
            @Override
            public void force() throws IOException {
                long beginNanos = clock.nanoTime();
                super.force();
                forces.add(clock.nanoTime() - beginNanos);
            }
        };
    }
}
