package io.tenure.storage.entry;

import io.tenure.raft.Configuration;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryBatch;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.stream.LongStream;

/**
 * A batch of entries in wire layout: one array of lines, and one of tags as in {@code Batch.tags} of
 * {@code peer.proto}. Each instance covers the entries of one term, but positions and line ends count from the start of
 * the whole batch. The arrays must not be modified.
 */
public final class TaggedLines implements EntryBatch {
    /** The size of an entry's tag: the end offset of its line within the batch, its key hash, session and request number. */
    public static final int TAG_BYTES = Integer.BYTES + 3 * Long.BYTES;

    private static final int KEY_HASH = Integer.BYTES;
    private static final int SESSION = KEY_HASH + Long.BYTES;
    private static final int NUMBER = SESSION + Long.BYTES;

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

    private final long term;
    private final byte[] text;
    private final int textOffset;
    private final byte[] tags;
    private final int tagsOffset;

    public TaggedLines(long term, byte[] text, int textOffset, byte[] tags, int tagsOffset) {
        this.term = term;
        this.text = text;
        this.textOffset = textOffset;
        this.tags = tags;
        this.tagsOffset = tagsOffset;
    }

    /**
     * Creates a single entry backed by a slice of {@code bytes}, which the caller must not modify afterwards.
     *
     * @param keyHash 64-bit hash of the key of a write; {@link Entry#NO_KEY} makes it a NO-OP
     * @param session client session, or {@link Entry#NO_SESSION}
     * @param number request number in the session
     */
    public static Entry one(long term, long keyHash, long session, long number, byte[] bytes, int offset, int length) {
        byte[] tag = new byte[TAG_BYTES];
        putTag(tag, 0, length, keyHash, session, number);
        return new Entry(new TaggedLines(term, bytes, offset, tag, 0), 0);
    }

    /** Writes the tag of the batch's entry at {@code place}, counted from 0. The first tag is at the start of the array. */
    public static void putTag(byte[] tags, int place, int lineEnd, long keyHash, long session, long number) {
        int at = place * TAG_BYTES;
        INTS.set(tags, at, lineEnd);
        LONGS.set(tags, at + KEY_HASH, keyHash);
        LONGS.set(tags, at + SESSION, session);
        LONGS.set(tags, at + NUMBER, number);
    }

    /** Where the line at {@code place} ends, exclusive, counted from the first line's start. */
    public int lineEnd(int place) {
        return (int) INTS.get(tags, tag(place));
    }

    @Override
    public long term() {
        return term;
    }

    @Override
    public byte[] text() {
        return text;
    }

    @Override
    public int lineOffset(int place) {
        return place == 0 ? textOffset : textOffset + lineEnd(place - 1);
    }

    @Override
    public int lineLength(int place) {
        return place == 0 ? lineEnd(0) : lineEnd(place) - lineEnd(place - 1);
    }

    @Override
    public long keyHash(int place) {
        return (long) LONGS.get(tags, tag(place) + KEY_HASH);
    }

    @Override
    public long[] keyHashes(int place) {
        LineParser parser = new LineParser();
        LongStream.Builder hashes = LongStream.builder();
        if (parser.tryParse(new Entry(this, place))) {
            for (boolean more = parser.hasChange(); more; more = parser.nextChange()) {
                hashes.add(parser.changedKeyHash());
            }
        }
        return hashes.build().toArray();
    }

    @Override
    public int changeCount(int place) {
        if (isAdministrative(place)) {
            return 0;
        }
        int count = 0;
        int fieldsLeft = 0;
        int last = lineOffset(place) + lineLength(place) - 1;
        for (int at = lineOffset(place); at < last; at++) {
            if (text[at] == ' ' && fieldsLeft-- == 0) {
                // The next word is SET or EXPIRE with two fields, DEL or UNTIL with one, or the term.
                byte letter = text[at + 1];
                fieldsLeft = letter == 'S' || letter == 'E' ? 2 : 1;
                count += fieldsLeft == 2 || letter == 'D' ? 1 : 0;
            }
        }
        return count;
    }

    @Override
    public Configuration configuration(int place) {
        Entry entry = new Entry(this, place);
        if (!Operation.MEMBERS.begins(entry)) {
            return null;
        }
        LineParser parser = new LineParser();
        return parser.tryParse(entry) ? ConfigurationText.parse(parser.text()) : null;
    }

    @Override
    public boolean isAdministrative(int place) {
        return !Operation.TXN.begins(new Entry(this, place));
    }

    @Override
    public long session(int place) {
        return (long) LONGS.get(tags, tag(place) + SESSION);
    }

    @Override
    public long number(int place) {
        return (long) LONGS.get(tags, tag(place) + NUMBER);
    }

    private int tag(int place) {
        return tagsOffset + place * TAG_BYTES;
    }
}
