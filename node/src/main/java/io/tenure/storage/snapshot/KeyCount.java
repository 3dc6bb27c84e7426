package io.tenure.storage.snapshot;

import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.storage.entry.KeyValue;

/** Counts the keys of a snapshot that clients can see. */
public final class KeyCount extends SnapshotReader.Ignoring {
    private boolean hidesKeys;
    private long count;

    /** Returns a count with its noun, such as "1 key". */
    public static String text(long keys) {
        return keys + (keys == 1 ? " key" : " keys");
    }

    @Override
    public void begin(SnapshotHeader header) {
        hidesKeys = header.format().isLatest();
    }

    @Override
    public void value(byte[] keyValue) {
        count += hidesKeys && KeyValue.isInHiddenRange(keyValue) ? 0 : 1;
    }

    public String text() {
        return text(count);
    }
}
