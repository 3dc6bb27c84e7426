package io.tenure.storage.wal;

import io.tenure.model.snapshot.ReceivedSnapshot;
import io.tenure.raft.EntryId;
import io.tenure.raft.SnapshotChunk;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.disk.DiskFullException;
import io.tenure.storage.format.CorruptionException;
import io.tenure.storage.format.LogDirectory;
import io.tenure.storage.snapshot.CorruptSnapshotException;
import io.tenure.storage.snapshot.SnapshotParts;
import io.tenure.storage.snapshot.SnapshotReader;
import io.tenure.storage.snapshot.SnapshotWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the snapshot files of an open journal: the current {@code snapshot.txt}, the {@code snapshot.tmp} that a
 * {@link SnapshotWriter} fills, and the {@code snapshot.in} that is received from a peer.
 */
public final class SnapshotFiles implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(SnapshotFiles.class);

    /** An incoming snapshot is synced after every this many bytes, which keeps each fsync short. */
    private static final int SYNC_BYTES = 4 << 20;

    /** A transfer to a peer. It keeps its file open, so it survives the snapshot being replaced. */
    private static final class Transfer {
        private final EntryId last;
        private final long totalBytes;
        private final DiskFile file;
        private SnapshotParts parts;

        private Transfer(EntryId last, long totalBytes, DiskFile file) {
            this.last = last;
            this.totalBytes = totalBytes;
            this.file = file;
        }
    }

    private final Disk disk;
    private final LogDirectory directory;
    private final String temporary;
    private final Map<Integer, Transfer> transfers = new HashMap<>();
    /** The peers that were sent a chunk since the snapshot was last replaced. */
    private final Set<Integer> sentTo = new HashSet<>();

    private EntryId current;

    /** Snapshots from before this revision hold purged values, so late chunks of them are not stored. */
    private long purgedRevision;

    private EntryId incomingLast;
    private long incomingTotalBytes;
    private long incomingBytes;
    private long incomingSyncedBytes;
    private DiskFile incoming;
    private IncomingSnapshotCheck check;
    private ReceivedSnapshot verified;

    public SnapshotFiles(Disk disk, LogDirectory directory, EntryId current) {
        this.disk = disk;
        this.directory = directory;
        this.temporary = directory.path() + '/' + SnapshotWriter.TEMPORARY;
        this.current = current;
    }

    /** Returns the current snapshot's last entry, or {@link EntryId#NONE} if there is no snapshot. */
    EntryId current() {
        return current;
    }

    /** Returns the last entry of the finished {@code snapshot.tmp}. */
    EntryId finished() throws IOException {
        try {
            return new SnapshotReader(disk, temporary).readHeader().last();
        } catch (CorruptSnapshotException e) {
            throw CorruptionException.found(e);
        }
    }

    /** Makes {@code snapshot.tmp} the snapshot. */
    void adopt(EntryId last) throws IOException {
        directory.rename(temporary, directory.snapshot());
        current = last;
        endIdleTransfers();
    }

    void dropFinished() throws IOException {
        disk.delete(temporary);
    }

    /** See {@link Journal#receive}. */
    public long receive(EntryId last, long totalBytes, long offset, byte[] bytes) throws IOException {
        boolean known = last.equals(incomingLast) && totalBytes == incomingTotalBytes;
        if ((!known && offset != 0) || last.index() < purgedRevision) {
            return 0;
        }
        try {
            if (!known) {
                dropIncoming();
                incoming = disk.open(directory.incomingSnapshot());
                check = new IncomingSnapshotCheck(disk, directory.incomingSnapshot());
                incomingLast = last;
                incomingTotalBytes = totalBytes;
                LOGGER.info(
                        "receiving a snapshot of {} KiB, up to entry {}, in {}",
                        totalBytes >> 10,
                        last.index(),
                        directory.incomingSnapshot());
            }
            writeChunk(offset, bytes);
        } catch (DiskFullException e) {
            if (incoming != null) {
                incoming.truncate(incomingBytes); // The returned offset requests the chunk again.
            }
        }
        return incomingBytes;
    }

    private void writeChunk(long offset, byte[] bytes) throws IOException {
        if (incoming != null && offset == incomingBytes && bytes.length <= incomingTotalBytes - offset) {
            incoming.write(offset, ByteBuffer.wrap(bytes));
            incomingBytes += bytes.length;
            if (incomingBytes - incomingSyncedBytes >= SYNC_BYTES) {
                incoming.sync();
                incomingSyncedBytes = incomingBytes;
            }
            if (incomingBytes < incomingTotalBytes) {
                check.onGrown(incomingBytes);
            }
        }
    }

    /** See {@link Journal#verifyReceived}. */
    public ReceivedSnapshot verify() throws IOException {
        if (verified != null) {
            return verified;
        }
        if (incoming == null || incomingBytes != incomingTotalBytes) {
            throw new IllegalStateException("no snapshot was received completely");
        }
        incoming.sync();
        incoming.close();
        incoming = null;
        // The file's name must also be durable before the metadata records its installation.
        disk.syncDirectory(directory.path());
        ReceivedSnapshot received = check.finish();
        if (received != null && received.header().last().equals(incomingLast)) {
            verified = received;
            return verified;
        }
        // The peer must send the snapshot again from the start.
        dropIncoming();
        return null;
    }

    /** Returns the last entry of the received and verified snapshot, or null if there is none. */
    EntryId verified() {
        return verified == null ? null : verified.header().last();
    }

    /** Makes the received and verified snapshot the current one. */
    public void install() throws IOException {
        directory.rename(directory.incomingSnapshot(), directory.snapshot());
        current = verified();
        LOGGER.info("received and verified the snapshot up to entry {}", current.index());
        clearIncoming();
        endIdleTransfers();
    }

    /** See {@link Journal#readSnapshot}. */
    public SnapshotChunk read(int peer, EntryId wanted, long offset, int bytesMax) throws IOException {
        Transfer open = transfers.get(peer);
        boolean continues = open != null && open.last.equals(wanted);
        if (!continues) {
            endTransfer(peer);
            if (current.equals(EntryId.NONE)) {
                return null;
            }
            DiskFile file = disk.openForReading(directory.snapshot());
            open = new Transfer(current, file.size(), file);
            transfers.put(peer, open);
        }
        sentTo.add(peer);
        long from = open.last.equals(wanted) && offset >= 0 && offset <= open.totalBytes ? offset : 0;
        byte[] bytes = new byte[(int) Math.min(bytesMax, open.totalBytes - from)];
        try {
            // A follower may resume in the middle. The bytes that it skips are not verified.
            if (from == 0 || open.parts == null || from > open.parts.verifiedBytes()) {
                open.parts = new SnapshotParts(open.file, directory.snapshot(), open.totalBytes, from);
            }
            open.parts.verifyTo(from + bytes.length);
        } catch (CorruptSnapshotException e) {
            endTransfer(peer);
            if (open.last.equals(current)) {
                throw CorruptionException.found(e);
            }
            return read(peer, EntryId.NONE, 0, bytesMax); // A newer snapshot has replaced the corrupt one.
        }
        open.file.readFully(from, ByteBuffer.wrap(bytes));
        return new SnapshotChunk(open.last, open.totalBytes, from, bytes);
    }

    /**
     * Returns the last index of the oldest snapshot with an open transfer, or a value above every index if there is
     * none.
     */
    long oldestTransferIndex() {
        return transfers.values().stream()
                .mapToLong(each -> each.last.index())
                .min()
                .orElse(Long.MAX_VALUE - 1);
    }

    /** Size of the largest snapshot that a peer is being sent; 0 if none is. */
    long largestTransferBytes() {
        return transfers.values().stream()
                .mapToLong(each -> each.totalBytes)
                .max()
                .orElse(0);
    }

    /**
     * Closes the transfers that were idle since the previous snapshot, because a replaced file uses disk space while it
     * is open.
     */
    private void endIdleTransfers() throws IOException {
        for (Integer peer : List.copyOf(transfers.keySet())) {
            if (!sentTo.contains(peer)) {
                endTransfer(peer);
            }
        }
        sentTo.clear();
    }

    /** Stops sending and receiving snapshots from before a revision, which the current snapshot must include. */
    void purgeBefore(long revision) throws IOException {
        purgedRevision = Math.max(purgedRevision, revision);
        for (Integer peer : List.copyOf(transfers.keySet())) {
            if (transfers.get(peer).last.index() < revision) {
                endTransfer(peer);
            }
        }
        if (incomingLast != null && incomingLast.index() < revision) {
            dropIncoming();
        }
        disk.syncDirectory(directory.path());
    }

    void endTransfer(int peer) throws IOException {
        Transfer open = transfers.remove(peer);
        if (open != null) {
            open.file.close();
        }
    }

    @Override
    public void close() throws IOException {
        for (Integer peer : List.copyOf(transfers.keySet())) {
            endTransfer(peer);
        }
        closeIncoming();
    }

    private void closeIncoming() throws IOException {
        try {
            if (check != null) {
                check.close();
            }
        } finally {
            if (incoming != null) {
                incoming.close();
            }
        }
    }

    void dropIncoming() throws IOException {
        closeIncoming();
        clearIncoming();
        if (disk.exists(directory.incomingSnapshot())) {
            disk.delete(directory.incomingSnapshot());
        }
    }

    private void clearIncoming() {
        incoming = null;
        check = null;
        incomingLast = null;
        incomingBytes = 0;
        incomingSyncedBytes = 0;
        incomingTotalBytes = 0;
        verified = null;
    }
}
