package io.tenure.cli.migration;

import java.io.OutputStream;
import java.io.PrintStream;

/**
 * Passes on JSON lines so that, until {@link #close}, the output always ends inside a line. The reader of a pipe never
 * sees the writer's exit code, and recognizes a killed writer only by that. One thread uses it.
 */
final class OpenLineOutput extends OutputStream {
    /** A pipe takes a write of this size as a whole. A signal can end a larger one anywhere. */
    private static final int WRITE_BYTES_MAX = System.getProperty("os.name").equals("Linux") ? 4096 : 512;

    private final PrintStream target;
    private final byte[] buffer = new byte[WRITE_BYTES_MAX];
    private int count;

    OpenLineOutput(PrintStream target) {
        this.target = target;
    }

    @Override
    public void write(int next) {
        write(new byte[] {(byte) next}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        for (int done = 0; done < length; ) {
            if (count == buffer.length) {
                flush();
            }
            int taken = Math.min(length - done, buffer.length - count);
            System.arraycopy(bytes, offset + done, buffer, count, taken);
            count += taken;
            done += taken;
        }
    }

    /** Keeps back at least one byte, and stops neither before nor after a line break. No line may be empty. */
    @Override
    public void flush() {
        int end = count - 1;
        while (end > 0 && (buffer[end] == '\n' || buffer[end - 1] == '\n')) {
            end--;
        }
        send(Math.max(0, end));
    }

    /** Completes the output, and leaves the target open. */
    @Override
    public void close() {
        send(count);
    }

    private void send(int length) {
        if (length > 0) {
            target.write(buffer, 0, length);
            count -= length;
            System.arraycopy(buffer, length, buffer, 0, count);
        }
    }
}
