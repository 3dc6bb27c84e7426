package io.tenure.kv.store;

import io.tenure.model.Receipt;
import io.tenure.model.SessionRecord;
import io.tenure.model.SnapshotHeader;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.LineParser;
import io.tenure.storage.entry.Operation;
import io.tenure.storage.entry.SessionTag;
import io.tenure.storage.entry.UnescapedLength;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Deduplicates writes: it maps the request IDs in the log, applied or not, to their indexes. The leader checks it
 * before appending, so no log has an ID twice and applying needs no check. Every node builds it from the session tags
 * in its own log, and rolls it back when entries are truncated. Confined to the Raft agent's thread.
 */
public final class SessionTable {
    /** The result of looking up a request ID. */
    public enum Answer {
        /** Neither this request nor a reason to doubt that: it may be appended. */
        NEW,
        /** The log holds it, at {@link SessionTable#foundIndex}. */
        FOUND,
        /** The session was evicted, or its tags were lost: nobody can tell. */
        SESSION_EXPIRED,
        /** The number is below the session's window: nobody can tell. */
        NUMBER_TOO_OLD
    }

    private final int sessionsMax;
    private final int window;
    private final long slotsMax;
    private final LinkedHashMap<Long, SessionWindow> sessions = new LinkedHashMap<>(64, 0.75f, true);
    /** Entries that may yet be truncated, the first at {@link #firstUndoable}. */
    private final ArrayDeque<Entry> undoable = new ArrayDeque<>();

    private long firstUndoable = 1;
    private long evictedUpTo;
    private long tagsLostUpTo;
    private long restoredAt;
    private long foundIndex;
    private Receipt foundReceipt;

    /** The index of the format upgrade, or 0. A leader of the first version accepted any session ID. */
    private long switchIndex;

    private final LineParser parser = new LineParser();

    /** Term of the entry before {@link #firstUndoable}. */
    private long committedTerm = EntryId.NONE.term();
    /** Of all windows. */
    private long slots;
    /** The one that was used last, and so is the last in the order of {@link #sessions}; null if it is not known. */
    private SessionWindow latest;

    private long latestId;

    /**
     * Makes an empty table.
     *
     * @param sessionsMax sessions remembered; beyond, the one that wrote least recently is evicted
     * @param window request numbers of a session that are told apart, counted down from the largest seen
     */
    public SessionTable(int sessionsMax, int window) {
        this(sessionsMax, window, Long.MAX_VALUE);
    }

    /** One that evicts sessions as well when it remembers more request numbers than {@code slotsMax}, of all together. */
    public SessionTable(int sessionsMax, int window, long slotsMax) {
        this.sessionsMax = sessionsMax;
        this.window = window;
        this.slotsMax = slotsMax;
    }

    /** Numbers that a session may have open at once. */
    public int window() {
        return window;
    }

    /**
     * What is known of a request of a session that was issued at {@code birthIndex}. All entries of the session stand above
     * that index, so a mark says something of it only if it is larger: were an equal one enough, sessions issued while
     * nothing else is written would be refused for ever.
     */
    public Answer lookup(long session, long birthIndex, long number) {
        SessionWindow known = find(session);
        if (known != null) {
            foundIndex = known.indexOf(number);
            if (foundIndex > 0) {
                foundReceipt = known.receiptOf(number);
                return Answer.FOUND;
            }
            if (known.isTooOld(number)) {
                return Answer.NUMBER_TOO_OLD;
            }
            if (birthIndex <= known.forgottenUpTo() && known.forgottenUpTo() > 0) {
                return Answer.SESSION_EXPIRED;
            }
        } else if (birthIndex < evictedUpTo) {
            return Answer.SESSION_EXPIRED;
        }
        return birthIndex < tagsLostUpTo ? Answer.SESSION_EXPIRED : Answer.NEW;
    }

    /** Index of the request that {@link #lookup} last found. */
    public long foundIndex() {
        return foundIndex;
    }

    /** What that request did. */
    public Receipt foundReceipt() {
        return foundReceipt;
    }

    /** The entry stands at {@code index} of the log now. */
    public void onAppend(long index, Entry entry) {
        if (undoable.isEmpty()) {
            firstUndoable = index;
        }
        Entry before = undoable.peekLast();
        undoable.add(entry);
        switchIndex = Format.isSwitch(entry) ? index : switchIndex;
        if (entry.session() == SessionTag.LEADER) {
            return;
        }
        if (entry.session() != Entry.NO_SESSION) {
            long session = SessionTag.session(entry.session());
            SessionWindow known = find(session);
            if (known == null) {
                known = new SessionWindow(window, evictedUpTo);
                sessions.put(session, known);
                slots += known.slots();
            }
            int slotsBefore = known.slots();
            known.put(entry.number(), index, receiptOf(entry));
            slots += known.slots() - slotsBefore;
            evict();
        } else if (!entry.opensTerm(before == null ? committedTerm : before.term())) {
            // Its tag was lost, here or in the log that it was replicated from.
            onTagsLost(index);
        }
    }

