package io.tenure.replica.backup;

import io.tenure.storage.disk.DiskFile;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Sorts more records than fit in memory by an unsigned number. Records of the same number keep their order. It appends
 * sorted runs to a scratch file, which several sorts may share, and merges them. The merge needs one small buffer for
 * each run.
 */
final class ExternalSort {
    private static final int RUN_BYTES = 8 << 20;

    /** What a record costs in memory besides its bytes. */
    private static final int RECORD_OVERHEAD_BYTES = 64;

    interface Receiver {
        void accept(long number, byte[] bytes) throws IOException;
    }

    @SuppressWarnings("ArrayRecordComponent") // It is never compared.
    private record Numbered(long number, byte[] bytes) {}

    /** A run in the file, of which only the number of the next record has been read. */
    private static final class Run {
        private final long start;
        private final DataInputStream in;
        private int left;
        private long next;

        Run(DiskFile file, long start, int count) throws IOException {
            this.start = start;
            in = new DataInputStream(FileStreams.reading(file, start));
            left = count;
            next = in.readLong();
        }

        byte[] take() throws IOException {
            byte[] bytes = new byte[in.readInt()];
            in.readFully(bytes);
            if (--left > 0) {
                next = in.readLong();
            }
            return bytes;
        }
    }

    private final DiskFile scratch;
    private final List<Numbered> held = new ArrayList<>();
    private final PriorityQueue<Run> runs = new PriorityQueue<>(
            (a, b) -> a.next != b.next ? Long.compareUnsigned(a.next, b.next) : Long.compare(a.start, b.start));
    private long heldBytes;

    ExternalSort(DiskFile scratch) {
        this.scratch = scratch;
    }

    void add(long number, byte[] bytes) throws IOException {
        held.add(new Numbered(number, bytes));
        heldBytes += RECORD_OVERHEAD_BYTES + bytes.length;
        if (heldBytes >= RUN_BYTES) {
            writeRun();
        }
    }

    /** Passes all records in order, and forgets them. */
    void drain(Receiver receiver) throws IOException {
        if (!held.isEmpty()) {
            writeRun();
        }
        for (Run run = runs.poll(); run != null; run = runs.poll()) {
            long number = run.next;
            receiver.accept(number, run.take());
            if (run.left > 0) {
                runs.add(run);
            }
        }
    }

    private void writeRun() throws IOException {
        held.sort((a, b) -> Long.compareUnsigned(a.number(), b.number()));
        long start = scratch.size();
        DataOutputStream out = new DataOutputStream(FileStreams.writing(scratch, start));
        for (Numbered each : held) {
            out.writeLong(each.number());
            out.writeInt(each.bytes().length);
            out.write(each.bytes());
        }
        out.flush();
        runs.add(new Run(scratch, start, held.size()));
        held.clear();
        heldBytes = 0;
    }
}
