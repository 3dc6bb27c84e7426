package io.tenure.redis;

import com.google.protobuf.ByteString;
import io.tenure.protocol.Limits;
import java.util.List;

/**
 * A pattern of KEYS and SCAN: {@code *}, {@code ?}, {@code [a-c]}, {@code [^a]}, and a backslash before any of them. It is matched on the
 * thread that also sends heartbeats, so it has only so many steps.
 */
final class Glob {
    /** Some milliseconds. A thousand of the longest keys are within it, for any pattern that does not go back far. */
    private static final long STEPS_MAX = 10_000_000;

    private static final int NO_MATCH = -1;

    private final byte[] pattern;
    private long steps;

    Glob(ByteString pattern) {
        this.pattern = pattern.toByteArray();
    }

    /** What all its matches begin with, as far as a key is long. */
    ByteString prefix() {
        ByteString.Output prefix = ByteString.newOutput();
        for (int at = 0; at < pattern.length && "*?[".indexOf(pattern[at]) < 0; at++) {
            at += pattern[at] == '\\' && at + 1 < pattern.length ? 1 : 0;
            if (prefix.size() < Limits.KEY_BYTES_MAX) {
                prefix.write(pattern[at]);
            }
        }
        return prefix.toByteString();
    }

    /** Those that match, in their order. */
    List<ByteString> filter(List<ByteString> keys) {
        steps = 0;
        return keys.stream().filter(this::matches).toList();
    }

    /** Goes back to the last star only, which is enough: whatever an earlier one could take in addition, so can this one. */
    private boolean matches(ByteString key) {
        int at = 0;
        int afterStar = NO_MATCH;
        int starEnd = 0;
        int place = 0;
        while (place < key.size() || (at < pattern.length && pattern[at] == '*')) {
            count();
            if (at < pattern.length && pattern[at] == '*') {
                afterStar = ++at;
                starEnd = place;
                continue;
            }
            int next = at < pattern.length ? behindMatch(at, key.byteAt(place) & 0xff) : NO_MATCH;
            if (next == NO_MATCH && afterStar == NO_MATCH) {
                return false;
            }
            place = next == NO_MATCH ? ++starEnd : place + 1;
            at = next == NO_MATCH ? afterStar : next;
        }
        return at == pattern.length;
    }

    /** Where the pattern goes on if what stands at this place takes the byte. */
    private int behindMatch(int at, int unit) {
        if (pattern[at] == '[') {
            return behindClass(at + 1, unit);
        }
        int literal = pattern[at] == '\\' && at + 1 < pattern.length ? at + 1 : at;
        return pattern[at] == '?' || unit(literal) == unit ? literal + 1 : NO_MATCH;
    }

    /** A class that is not closed ends with the pattern. */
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
