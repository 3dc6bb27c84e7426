package io.tenure.replica.dump;

import io.tenure.gateway.RequestListener;
import io.tenure.raft.Entry;
import io.tenure.raft.Event;
import io.tenure.storage.entry.EncodedField;
import io.tenure.storage.entry.LineFormat;
import io.tenure.storage.entry.Operation;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.agrona.MutableDirectBuffer;

/**
 * Formats the statements of {@code dump.txt}, which scripts match word for word. Three of them end without a period:
 * heartbeat, new leader, and a follower's commit.
 */
public final class DumpStatements {
    /** A longer operation is truncated to this many bytes, followed by {@code ...}. */
    static final int OPERATION_BYTES_MAX = 8192;

    private static final String OMITTED = "<omitted>";
    private static final byte[] AND_MORE = bytes("...");
    private static final String OMITTED_TOKEN = "token=" + OMITTED;
    private static final byte[] TOKEN = bytes("token=");
    private static final byte[] SET = bytes(Operation.SET.word());
    private static final byte[] DEL = bytes(Operation.DEL.word());
    private static final byte[] EXPIRE = bytes(Operation.EXPIRE.word());
    private static final byte[] KEEP = bytes(Operation.KEEP.word());
    private static final byte[] TO_STATE_MACHINE = bytes(" to the state machine");
    private static final byte[] TO_STATE_MACHINE_OF_LEADER = bytes(" to the state machine.");

    private final int nodeId;
    private final boolean showsValues;
    private final EncodedField requestField = new EncodedField();
    private final byte[] received;
    private final byte[] committed;
    private final byte[] committedByLeader;

    /** Without {@code showsValues}, {@value #OMITTED} stands for each value. Token hashes are never shown. */
    public DumpStatements(int nodeId, boolean showsValues) {
        this.showsValues = showsValues;
        this.nodeId = nodeId;
        this.received = bytes("Node " + nodeId + " (leader) received an ");
        this.committed = bytes("Node " + nodeId + " committed the entry ");
        this.committedByLeader = bytes("Node " + nodeId + " (leader) committed the entry ");
    }

    public String of(Event event) {
        return switch (event.kind()) {
            case HEARTBEAT -> "Leader " + event.node() + " sending heartbeat & Renewing Lease";
            case LEASE_RENEWAL_FAILED -> "Leader " + event.node() + " lease renewal failed. Stepping Down.";
            case WAITING_FOR_OLD_LEASE -> "New Leader waiting for Old Leader Lease to timeout.";
            case ELECTION_TIMEOUT -> "Node " + event.node() + " election timer timed out, Starting election.";
            case BECAME_LEADER -> "Node " + event.node() + " became the leader for term " + event.term();
            case APPEND_ACCEPTED -> "Node " + nodeId + " accepted AppendEntries RPC from " + event.node() + ".";
            case APPEND_REJECTED -> "Node " + nodeId + " rejected AppendEntries RPC from " + event.node() + ".";
            case VOTE_GRANTED -> "Vote granted for Node " + event.node() + " in term " + event.term() + ".";
            case VOTE_DENIED -> "Vote denied for Node " + event.node() + " in term " + event.term() + ".";
            case STEPPING_DOWN -> event.node() + " Stepping down";
            case FOLLOWER_LOST_ENTRIES,
                    REJOINED,
                    COMMITS_NOTHING,
                    DISK_STALLED,
                    DISK_FULL,
                    AWAITS_MEMBERS,
                    HOLDER_SUSPENDED -> throw new IllegalArgumentException("no statement: " + event);
        };
    }

    String rpcFailed(int peer) {
        return "Error occurred while sending RPC to Node " + peer + ".";
    }

    /** Only one thread at a time may call it. */
    byte[] received(String operation, String key, String value) {
        ByteArrayOutputStream request = new ByteArrayOutputStream();
        request.writeBytes(bytes(operation + ' '));
        request.writeBytes(field(key));
        if (value != null) {
            request.write(' ');
            request.writeBytes(showsValues ? field(value) : bytes(OMITTED));
        }
        byte[] whole = request.toByteArray();
        int end = endOfShown(whole, 0, whole.length, OPERATION_BYTES_MAX);
        byte[] after = bytes(end == whole.length ? " request." : "... request.");
        return ByteBuffer.allocate(received.length + end + after.length)
                .put(received)
                .put(whole, 0, end)
                .put(after)
                .array();
    }

