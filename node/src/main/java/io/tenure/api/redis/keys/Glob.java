package io.tenure.api.redis.keys;

import com.google.protobuf.ByteString;
import io.tenure.api.redis.resp.CommandException;
import io.tenure.protocol.Limits;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * A pattern of keys or channels: {@code *}, {@code ?}, {@code [a-c]}, {@code [^a]}, and a backslash before any of them.
 * It is matched on the thread that also sends heartbeats, so matching can pause anywhere, even within a key. It filters
 * one list of keys at a time.
 */
public final class Glob {
    /**
     * The most matching steps for one list. It allows 1,000 keys of the maximum length unless the pattern backtracks a
     * lot.
     */
    private static final long STEPS_MAX = 10_000_000;

    /** The steps between two pauses, which take well below a millisecond. */
    private static final int STEPS_A_CALL = 20_000;

    private static final int NO_MATCH = -1;

    private final byte[] pattern;
    private long steps;
    private List<ByteString> keys = List.of();
    private List<ByteString> matches = List.of();
    private int keyIndex;

    // Where matching continues in the pattern and in the current key, and where it goes back to.
    private int patternAt;
    private int keyAt;
    private int afterStar;
    private int starEnd;

    public Glob(ByteString pattern) {
        this.pattern = pattern.toByteArray();
    }

    /** Returns the memory that the copy of the pattern uses. */
    public long heldBytes() {
        return pattern.length;
    }

    /** Returns the pattern's literal prefix, truncated to the maximum key length. */
    public ByteString prefix() {
        ByteString.Output prefix = ByteString.newOutput();
        for (int at = 0;
                prefix.size() < Limits.KEY_BYTES_MAX && at < pattern.length && "*?[".indexOf(pattern[at]) < 0;
                at++) {
            at += pattern[at] == '\\' && at + 1 < pattern.length ? 1 : 0;
            prefix.write(pattern[at]);
        }
        return prefix.toByteString();
    }

    /**
     * Returns the names, in lower case, that match any of the patterns in any case. There must be few, and they must be
     * short.
     */
    public static List<ByteString> matchNames(List<ByteString> patterns, int patternBytesMax, List<ByteString> names) {
        if (patterns.stream().mapToLong(ByteString::size).sum() > patternBytesMax) {
            throw new CommandException("ERR the patterns are longer than " + patternBytesMax + " bytes in total");
        }
        Set<ByteString> found = new LinkedHashSet<>();
        for (ByteString pattern : patterns) {
            found.addAll(
                    new Glob(ByteString.copyFromUtf8(pattern.toStringUtf8().toLowerCase(Locale.ROOT))).filter(names));
        }
        return List.copyOf(found);
    }

    /** Returns the keys that match, without a pause. */
    public List<ByteString> filter(List<ByteString> candidates) {
        begin(candidates);
        boolean isDone = false;
        while (!isDone) {
            isDone = matchMore();
        }
        return takeMatches();
    }

    /** Begins to filter these keys. Call {@link #matchMore} until it returns true, and then {@link #takeMatches}. */
    public void begin(List<ByteString> candidates) {
        keys = candidates;
        matches = new ArrayList<>();
        steps = 0;
        beginKey(0);
    }

    /** Works for a short time, and returns whether all keys are done. */
    public boolean matchMore() {
        long pauseAt = steps + STEPS_A_CALL;
        while (keyIndex < keys.size() && steps < pauseAt) {
            step(keys.get(keyIndex));
        }
        return keyIndex == keys.size();
    }

    /** Returns the keys that match, in their order. */
    public List<ByteString> takeMatches() {
        List<ByteString> taken = matches;
        keys = List.of();
        matches = List.of();
        return taken;
    }

    private void beginKey(int index) {
        keyIndex = index;
        patternAt = 0;
        keyAt = 0;
        afterStar = NO_MATCH;
    }

    /** Backtracks only to the last star, which can match anything extra that an earlier star could. */
    private void step(ByteString key) {
        count();
        if (patternAt < pattern.length && pattern[patternAt] == '*') {
            afterStar = ++patternAt;
            starEnd = keyAt;
        } else if (keyAt == key.size() || afterStar == pattern.length) {
            if (patternAt == pattern.length) {
                matches.add(key);
            }
            beginKey(keyIndex + 1);
        } else {
            int next = patternAt < pattern.length ? behindMatch(patternAt, key.byteAt(keyAt) & 0xff) : NO_MATCH;
            if (next == NO_MATCH && afterStar == NO_MATCH) {
                beginKey(keyIndex + 1);
            } else {
                keyAt = next == NO_MATCH ? ++starEnd : keyAt + 1;
                patternAt = next == NO_MATCH ? afterStar : next;
            }
        }
    }

    /** Returns the position after the pattern element at {@code at} if that element matches the byte. */
    private int behindMatch(int at, int unit) {
        if (pattern[at] == '[') {
            return behindClass(at + 1, unit);
        }
        int literal = pattern[at] == '\\' && at + 1 < pattern.length ? at + 1 : at;
        return pattern[at] == '?' || unit(literal) == unit ? literal + 1 : NO_MATCH;
    }

    /** Matches a character class. A class without a closing bracket extends to the end of the pattern. */
    private int behindClass(int first, int unit) {
        boolean isNegated = first < pattern.length && pattern[first] == '^';
        boolean isIn = false;
        int at = isNegated ? first + 1 : first;
        for (; at < pattern.length && pattern[at] != ']'; at++) {
            count();
            if (pattern[at] == '\\' && at + 1 < pattern.length) {
                isIn |= unit(++at) == unit;
            } else if (at + 2 < pattern.length && pattern[at + 1] == '-') {
                isIn |= unit >= Math.min(unit(at), unit(at + 2)) && unit <= Math.max(unit(at), unit(at + 2));
                at += 2;
            } else {
                isIn |= unit(at) == unit;
            }
        }
        return isIn == isNegated ? NO_MATCH : Math.min(at + 1, pattern.length);
    }

    private int unit(int at) {
        return pattern[at] & 0xff;
    }

    private void count() {
        if (++steps > STEPS_MAX) {
            throw new CommandException("ERR the pattern takes too long to match; use a shorter one");
        }
    }
}
