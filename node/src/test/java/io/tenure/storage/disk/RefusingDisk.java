package io.tenure.storage.disk;

import java.io.IOException;
import java.nio.ByteBuffer;

/** A disk that is full after a given number of bytes: it writes what fits and refuses the rest. */
public final class RefusingDisk extends ForwardingDisk {
    private long bytesLeft = Long.MAX_VALUE;

    public RefusingDisk(Disk disk) {
        super(disk);
    }

    public void refuseAfterBytes(long bytes) {
        bytesLeft = bytes;
    }

    @Override
    public DiskFile open(String path) throws IOException {
        return new RefusingFile(super.open(path));
    }

    @Override
    public long usableBytes(String directory) throws IOException {
        return Math.min(bytesLeft, super.usableBytes(directory));
    }

    private final class RefusingFile extends ForwardingFile {
        RefusingFile(DiskFile file) {
            super(file);
        }

        @Override
        public void write(long position, ByteBuffer source) throws IOException {
            int length = source.remaining();
            if (length > bytesLeft) {
                source.limit(source.position() + (int) bytesLeft);
                super.write(position, source);
                throw new DiskFullException("no space left");
            }
            super.write(position, source);
            bytesLeft -= length;
        }
    }
}