    /**
     * Writes the {@code dump.txt} line for an applied entry to the start of {@code to} without allocating, and returns
     * its length in bytes.
     */
    int committed(Entry entry, boolean leader, int operationBytesMax, MutableDirectBuffer to) {
        byte[] before = leader ? committedByLeader : committed;
        byte[] after = leader ? TO_STATE_MACHINE_OF_LEADER : TO_STATE_MACHINE;
        int end = endOfOperation(entry);
        int shownEnd = endOfShown(entry.bytes(), entry.offset(), end, operationBytesMax);
        to.putBytes(0, before);
        int at = before.length;
        if (showsValues && !Operation.USER.begins(entry)) {
            to.putBytes(at, entry.bytes(), entry.offset(), shownEnd - entry.offset());
            at += shownEnd - entry.offset();
        } else {
            at = putWithoutSecrets(entry, shownEnd, to, at);
        }
        if (shownEnd < end) {
            to.putBytes(at, AND_MORE);
            at += AND_MORE.length;
        }
        to.putBytes(at, after);
        return at + after.length;
    }

    /**
     * Copies the entry's log line up to {@code end} without its values and token hashes, and returns the position after
     * it.
     */
    private static int putWithoutSecrets(Entry entry, int end, MutableDirectBuffer to, int start) {
        byte[] line = entry.bytes();
        boolean isUser = Operation.USER.begins(entry);
        int at = start;
        // How many fields of the current change are still to come. They are counted because a key may look like a
        // keyword.
        int fieldsLeft = 0;
        boolean isSet = false;
        for (int from = entry.offset(); from < end; ) {
            int wordEnd = LineFormat.endOfField(line, from, end);
            if (isUser ? begins(line, from, wordEnd, TOKEN) : isSet && fieldsLeft == 1) {
                at += to.putStringWithoutLengthAscii(at, isUser ? OMITTED_TOKEN : OMITTED);
            } else {
                to.putBytes(at, line, from, wordEnd - from);
                at += wordEnd - from;
            }
            if (fieldsLeft > 0) {
                fieldsLeft--;
            } else {
                isSet = begins(line, from, wordEnd, SET);
                boolean hasTime = begins(line, from, wordEnd, EXPIRE) || begins(line, from, wordEnd, KEEP);
                fieldsLeft = (isSet || hasTime) ? 2 : begins(line, from, wordEnd, DEL) ? 1 : 0;
            }
            if (wordEnd < end) {
                to.putByte(at++, (byte) ' ');
            }
            from = wordEnd + 1;
        }
        return at;
    }

    private static boolean begins(byte[] line, int from, int end, byte[] word) {
        return end - from >= word.length && Arrays.equals(line, from, from + word.length, word, 0, word.length);
    }

    /** Summarizes dropped lines. {@code firstIndex} exceeds {@code lastIndex} if none of them concerned an entry. */
    static String leftOut(long count, long firstIndex, long lastIndex) {
        String statements = "... " + count + (count == 1 ? " more statement" : " more statements");
        if (firstIndex > lastIndex) {
            return statements;
        }
        return statements
                + (firstIndex == lastIndex ? ", entry " + firstIndex : ", entries " + firstIndex + " to " + lastIndex);
    }

    /** Returns the end of the entry's line without its last field, which is the term. */
    private static int endOfOperation(Entry entry) {
        byte[] bytes = entry.bytes();
        int start = entry.offset();
        int end = start + entry.length();
        while (end > start && bytes[end - 1] != ' ') {
            end--;
        }
        return Math.max(start, end - 1);
    }

    /** Returns where to truncate an operation without splitting a UTF-8 character. */
    private static int endOfShown(byte[] bytes, int start, int end, int bytesMax) {
        if (end - start <= bytesMax) {
            return end;
        }
        int cut = start + bytesMax;
        while ((bytes[cut] & 0xC0) == 0x80) {
            cut--;
        }
        return cut;
    }

    /** Escapes the text as in {@code logs.txt}, but only as much of it as a line can show. */
    private byte[] field(String text) {
        byte[] raw = bytes(text);
        // Splitting a UTF-8 character here is safe, because the line is truncated before that point.
        int length = Math.min(raw.length, RequestListener.VALUE_BYTES_MAX);
        byte[] escaped = new byte[requestField.escape(raw, 0, length)];
        requestField.copyTo(escaped, 0);
        return escaped;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
