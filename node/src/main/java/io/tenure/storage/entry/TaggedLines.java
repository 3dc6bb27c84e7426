package io.tenure.storage.entry;

import io.tenure.raft.Configuration;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryBatch;
import io.tenure.raft.EntryList;
import io.tenure.raft.EntryRange;
import io.tenure.raft.lease.KeyPrefixes;
import io.tenure.stage.HeapBytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.stream.LongStream;

/**
 * A batch of entries in wire layout: one array of lines, and one of tags (fixed-size entry headers) as in
 * {@code Batch.tags} of {@code peer.proto}. Each instance covers the entries of one term, but positions and line ends
 * count from the start of the whole batch. The arrays must not be modified.
 */
public final class TaggedLines implements EntryBatch {
    /**
     * The size of an entry's tag: the end offset of its line within the batch, its key hash, session and request
     * number.
     */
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

    /**
     * Caches {@link #changeCount} by position, with 0 for unknown; null until it is needed. Racing threads compute the
     * same values.
     */
    private int[] changeCounts;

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

    /** Writes the fixed-size header (tag) of entry number {@code position}, counted from 0, into {@code tags}. */
    public static void putTag(byte[] tags, int position, int lineEnd, long keyHash, long session, long number) {
        int at = position * TAG_BYTES;
        INTS.set(tags, at, lineEnd);
        LONGS.set(tags, at + KEY_HASH, keyHash);
        LONGS.set(tags, at + SESSION, session);
        LONGS.set(tags, at + NUMBER, number);
    }

    /**
     * Returns the tags that these entries have as one batch. They are not copied if the entries already begin a batch.
     */
    public static ByteBuffer tagsOf(EntryList entries) {
        EntryRange first = entries.range(0);
        if (entries.rangeCount() == 1 && first.firstSlot() == 0 && first.batch() instanceof TaggedLines lines) {
            return ByteBuffer.wrap(lines.tags, lines.tagsOffset, first.size() * TAG_BYTES);
        }
        byte[] tags = new byte[entries.size() * TAG_BYTES];
        int position = 0;
        int lineStart = 0;
        for (int number = 0; number < entries.rangeCount(); number++) {
            EntryRange range = entries.range(number);
            putTags(tags, position, lineStart, range);
            position += range.size();
            lineStart += range.textBytes();
        }
        return ByteBuffer.wrap(tags);
    }

    private static void putTags(byte[] tags, int position, int lineStart, EntryRange range) {
        int lineEnd = lineStart;
        for (int i = 0; i < range.size(); i++) {
            lineEnd += range.length(i);
            putTag(tags, position + i, lineEnd, range.keyHash(i), range.session(i), range.number(i));
        }
    }

    @Override
    public EntryBatch copy(int firstSlot, int count) {
        EntryRange range = new EntryRange(this, firstSlot, count);
        byte[] ownTags = new byte[count * TAG_BYTES];
        putTags(ownTags, 0, 0, range);
        byte[] ownText = Arrays.copyOfRange(text, range.offset(0), range.offset(0) + range.textBytes());
        return new TaggedLines(term, ownText, 0, ownTags, 0);
    }

    /** Where the line at {@code position} ends, exclusive, counted from the first line's start. */
    public int lineEnd(int position) {
        return (int) INTS.get(tags, tag(position));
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
    public int lineOffset(int position) {
        return position == 0 ? textOffset : textOffset + lineEnd(position - 1);
    }

    @Override
    public int lineLength(int position) {
        return position == 0 ? lineEnd(0) : lineEnd(position) - lineEnd(position - 1);
    }

    @Override
    public long lineMemoryBytes(int position) {
        return HeapBytes.ofArray(lineLength(position));
    }

    @Override
    public long keyHash(int position) {
        return (long) LONGS.get(tags, tag(position) + KEY_HASH);
    }

    @Override
    public long[] keyHashes(int position) {
        LineParser parser = new LineParser();
        LongStream.Builder hashes = LongStream.builder();
        if (!endsUnnamedKeys(position) && parser.tryParse(new Entry(this, position))) {
            for (boolean more = parser.hasChange(); more; more = parser.nextChange()) {
                hashes.add(parser.changedKeyHash());
            }
        }
        return hashes.build().toArray();
    }

    @Override
    public boolean changesKeyUnder(int position, KeyPrefixes prefixes) {
        int start = lineOffset(position);
        return endsUnnamedKeys(position)
                || ChangedKeys.areAnyUnder(prefixes, text, start, start + lineLength(position) - 1);
    }

    private boolean endsUnnamedKeys(int position) {
        int start = lineOffset(position);
        return ChangedKeys.endsUnnamedKeys(text, start, start + lineLength(position) - 1);
    }

    @Override
    public int changeCount(int position) {
        int[] counts = changeCounts;
        if (counts == null || counts.length <= position) {
            counts = counts == null ? new int[position + 1] : Arrays.copyOf(counts, 2 * position);
            changeCounts = counts;
        }
        int count = counts[position];
        if (count == 0) {
            count = countChanges(position);
            counts[position] = count;
        }
        return count;
    }

    private int countChanges(int position) {
        if (isAdministrative(position)) {
            return 0;
        }
        int count = 0;
        int fieldsLeft = 0;
        int last = lineOffset(position) + lineLength(position) - 1;
        for (int at = lineOffset(position); at < last; at = LineFormat.endOfField(text, at + 1, last)) {
            if (text[at] == ' ' && fieldsLeft-- == 0) {
                // The next word is SET, EXPIRE, KEEP or LEASE with two fields, DEL or UNTIL with one, or the term.
                byte letter = text[at + 1];
                boolean changesKey = letter == 'S' || letter == 'E' || letter == 'K' || letter == 'D';
                fieldsLeft = letter == 'D' || letter == 'U' ? 1 : 2;
                count += changesKey ? 1 : 0;
            }
        }
        return count;
    }

    @Override
    public Configuration configuration(int position) {
        Entry entry = new Entry(this, position);
        if (!Operation.MEMBERS.begins(entry)) {
            return null;
        }
        LineParser parser = new LineParser();
        return parser.tryParse(entry) ? ConfigurationText.parse(parser.text()) : null;
    }

    @Override
    public boolean isAdministrative(int position) {
        // A client can choose a key whose hash is that of many keys.
        Entry entry = new Entry(this, position);
        return Operation.FORMAT.begins(entry) || Operation.MEMBERS.begins(entry) || Operation.USER.begins(entry);
    }

    @Override
    public long session(int position) {
        return (long) LONGS.get(tags, tag(position) + SESSION);
    }

    @Override
    public long number(int position) {
        return (long) LONGS.get(tags, tag(position) + NUMBER);
    }

    private int tag(int position) {
        return tagsOffset + position * TAG_BYTES;
    }
}
