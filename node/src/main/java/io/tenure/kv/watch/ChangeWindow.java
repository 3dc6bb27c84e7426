package io.tenure.kv.watch;

import com.google.protobuf.UnsafeByteOperations;
import io.tenure.model.StoreReader;
import io.tenure.model.request.KeyInterval;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.KeyState;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.WatchReply;
import io.tenure.raft.Entry;
import io.tenure.stage.TurnBudget;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.LineParser;
import io.tenure.storage.entry.Operation;
import io.tenure.storage.entry.SessionTag;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;

/** The key changes of a range of committed entries, parsed once for all watchers. */
final class ChangeWindow {
    /** Limits a response, unless the changes of a single entry are larger. */
    private static final int ANSWER_BYTES_MAX = Limits.orShrunk(256 << 10, 300);

    private static final int OVERHEAD_BYTES = 100;

    private static final class KeyChange {
        private final long index;
        private final byte[] key;
        /** The key and its new value, or null for a deletion. */
        private final byte[] keyValue;

        private final boolean isExpired;

        private KeyChange(long index, byte[] key, byte[] keyValue, boolean isExpired) {
            this.isExpired = isExpired;
            this.index = index;
            this.key = key;
            this.keyValue = keyValue;
        }

        private int bytes() {
            return OVERHEAD_BYTES + key.length + (keyValue == null ? 0 : keyValue.length);
        }

        private KeyState.Builder onTheWire() {
            KeyVersion.Builder version = KeyVersion.newBuilder().setRevision(index);
            if (keyValue != null) {
                version.setValue(UnsafeByteOperations.unsafeWrap(
                        keyValue, KeyValue.valueStart(keyValue), KeyValue.valueLength(keyValue)));
            }
            return KeyState.newBuilder()
                    .setKey(UnsafeByteOperations.unsafeWrap(key))
                    .setVersion(version)
                    .setExpired(isExpired);
        }
    }

    private final StoreReader store;
    private final LineParser parser = new LineParser();
    private final List<KeyChange> changes = new ArrayList<>();
    private final PrefixHashes prefixes = new PrefixHashes(at -> changes.get(at).key);
    private long baseIndex;
    private long lastIndex;
    private long bytes;

    ChangeWindow(StoreReader store) {
        this.store = store;
    }

    /** Returns the index just before the window's first entry. */
    long baseIndex() {
        return baseIndex;
    }

    long lastIndex() {
        return lastIndex;
    }

    /** Empties the window, which then starts after {@code index}. */
    void reset(long index) {
        changes.clear();
        prefixes.clear();
        bytes = 0;
        baseIndex = index;
        lastIndex = index;
    }

    /**
     * Decodes a large entry ahead of {@link #add}. Returns false if the budget ran out first; the next call continues.
     */
    boolean prepare(Entry entry, TurnBudget budget) {
        return !budget.isSpent()
                && (entry.length() <= LineParser.STEP_BYTES || budget.finish(() -> parser.decodeSome(entry)));
    }

    /**
     * Adds the next applied entry, and calls {@code changed} for each visible key that it sets or deletes, before
     * {@link #lastIndex} advances.
     */
    void add(Entry entry, Consumer<byte[]> changed) {
        parser.parse(entry);
        boolean isExpiry = SessionTag.isExpiry(entry.session(), entry.number());
        boolean hidesKeys = store.format().isLatestAt(lastIndex + 1);
        for (boolean more = parser.hasChange(); more; more = parser.nextChange()) {
            byte[] keyValue = parser.change() != Operation.EXPIRE ? parser.keyValue() : null;
            if (keyValue != null && !(hidesKeys && KeyValue.isInHiddenRange(keyValue))) {
                KeyChange change = new KeyChange(
                        lastIndex + 1,
                        KeyValue.keyBytes(keyValue),
                        parser.change() == Operation.SET ? keyValue : null,
                        isExpiry);
                changes.add(change);
                bytes += change.bytes();
                changed.accept(change.key);
            }
        }
        lastIndex++;
    }

    /**
     * Drops the oldest changes if the window is too large. It drops a quarter at once, because the rest must be
     * shifted.
     */
    void trim(long bytesMax) {
        if (bytes <= bytesMax) {
            return;
        }
        int count = 0;
        while (bytes > bytesMax * 3 / 4) {
            KeyChange oldest = changes.get(count++);
            bytes -= oldest.bytes();
            baseIndex = oldest.index;
        }
        changes.subList(0, count).clear();
        prefixes.clear();
    }

    /**
     * Returns the poll's next changes, and advances the poll past them. The poll must have reached {@link #baseIndex}.
     */
    WatchReply take(Poll poll) {
        List<KeyChange> found = new ArrayList<>();
        long upTo = Math.min(lastIndex, poll.untilIndex);
        long foundBytes = 0;
        IntUnaryOperator nextNear = nextNear(poll.span);
        for (int at = nextNear.applyAsInt(firstAfter(poll.searchedIndex));
                at < changes.size() && changes.get(at).index <= upTo;
                at = nextNear.applyAsInt(at + 1)) {
            KeyChange change = changes.get(at);
            if (poll.span.contains(change.key)) {
                found.add(change);
                foundBytes += change.bytes();
                if (foundBytes > ANSWER_BYTES_MAX && change.index > found.get(0).index) {
                    upTo = change.index - 1;
                }
            }
        }
        poll.advanceTo(upTo);
        WatchReply.Builder reply = WatchReply.newBuilder();
        for (KeyChange change : found) {
            if (change.index <= upTo) {
                reply.addChanges(change.onTheWire());
            }
        }
        return reply.build();
    }

    /** Returns a function that skips ahead in {@link #changes} to the next change whose key may be in {@code span}. */
    private IntUnaryOperator nextNear(KeyInterval span) {
        int length = span.prefixLength();
        return from -> prefixes.next(span.start(), length, from, changes.size());
    }

    /** Drops the changes up to and including this index. */
    void dropUpTo(long index) {
        if (baseIndex < Math.min(index, lastIndex)) {
            baseIndex = Math.min(index, lastIndex);
            List<KeyChange> dropped = changes.subList(0, firstAfter(baseIndex));
            bytes -= dropped.stream().mapToLong(KeyChange::bytes).sum();
            dropped.clear();
            prefixes.clear();
        }
    }

    int countAfter(long index) {
        return changes.size() - firstAfter(index);
    }

    private int firstAfter(long index) {
        int low = 0;
        int high = changes.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (changes.get(middle).index <= index) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
