package io.tenure.replica.backup;

import io.tenure.storage.disk.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/** The bytes of a snapshot, which one client reads part by part. Confined to the backup stage's thread. */
interface Download extends Closeable {
    /** Returns the next part. It is empty if nothing is ready yet. */
    byte[] read(long offset, int bytesMax) throws IOException;

    /** The size of the snapshot. While that is unknown, it is an estimate above all that has been read. */
    long totalBytes() throws IOException;

    /** A snapshot file. It stays open, so a newer snapshot does not disturb it. */
    record OfFile(DiskFile file) implements Download {
        @Override
        public byte[] read(long offset, int bytesMax) throws IOException {
            long totalBytes = totalBytes();
            byte[] data = new byte[Math.clamp(totalBytes - offset, 0, bytesMax)];
            file.readFully(Math.min(offset, totalBytes), ByteBuffer.wrap(data));
            return data;
        }

        @Override
        public long totalBytes() throws IOException {
            return file.size();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
