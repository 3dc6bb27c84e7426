package io.tenure.api.redis.resp;

import io.netty.buffer.ByteBuf;
import io.tenure.protocol.Limits;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Parses commands incrementally, as arrays of bulk strings or as inline commands. Each byte is scanned once, and copied
 * when its word is complete. An oversized command is skipped and refused, because a client that is still sending would
 * miss the error if the connection were closed.
 */
public final class RequestReader {
    static final int WORDS_MAX = 100_000;
    static final int LINE_BYTES_MAX = 64 << 10;

    /** As in Redis, input beyond these limits is a protocol error. */
    private static final long WORDS_PLAUSIBLE = Integer.MAX_VALUE;

    private static final long WORD_BYTES_PLAUSIBLE = 512 << 20;

    private static final int HEAD_BYTES_MAX = 16;
    private static final int USUAL_WORDS = 8;

    /**
     * One call does this much work at most, counted in bytes. A word or an empty command counts as {@link #WORD_WORK}.
     */
    private static final int WORK_A_CALL = 256 << 10;

    private static final int WORD_WORK = 256;
    private static final byte[] NO_NAME = {};
    private static final long INCOMPLETE = Long.MIN_VALUE;

    private final int wordBytesMax;
    private final int commandBytesMax;

    /** The complete words of the current command. */
    private List<byte[]> words = new ArrayList<>(USUAL_WORDS);

    /** The size on the wire of the current command's complete words. */
    private int commandBytes;

    private int wordLength;
    private long workLeft;
    private long wordsLeft;
    private int scanned;

    /** The unread bytes of the current word, including its CRLF; 0 between words. */
    private long bytesLeft;

    private String refusal;

    /** The name of the oversized command that is being skipped. */
    private byte[] name = NO_NAME;

    public RequestReader(int wordBytesMax, int commandBytesMax) {
        this.wordBytesMax = wordBytesMax;
        this.commandBytesMax = commandBytesMax;
    }

    /** The memory of the command that is partly read. */
    public long heldBytes() {
        return commandBytes + (long) Request.WORD_OVERHEAD_BYTES * words.size() + name.length;
    }

    /** Whether the last call of {@link #next} stopped only to let other work run. */
    public boolean isPaused() {
        return workLeft <= 0;
    }

    /**
     * Takes the next command out; null if it is not whole yet. Unread bytes must stay as they are until the next call.
     */
    public Request next(ByteBuf in) throws ProtocolException {
        workLeft = WORK_A_CALL;
        while (wordsLeft == 0) {
            if (!in.isReadable() || isPaused()) {
                return null;
            }
            if (in.getByte(in.readerIndex()) == '*') {
                if (!beginArray(in)) {
                    return null;
                }
            } else {
                List<byte[]> line = line(in);
                if (line == null || !line.isEmpty()) {
                    return line == null ? null : new Request(line.toArray(byte[][]::new));
                }
            }
        }
        while (wordsLeft > 0) {
            boolean isWhole = !isPaused() && (bytesLeft > 0 || beginWord(in)) && endWord(in);
            if (isWhole && refusal == null) {
                keepWord(in);
            }
            if (isWhole || (refusal != null && scanned > 0)) {
                drop(in);
            }
            if (!isWhole) {
                return null;
            }
            wordsLeft--;
        }
        Request request = refusal == null ? new Request(words.toArray(byte[][]::new)) : new Request(name, refusal);
        discard();
        return request;
    }

    /** Frees the words of the current command. */
    public void discard() {
        if (words.size() > USUAL_WORDS) {
            words = new ArrayList<>(USUAL_WORDS);
        }
        words.clear();
        commandBytes = 0;
        refusal = null;
        name = NO_NAME;
    }

    private boolean beginArray(ByteBuf in) throws ProtocolException {
        long count = head(in, "invalid multibulk length");
        if (count == INCOMPLETE) {
            return false;
        }
        if (count > WORDS_PLAUSIBLE) {
            throw new ProtocolException("invalid multibulk length");
        }
        wordsLeft = Math.max(0, count);
        drop(in);
        return true;
    }

