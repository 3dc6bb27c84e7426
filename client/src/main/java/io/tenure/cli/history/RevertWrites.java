package io.tenure.cli.history;

import io.tenure.protocol.Limits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/** The writes of a revert, in temporary files. They are added in key order, and then read once. */
final class RevertWrites implements AutoCloseable {
    private static final int GROUP_BYTES_MAX = Limits.VALUE_BYTES_MAX_HIGHEST;

    private final SavedKeys singles;
    private final SavedKeys grouped;
    private final LongStream.Builder offsets = LongStream.builder();

    /** Each element has a group number in its upper 32 bits, and an index into {@link #offsets} in the lower ones. */
    private final LongStream.Builder members = LongStream.builder();

    private int memberCount;
    private long count;

    RevertWrites(Path directory) throws IOException {
        singles = new SavedKeys(directory);
        try {
            grouped = new SavedKeys(directory);
        } catch (IOException e) {
            singles.close();
            throw e;
        }
    }

    void addSingle(RevertWrite write) throws IOException {
        write.shortened().saveTo(singles);
        count++;
    }

    void addToGroup(int group, RevertWrite write) throws IOException {
        offsets.add(grouped.bytes());
        members.add((long) group << Integer.SIZE | memberCount++);
        write.shortened().saveTo(grouped);
        count++;
    }

    long count() {
        return count;
    }

    void forEachSingle(Consumer<RevertWrite> action) throws IOException {
        for (RevertWrite write = RevertWrite.readFrom(singles); write != null; write = RevertWrite.readFrom(singles)) {
            action.accept(write);
        }
    }

    /** Passes each group in key order, and in parts if it is too large for one request. */
    void forEachGroup(Consumer<List<RevertWrite>> action) throws IOException {
        long[] offsetByIndex = offsets.build().toArray();
        long[] sorted = members.build().sorted().toArray();
        List<RevertWrite> part = new ArrayList<>();
        int bytes = 0;
        for (int i = 0; i < sorted.length; i++) {
            grouped.seek(offsetByIndex[(int) sorted[i]]);
            RevertWrite write = RevertWrite.readFrom(grouped);
            part.add(write);
            bytes += write.bytes();
            boolean isLast = i + 1 == sorted.length || sorted[i + 1] >> Integer.SIZE != sorted[i] >> Integer.SIZE;
            if (isLast || part.size() == Limits.ATOMIC_KEYS_MAX || bytes > GROUP_BYTES_MAX) {
                action.accept(part);
                part = new ArrayList<>();
                bytes = 0;
            }
        }
    }

    @Override
    public void close() throws IOException {
        try (grouped) {
            singles.close();
        }
    }
}
