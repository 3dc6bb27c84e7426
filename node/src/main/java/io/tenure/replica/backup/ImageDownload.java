package io.tenure.replica.backup;

import com.google.protobuf.ByteString;
import io.tenure.kv.store.StateMachine;
import io.tenure.model.snapshot.SnapshotTask;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.snapshot.SnapshotWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.NonReadableChannelException;
import java.util.concurrent.CompletableFuture;

/** A snapshot that is encoded from an image of the store, one part ahead of its reader. It never touches the disk. */
final class ImageDownload implements Download {
    private final StateMachine store;
    private final CompletableFuture<SnapshotTask> ordered;
    private final long loads;
    private final long estimatedBytes;
    private SnapshotWriter writer;
    private boolean isEncoded;

    /** What was encoded but not read yet. It stays in pieces, so that a large value is not copied for each part. */
    private ByteString unread = ByteString.EMPTY;

    private long readBytes;

    /** The applier completes {@code ordered} with the image, or declines it. */
    ImageDownload(StateMachine store, CompletableFuture<SnapshotTask> ordered) {
        this.store = store;
        this.ordered = ordered;
        loads = store.loads();
        estimatedBytes = store.snapshotBytes();
    }

    /** Whether a leader's snapshot has replaced the data, of which the image would then keep a second copy. */
    boolean isReplaced() {
        return store.loads() != loads || ordered.getNow(null) instanceof SnapshotTask.Decline;
    }

    /** Takes one step towards having so many bytes ready, and returns false if there was nothing to do. */
    boolean encodeAhead(int bytes) throws IOException {
        if (isEncoded || unread.size() >= bytes || !(ordered.getNow(null) instanceof SnapshotTask.Write image)) {
            return false;
        }
        if (image.values().prepare()) {
            return true;
        }
        if (writer == null) {
            writer = new SnapshotWriter(new UnreadBytes(), image.header());
        }
        while (!isEncoded && unread.size() < bytes) {
            if (image.values().next()) {
                writer.value(image.values().keyValue());
            } else {
                writer.finish();
                isEncoded = true;
            }
        }
        return true;
    }

    @Override
    public byte[] read(long offset, int bytesMax) throws IOException {
        if (offset != readBytes) {
            throw new IOException("the next part begins at byte " + readBytes + ", not at " + offset);
        }
        byte[] data = unread.substring(0, Math.min(bytesMax, unread.size())).toByteArray();
        unread = unread.substring(data.length);
        readBytes += data.length;
        return data;
    }

    @Override
    public long totalBytes() {
        return isEncoded ? writer.bytes() : Math.max(estimatedBytes, readBytes + 1);
    }

    /** Closes the image, at once or as soon as the applier has taken it. */
    @Override
    public void close() {
        var _ = ordered.thenAccept(task -> {
            if (task instanceof SnapshotTask.Write image) {
                image.values().close();
            }
        });
    }

    /** Takes the place of the writer's file, to which it only appends. */
    private final class UnreadBytes implements DiskFile {
        @Override
        public void write(long position, ByteBuffer source) {
            unread = unread.concat(ByteString.copyFrom(source));
        }

        @Override
        public long size() {
            return readBytes + unread.size();
        }

        @Override
        public int read(long position, ByteBuffer target) {
            throw new NonReadableChannelException();
        }

        @Override
        public void truncate(long size) {
            throw new UnsupportedOperationException("the bytes may have been sent");
        }

        @Override
        public void sync() {}

        @Override
        public void close() {}
    }
}