    private Receipt receiptOf(Entry entry) {
        if (switchIndex == 0 || !SessionTag.isJudged(entry.session())) {
            return Receipt.CHANGED;
        }
        if (entry.keyHash() == Entry.NO_KEY) {
            return new Receipt(SessionTag.hasHeld(entry.session()) ? Receipt.Kind.UNCHANGED : Receipt.Kind.FAILED, 0);
        }
        if (!Operation.SET.begins(entry)) {
            return Receipt.CHANGED;
        }
        int valueLength = UnescapedLength.ofValue(entry);
        OptionalLong number = valueLength <= KeyValue.NUMBER_BYTES_MAX && parser.tryParse(entry)
                ? KeyValue.number(parser.keyValue())
                : OptionalLong.empty();
        return number.isPresent()
                ? new Receipt(Receipt.Kind.NUMBER, number.getAsLong())
                : new Receipt(Receipt.Kind.LENGTH, valueLength);
    }

    /**
     * The entries from {@code index} on are gone from the log: requests among them were never made. The marks go back as
     * well, as they speak of entries: one beyond the log's end would refuse sessions that nothing can be hidden from.
     */
    public void onTruncate(long index) {
        switchIndex = index <= switchIndex ? 0 : switchIndex;
        evictedUpTo = Math.min(evictedUpTo, index - 1);
        tagsLostUpTo = Math.min(tagsLostUpTo, index - 1);
        while (!undoable.isEmpty() && firstUndoable + undoable.size() > index) {
            long last = firstUndoable + undoable.size() - 1;
            Entry entry = undoable.pollLast();
            SessionWindow known =
                    entry.session() == Entry.NO_SESSION ? null : find(SessionTag.session(entry.session()));
            if (known != null) {
                known.remove(entry.number(), last, index - 1);
            }
        }
    }

    /** Entries up to {@code index} are committed: they will never be truncated. */
    public void onCommit(long index) {
        while (!undoable.isEmpty() && firstUndoable <= index) {
            committedTerm = undoable.poll().term();
            firstUndoable++;
        }
    }

    /** The tags of some entries up to {@code index} are lost: what is not found below may still be there. */
    public void onTagsLost(long index) {
        tagsLostUpTo = Math.max(tagsLostUpTo, index);
    }

    /**
     * The table as of the entry at {@code index}, which is committed: what a snapshot there must hold. Where later entries have
     * made it forget, it stays forgotten: that a request can't be judged is always a true answer.
     */
    public List<SessionRecord> recordsUpTo(long index) {
        List<SessionRecord> records = new ArrayList<>(sessions.size());
        sessions.forEach((id, known) -> records.add(known.record(id, index)));
        return records;
    }

    /** Whether the log has the upgrade to format 2, committed or not. */
    public boolean hasSwitch() {
        return switchIndex > 0;
    }

    /** Up to which index sessions were evicted. */
    public long evictedUpTo() {
        return evictedUpTo;
    }

    /** The index at which the cluster was restored, or 0. A session that was born before it belongs to the old cluster. */
    public long restoredAt() {
        return restoredAt;
    }

    /** Up to which index tags were lost. */
    public long tagsLostUpTo() {
        return tagsLostUpTo;
    }

    /** Forgets everything, and begins with the marks of a snapshot; its sessions follow by {@link #restore}. */
    public void reset(SnapshotHeader header) {
        sessions.clear();
        slots = 0;
        latest = null;
        undoable.clear();
        switchIndex = header.switchIndex();
        committedTerm = header.last().term();
        firstUndoable = header.last().index() + 1;
        evictedUpTo = header.evictedUpTo();
        tagsLostUpTo = header.tagsLostUpTo();
        restoredAt = header.restoredAt();
    }

    /** Takes over a session of a snapshot; the one that wrote least recently comes first. */
    public void restore(SessionRecord record) {
        SessionWindow restored = new SessionWindow(window, record);
        sessions.put(record.id(), restored);
        slots += restored.slots();
        latest = null;
        evict();
    }

    public int size() {
        return sessions.size();
    }

    private SessionWindow find(long session) {
        if (latest == null || latestId != session) {
            latest = sessions.get(session);
            latestId = session;
        }
        return latest;
    }

    /** An evicted session was born below its own entries, so their index covers its birth. */
    private void evict() {
        while (sessions.size() > sessionsMax || (slots > slotsMax && sessions.size() > 1)) {
            Map.Entry<Long, SessionWindow> eldest =
                    sessions.entrySet().iterator().next();
            evictedUpTo = Math.max(evictedUpTo, eldest.getValue().lastIndex());
            slots -= eldest.getValue().slots();
            sessions.remove(eldest.getKey());
            latest = null;
        }
    }
}
