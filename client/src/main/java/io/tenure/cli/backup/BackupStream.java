package io.tenure.cli.backup;

import com.google.protobuf.ByteString;
import io.tenure.protocol.BackupHeader;
import io.tenure.protocol.SnapshotCheck;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/**
 * A backup that goes into a pipe. It uses no temporary file, because the pipe may be there to encrypt it. The last line
 * is held back until the backup is verified, so a reader can always tell a failed backup from a good one.
 */
public final class BackupStream implements BackupTarget {
    private final OutputStream out;
    private byte[] header;
    private SnapshotCheck check;
    private boolean hasWritten;

    /** Writes to this stream, and closes it at the end. */
    public BackupStream(OutputStream out) {
        this.out = out;
    }

    @Override
    public void begin(BackupHeader first) {
        header = first.toBytes();
        check = new SnapshotCheck(header.length);
    }

    @Override
    public boolean canBeginAgain() {
        return !hasWritten;
    }

    @Override
    public void append(ByteString bytes) {
        write(check.add(bytes));
    }

    @Override
    public SnapshotCheck.Contents verify() throws IOException {
        return check.verify();
    }

    @Override
    public void commit() {
        write(check.tail());
    }

    private void write(ByteString bytes) {
        try {
            if (!hasWritten) {
                hasWritten = true;
                out.write(header);
            }
            out.write(bytes.toByteArray());
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        out.close();
    }
}