    private boolean beginWord(ByteBuf in) throws ProtocolException {
        if (scanned == in.readableBytes()) {
            return false;
        }
        byte type = in.getByte(in.readerIndex() + scanned);
        if (type != '$') {
            throw new ProtocolException("expected '$', got '" + (char) (type & 0xff) + "'");
        }
        long length = head(in, "invalid bulk length");
        if (length == INCOMPLETE) {
            return false;
        }
        if (length < 0 || length > WORD_BYTES_PLAUSIBLE) {
            throw new ProtocolException("invalid bulk length");
        }
        bytesLeft = length + 2;
        wordLength = (int) length;
        if (refusal == null) {
            refusal = tooLarge(wordLength);
            name = refusal == null || words.isEmpty() ? NO_NAME : words.get(0);
        }
        return true;
    }

    /** Returns an error if a word of this length makes the command too large, and otherwise null. */
    private String tooLarge(int length) {
        if (words.size() == 1 && wordsLeft >= WORDS_MAX) {
            return "a command of " + (wordsLeft + 1) + " words; at most " + WORDS_MAX + " are allowed";
        }
        String tooLong = Limits.tooLong("value", length, wordBytesMax);
        return tooLong == null && commandBytes + scanned + bytesLeft > commandBytesMax
                ? "a command of more than " + commandBytesMax + " bytes; split it"
                : tooLong;
    }

    private boolean endWord(ByteBuf in) throws ProtocolException {
        int passed = (int) Math.min(bytesLeft - 2, in.readableBytes() - scanned);
        scanned += passed;
        bytesLeft -= passed;
        if (bytesLeft > 2 || in.readableBytes() - scanned < 2) {
            return false;
        }
        int end = in.readerIndex() + scanned;
        if (in.getByte(end) != '\r' || in.getByte(end + 1) != '\n') {
            throw new ProtocolException(
                    "a bulk string is longer than its declared length; count bytes, not characters");
        }
        scanned += 2;
        bytesLeft = 0;
        return true;
    }

    /** Parses the length that follows the type byte of a RESP header. */
    private long head(ByteBuf in, String otherwise) throws ProtocolException {
        int first = in.readerIndex() + scanned + 1;
        boolean isNegative = first < in.writerIndex() && in.getByte(first) == '-';
        int firstDigit = isNegative ? first + 1 : first;
        long number = 0;
        for (int at = firstDigit; at + 1 < in.writerIndex(); at++) {
            byte digit = in.getByte(at);
            if (digit == '\r' && at > firstDigit && in.getByte(at + 1) == '\n') {
                scanned = at + 2 - in.readerIndex();
                return isNegative ? -number : number;
            }
            if (digit < '0' || digit > '9' || at - first >= HEAD_BYTES_MAX) {
                throw new ProtocolException(otherwise);
            }
            number = number * 10 + (digit - '0');
        }
        return INCOMPLETE;
    }

    private void keepWord(ByteBuf in) {
        byte[] word = new byte[wordLength];
        in.getBytes(in.readerIndex() + scanned - 2 - wordLength, word);
        words.add(word);
        commandBytes += scanned;
    }

    private void drop(ByteBuf in) {
        workLeft -= WORD_WORK + scanned;
        in.skipBytes(scanned);
        scanned = 0;
    }

    /** The words of a line; null if it has not ended. */
    private List<byte[]> line(ByteBuf in) throws ProtocolException {
        // A frame of kv or the SDK begins with a zero byte, and its sender would wait forever without a line break.
        if (in.getByte(in.readerIndex()) == 0) {
            throw new ProtocolException("this is the Redis port; kv and the SDK need the client port");
        }
        int end = in.indexOf(in.readerIndex() + scanned, in.writerIndex(), (byte) '\n');
        scanned = (end < 0 ? in.writerIndex() : end) - in.readerIndex();
        if (scanned > LINE_BYTES_MAX) {
            throw new ProtocolException("too big inline request");
        }
        if (end < 0) {
            return null;
        }
        String line = in.toString(in.readerIndex(), scanned++, StandardCharsets.ISO_8859_1);
        drop(in);
        return InlineWords.of(line);
    }
}
