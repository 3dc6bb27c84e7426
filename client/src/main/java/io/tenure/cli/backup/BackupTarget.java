package io.tenure.cli.backup;

import com.google.protobuf.ByteString;
import io.tenure.protocol.BackupHeader;
import io.tenure.protocol.SnapshotCheck;
import java.io.Closeable;
import java.io.IOException;

/**
 * Where a backup is written. A failure to write is an {@link java.io.UncheckedIOException}, because another node would
 * not help.
 */
public interface BackupTarget extends Closeable {
    /** Begins the download from one node, and discards what an earlier attempt has written. */
    void begin(BackupHeader header);

    /** Returns whether {@link #begin} may be called again. */
    boolean canBeginAgain();

    /** Adds the next bytes of the snapshot. */
    void append(ByteString bytes);

    /** Compares the snapshot with the checksum in its last line. */
    SnapshotCheck.Contents verify() throws IOException;

    /** Completes a verified backup. Before that, the output cannot be mistaken for a valid backup. */
    void commit() throws IOException;
}
