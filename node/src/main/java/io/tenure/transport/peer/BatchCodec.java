package io.tenure.transport.peer;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tenure.model.ByteStrings;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.Batch;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryList;
import io.tenure.raft.EntryRange;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.LineParser;
import io.tenure.storage.entry.SessionTag;
import io.tenure.storage.entry.TaggedLines;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Encodes consecutive entries as one text with separate tags, and decodes them. Entries that are adjacent in an array
 * are sent as one slice of it, and decoded entries refer to the arrays in which they arrived.
 */
final class BatchCodec {
    private static final byte[] NO_OP = "NO-OP ".getBytes(StandardCharsets.US_ASCII);

    private BatchCodec() {}

    /** The batch of {@code entries}, at least one. */
    static Batch encode(List<Entry> list) {
        EntryList entries = EntryList.from(list);
        Batch.Builder batch = Batch.newBuilder();
        long firstTerm = entries.range(0).term();
        if (firstTerm == entries.range(entries.rangeCount() - 1).term()) {
            batch.addTerms(firstTerm);
        } else {
            entries.forEach(entry -> batch.addTerms(entry.term()));
        }
        CRC32C crc = new CRC32C();
        batch.setText(text(entries, crc));
        ByteBuffer tags = TaggedLines.tagsOf(entries);
        batch.setTags(UnsafeByteOperations.unsafeWrap(tags));
        crc.update(tags);
        return batch.setChecksum((int) crc.getValue()).build();
    }

    /** Returns the lines as slices of their arrays, and adds them to {@code crc}. */
    @SuppressWarnings("ReferenceEquality") // Only ranges of one buffer can be adjacent.
    private static ByteString text(EntryList entries, CRC32C crc) {
        List<ByteString> slices = new ArrayList<>(1);
        for (int next = 0; next < entries.rangeCount(); ) {
            byte[] bytes = entries.range(next).bytes();
            int from = entries.range(next).offset(0);
            int to = from;
            while (next < entries.rangeCount()
                    && entries.range(next).bytes() == bytes
                    && entries.range(next).offset(0) == to) {
                to += entries.range(next++).textBytes();
            }
            crc.update(bytes, from, to - from);
            slices.add(UnsafeByteOperations.unsafeWrap(bytes, from, to - from));
        }
        return ByteString.copyFrom(slices);
    }

    /**
     * The entries of {@code batch}.
     *
     * @param termMin term of the entry before the first
     * @param termMax term of the message
     * @throws MalformedFrameException if the batch contradicts itself or these terms
     */
    static List<Entry> decode(Batch batch, long termMin, long termMax) throws MalformedFrameException {
        ByteStrings tags = ByteStrings.in(batch.getTags());
        int count = checkedCount(batch);
        ByteStrings text = ByteStrings.in(batch.getText());
        int length = text.end() - text.offset();
        EntryList entries = new EntryList();
        TaggedLines lines = null;
        long term = Math.max(termMin, 0);
        int start = 0;
        for (int i = 0; i < count; i++) {
            long termOfEntry = termOf(batch, i);
            if (termOfEntry < term || termOfEntry > termMax) {
                throw malformed(i, "term " + termOfEntry + " is not in " + term + ".." + termMax);
            }
            if (lines == null || termOfEntry != term) {
                lines = new TaggedLines(termOfEntry, text.array(), text.offset(), tags.array(), tags.offset());
                term = termOfEntry;
            }
            int end = lines.lineEnd(i);
            if (end <= start || end > length) {
                throw malformed(
                        i, "line end " + Integer.toUnsignedString(end) + " is not in " + (start + 1) + ".." + length);
            }
            check(lines, i);
            if (i == count - 1 || termOf(batch, i + 1) != term) {
                entries.append(new EntryRange(lines, entries.size(), i + 1 - entries.size()));
            }
            start = end;
        }
        if (start != length) {
            throw malformed("the last line ends at " + start + ", the text at " + length);
        }
        checkChecksum(batch, text, tags);
        return entries;
    }

