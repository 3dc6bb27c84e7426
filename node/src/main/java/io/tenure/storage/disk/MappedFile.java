package io.tenure.storage.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.NonWritableChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import net.openhft.chronicle.bytes.MappedBytes;

/**
 * A read-only file of any size that Chronicle Bytes maps into memory, so that a read needs no system call. It reads
 * only into buffers on the heap.
 */
final class MappedFile implements DiskFile {
    private final MappedBytes bytes;
    private final long size;

    MappedFile(Path path) throws IOException {
        size = Files.size(path);
        bytes = MappedBytes.singleMappedBytes(path.toFile(), size, true);
        bytes.readLimit(size);
    }

    @Override
    public long size() {
        return size;
    }

    @Override
    @SuppressWarnings("ByteBufferBackingArray") // The offset of the array is taken into account.
    public int read(long position, ByteBuffer target) {
        if (position >= size) {
            return -1;
        }
        int length = (int) Math.min(target.remaining(), size - position);
        int count = (int) bytes.read(position, target.array(), target.arrayOffset() + target.position(), length);
        target.position(target.position() + count);
        return count;
    }

    @Override
    public void write(long position, ByteBuffer source) {
        throw new NonWritableChannelException();
    }

    @Override
    public void truncate(long newSize) {
        throw new NonWritableChannelException();
    }

    @Override
    public void sync() {
        throw new NonWritableChannelException();
    }

    @Override
    public void close() {
        bytes.close();
    }
}
