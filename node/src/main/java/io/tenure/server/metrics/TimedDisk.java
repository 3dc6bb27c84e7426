package io.tenure.server.metrics;

import io.tenure.stage.Clock;
import io.tenure.stage.LatencyHistogram;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.disk.ForwardingDisk;
import io.tenure.storage.format.LogDirectory;
import java.io.IOException;

/** Times the fsyncs of {@code logs.txt}, which writes wait for. One thread at a time uses that file. */
public final class TimedDisk extends ForwardingDisk {
    private final Clock clock;
    private final LatencyHistogram fsyncTimes;

    public TimedDisk(Disk disk, Clock clock, LatencyHistogram fsyncTimes) {
        super(disk);
        this.clock = clock;
        this.fsyncTimes = fsyncTimes;
    }

    @Override
    public DiskFile open(String path) throws IOException {
        DiskFile file = super.open(path);
        if (!LogDirectory.isActiveText(path)) {
            return file;
        }
        return new ForwardingFile(file) {
            @Override
            public void sync() throws IOException {
                long beginNanos = clock.nanoTime();
                super.sync();
                fsyncTimes.add(clock.nanoTime() - beginNanos);
            }
        };
    }
}
