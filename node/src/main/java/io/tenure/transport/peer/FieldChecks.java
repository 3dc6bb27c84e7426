package io.tenure.transport.peer;

import io.tenure.protocol.Limits;
import io.tenure.raft.Configuration;
import io.tenure.raft.EntryId;
import io.tenure.raft.TimeReading;
import io.tenure.storage.entry.ConfigurationText;

/** Range checks for the fields of peer messages. An error names the message, the field and the allowed values. */
final class FieldChecks {
    /** The upper bound of indexes, which keeps arithmetic on them from overflowing. */
    private static final long INDEX_MAX = Long.MAX_VALUE / 2;

    /** Elections never reach this term. A higher term would be persisted, and leave no room for another election. */
    private static final long TERM_MAX = Integer.MAX_VALUE - 1;

    private FieldChecks() {}

    static void term(String what, long term) throws MalformedFrameException {
        term(what, "term", term, 0);
    }

    static void term(String what, String field, long term, long least) throws MalformedFrameException {
        atLeast(what, field, term, least);
        if (term > TERM_MAX) {
            throw malformed(what, field + " " + term + " is above " + TERM_MAX);
        }
    }

    static EntryId id(String what, String field, long index, long term) throws MalformedFrameException {
        index(what, field + "_index", index);
        atLeast(what, field + "_term", term, -1);
        if ((index == EntryId.NONE.index()) != (term == EntryId.NONE.term())) {
            throw malformed(
                    what,
                    field + "_index " + index + " with " + field + "_term " + term
                            + "; index 0 and term -1 belong together");
        }
        return new EntryId(index, term);
    }

    static void index(String what, String field, long index) throws MalformedFrameException {
        if (index < 0 || index > INDEX_MAX) {
            throw malformed(what, field + " " + index + " is not in 0.." + INDEX_MAX);
        }
    }

    static void millis(String what, String field, long millis) throws MalformedFrameException {
        if (millis < 0 || millis > Limits.LEASE_MILLIS_MAX) {
            throw malformed(what, field + " " + millis + " is not in 0.." + Limits.LEASE_MILLIS_MAX);
        }
    }

    static void atLeast(String what, String field, long value, long least) throws MalformedFrameException {
        if (value < least) {
            throw malformed(what, field + " " + value + " is below " + least);
        }
    }

    static MalformedFrameException malformed(String what, String problem) {
        return new MalformedFrameException(what + ": " + problem);
    }

    static long timeMillis(String what, long millis) throws MalformedFrameException {
        if (millis < 0 || millis > TimeReading.MILLIS_MAX) {
            throw malformed(what, "time_millis " + millis + " is not in 0.." + TimeReading.MILLIS_MAX);
        }
        return millis;
    }

    static Configuration configuration(String what, String text) throws MalformedFrameException {
        try {
            return ConfigurationText.parseWithPosition(text);
        } catch (IllegalArgumentException e) {
            throw malformed(what, "a configuration: " + e.getMessage());
        }
    }
}
