package io.tenure.api.redis.resp;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tenure.stage.HeapBytes;
import java.nio.charset.StandardCharsets;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.IntPredicate;

/** One command as the client sent it: its name at position 0, then its arguments. */
public final class Request {
    /** The memory of a word's array, and its share of the steps that are made of it. */
    static final int WORD_OVERHEAD_BYTES = 96;

    private static final int SHOWN_BYTES_MAX = 128;
    private static final int INTEGER_BYTES_MAX = 20;

    private final byte[][] words;
    private final String refusal;

    private final byte[] keyPrefix;
    private final IntPredicate isKey;

    public Request(byte[][] words) {
        this(words, null, null, null);
    }

    private Request(byte[][] words, String refusal, byte[] keyPrefix, IntPredicate isKey) {
        this.words = words;
        this.refusal = refusal;
        this.keyPrefix = keyPrefix;
        this.isKey = isKey;
    }

    /** Creates a request whose arguments were skipped because it was too large. */
    Request(byte[] name, String refusal) {
        this(new byte[][] {name}, refusal, null, null);
    }

    /** A view in which the words at these positions have a prefix. Messages still quote them without it. */
    public Request withKeyPrefix(ByteString prefix, IntPredicate positions) {
        return prefix.isEmpty() ? this : new Request(words, refusal, prefix.toByteArray(), positions);
    }

    /** The words as the client sent them. */
    public Request withoutKeyPrefix() {
        return new Request(words, refusal, null, null);
    }

    /** Returns why the request was skipped, or null if it was read completely. */
    public String refusal() {
        return refusal;
    }

    public int count() {
        return words.length;
    }

    /** Returns the bytes of the word at this position. The caller must not modify the array. */
    public byte[] array(int place) {
        if (keyPrefix == null || !isKey.test(place)) {
            return words[place];
        }
        byte[] key = Arrays.copyOf(keyPrefix, keyPrefix.length + words[place].length);
        System.arraycopy(words[place], 0, key, keyPrefix.length, words[place].length);
        return key;
    }

    public ByteString bytes(int place) {
        return UnsafeByteOperations.unsafeWrap(array(place));
    }

    /** A view of all words from this position on. */
    public List<ByteString> from(int first) {
        return new AbstractList<>() {
            @Override
            public ByteString get(int index) {
                return bytes(first + index);
            }

            @Override
            public int size() {
                return words.length - first;
            }
        };
    }

    /** Whether there is nothing from this position on, or only SYNC or ASYNC. */
    public boolean endsWithFlushMode(int place) {
        return count() == place
                || (count() == place + 1 && Set.of("sync", "async").contains(word(place)));
    }

    /** Returns the start of the word at this position, for an error message. */
    public String shown(int place) {
        return new String(words[place], 0, Math.min(words[place].length, SHOWN_BYTES_MAX), StandardCharsets.UTF_8);
    }

    /** Returns the command name or option at this position, in lower case. */
    public String word(int place) {
        return shown(place).toLowerCase(Locale.ROOT);
    }

    /** Returns whether the request has this word count and this command name, which must be lowercase ASCII. */
    public boolean is(String name, int count) {
        if (words.length != count || words[0].length != name.length()) {
            return false;
        }
        for (int i = 0; i < name.length(); i++) {
            if ((words[0][i] | ' ') != name.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    /** Parses the word at this position as a 64-bit integer, as strictly as Redis does. */
    public long integer(int place) {
        return parseInteger(bytes(place)).orElseThrow(() -> new CommandException(CommandException.NO_INTEGER));
    }

    public static OptionalLong parseInteger(ByteString digits) {
        String text = digits.size() > INTEGER_BYTES_MAX ? "" : digits.toStringUtf8();
        try {
            long number = Long.parseLong(text);
            return Long.toString(number).equals(text) ? OptionalLong.of(number) : OptionalLong.empty();
        } catch (NumberFormatException e) {
            return OptionalLong.empty();
        }
    }

    /** Returns the size that counts for the limit on a transaction, whatever the heap needs for it. */
    public long sizeBytes() {
        long bytes = 0;
        for (byte[] word : words) {
            bytes += word.length + WORD_OVERHEAD_BYTES;
        }
        return bytes;
    }

    /** Returns the approximate memory use of this request. */
    public long heldBytes() {
        long bytes = 0;
        for (byte[] word : words) {
            bytes += HeapBytes.ofArray(word.length) + WORD_OVERHEAD_BYTES;
        }
        return bytes;
    }
}