    private static long termOf(Batch batch, int i) {
        return batch.getTerms(batch.getTermsCount() == 1 ? 0 : i);
    }

    /** Verifies the checksum of the text and the tags, which are stored without being parsed. */
    private static void checkChecksum(Batch batch, ByteStrings text, ByteStrings tags) throws MalformedFrameException {
        CRC32C crc = new CRC32C();
        crc.update(text.array(), text.offset(), text.end() - text.offset());
        crc.update(tags.array(), tags.offset(), tags.end() - tags.offset());
        if ((int) crc.getValue() != batch.getChecksum()) {
            throw malformed("the checksum is wrong");
        }
    }

    private static int checkedCount(Batch batch) throws MalformedFrameException {
        int bytes = batch.getTags().size();
        if (bytes % TaggedLines.TAG_BYTES != 0) {
            throw malformed("tags of " + bytes + " bytes; an entry has " + TaggedLines.TAG_BYTES);
        }
        int count = bytes / TaggedLines.TAG_BYTES;
        if (count == 0 || count > Limits.BATCH_ENTRIES_MAX) {
            throw malformed(count + " entries; 1.." + Limits.BATCH_ENTRIES_MAX + " are allowed");
        }
        if (batch.getTermsCount() != 1 && batch.getTermsCount() != count) {
            throw malformed(batch.getTermsCount() + " terms for " + count + " entries");
        }
        return count;
    }

    private static void check(TaggedLines lines, int i) throws MalformedFrameException {
        long session = lines.session(i);
        long number = lines.number(i);
        boolean noOp = lines.keyHash(i) == Entry.NO_KEY;
        int start = lines.lineOffset(i);
        checkLine(i, lines.text(), start, start + lines.lineLength(i), lines.term(), noOp);
        if (noOp && session != Entry.NO_SESSION && !SessionTag.isTransactional(session)) {
            throw malformed(i, "a NO-OP with a session");
        }
        boolean isBirth = noOp && number == Format.LATEST;
        if (session == Entry.NO_SESSION ? number != 0 && !isBirth : number <= 0) {
            throw malformed(
                    i, "number " + Long.toUnsignedString(number) + " with session " + Long.toHexString(session));
        }
        // A node must not acknowledge an upgrade to a storage format that it cannot read.
        Entry entry = lines.keyHash(i) == Entry.MANY_KEYS ? new Entry(lines, i) : null;
        if (entry != null && Format.isUpgrade(entry) && !new LineParser().tryParse(entry)) {
            throw malformed(i, "a storage format that this version cannot read; upgrade this node");
        }
    }

    /** Checks only the start and the end of a line. The leader's encoder wrote the rest, which is not parsed here. */
    private static void checkLine(int i, byte[] text, int start, int end, long term, boolean noOp)
            throws MalformedFrameException {
        if (text[end - 1] != '\n') {
            throw malformed(i, "the line does not end in a line feed");
        }
        if (startsWithNoOp(text, start, end) != noOp) {
            throw malformed(i, noOp ? "a write without a key hash" : "a NO-OP with a key hash");
        }
        if (!endsWithTerm(text, start, end - 1, term)) {
            throw malformed(i, "the line does not end in term " + term);
        }
    }

    private static boolean startsWithNoOp(byte[] text, int start, int end) {
        if (end - start <= NO_OP.length) {
            return false;
        }
        for (int i = 0; i < NO_OP.length; i++) {
            if (text[start + i] != NO_OP[i]) {
                return false;
            }
        }
        return true;
    }

    private static boolean endsWithTerm(byte[] text, int start, int end, long term) {
        int at = end - 1;
        long rest = term;
        do {
            if (at <= start || text[at] != '0' + rest % 10) {
                return false;
            }
            at--;
            rest /= 10;
        } while (rest > 0);
        return text[at] == ' ';
    }

    private static MalformedFrameException malformed(int i, String problem) {
        return malformed("entry " + i + ": " + problem);
    }

    private static MalformedFrameException malformed(String problem) {
        return new MalformedFrameException("batch: " + problem);
    }
}
