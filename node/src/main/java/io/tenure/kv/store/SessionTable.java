package io.tenure.kv.store;

import io.tenure.model.request.Receipt;
import io.tenure.model.snapshot.SessionRecord;
import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.EntryList;
import io.tenure.raft.EntryRange;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.LineParser;
import io.tenure.storage.entry.Operation;
import io.tenure.storage.entry.SessionTag;
import io.tenure.storage.entry.UnescapedLength;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.TreeSet;

/**
 * Deduplicates writes: it maps the request IDs in the log, applied or not, to their indexes. The leader checks it
 * before appending, so no log has an ID twice and applying needs no check. Only the parts of a large deletion share
 * one, which maps to the last of them. Every node builds it from the session tags in its own log, and rolls it back
 * when entries are truncated. Confined to the Raft agent's thread.
 *
 * <p>A full table forgets its oldest IDs first. Nodes may forget different ones, but none takes a forgotten ID for new.
 */
public final class SessionTable {
    /** The result of looking up a request ID. */
    public enum Answer {
        /** The request is certainly not in the log, so it may be appended. */
        NEW,
        /** The request is in the log, at {@link SessionTable#foundIndex}. */
        FOUND,
        /** The session was evicted or its request IDs were lost, so the request may or may not be in the log. */
        SESSION_EXPIRED,
        /** The number is below the session's window, so the request may or may not be in the log. */
        NUMBER_TOO_OLD
    }

    /** Stands for a write whose conditions and steps this node does not know. */
    public static final int NO_HASH = 0;

    /** A session that can shrink by forgetting requests, of which the newest is at {@code index}. */
    private record Trim(long index, long session, SessionWindow known) {}

    private final int sessionsMax;
    private final int window;
    private final long slotsMax;
    private final LinkedHashMap<Long, SessionWindow> sessions = new LinkedHashMap<>(64, 0.75f, true);
    private final NavigableSet<Trim> trims =
            new TreeSet<>(Comparator.comparingLong(Trim::index).thenComparingLong(Trim::session));
    /** Entries that may yet be truncated, the first at {@link #firstUndoable}. */
    private final EntryList undoable = new EntryList();

    private long firstUndoable = 1;
    private long evictedUpTo;
    private long trimmedUpTo;
    private long evictions;
    private long tagsLostUpTo;
    private long restoredAt;
    private long foundIndex;
    private Receipt foundReceipt;
    private int foundHash;
    private boolean hasHashes;

    private final LineParser parser = new LineParser();

    /** Term of the entry before {@link #firstUndoable}. */
    private long committedTerm = EntryId.NONE.term();
    /** The total size of all session windows, in longs. */
    private long slots;
    /**
     * Caches the most recently used session, which is already last in the LRU order of {@link #sessions}. May be null.
     */
    private SessionWindow latest;

    private long latestId;

    /**
     * Makes an empty table.
     *
     * @param sessionsMax how many sessions are remembered before the least recently used session is evicted
     * @param window how many of a session's highest request numbers are remembered
     * @param slotsMax the size of all windows together, beyond which IDs are forgotten too
     */
    public SessionTable(int sessionsMax, int window, long slotsMax) {
        this.sessionsMax = sessionsMax;
        this.window = window;
        this.slotsMax = slotsMax;
    }

    /** Returns how many requests a session may have in flight. */
    public int window() {
        return window;
    }

    /**
     * Looks up a request. If it is in the log, it comes after {@code birthIndex}, so a session that is not in the table
     * has expired only if evictions or lost request IDs reach a higher index. Expiring it at an equal index would
     * refuse new sessions forever in an idle cluster.
     */
    public Answer lookup(long session, long birthIndex, long number) {
        SessionWindow known = find(session);
        if (known != null) {
            foundIndex = known.indexOf(number);
            if (foundIndex > 0) {
                foundReceipt = known.receiptOf(number);
                foundHash = known.hashOf(number);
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

    /**
     * Like {@link #lookup}, for a request that may take several entries, of which only the last has a number as its
     * receipt. Any other entry is no proof of its end if later ones have lost their request IDs.
     */
    public Answer lookupLastPart(long session, long birthIndex, long number) {
        Answer answer = lookup(session, birthIndex, number);
        boolean mayHaveLaterParts =
                answer == Answer.FOUND && foundReceipt.kind() != Receipt.Kind.NUMBER && foundIndex < tagsLostUpTo;
        return mayHaveLaterParts ? Answer.SESSION_EXPIRED : answer;
    }

    /** Index of the request that {@link #lookup} last found. */
    public long foundIndex() {
        return foundIndex;
    }

    /** Returns the recorded result of the request that {@link #lookup} last found. */
    public Receipt foundReceipt() {
        return foundReceipt;
    }

    /** Whether the request that {@link #lookup} last found is known to have had another hash. */
    public boolean foundDiffersFrom(int hash) {
        return foundHash != NO_HASH && foundHash != hash;
    }

    /** Remembers the hash of a request, but only if that request is the entry at {@code index}. */
    public void bindHash(long session, long number, long index, int hash) {
        SessionWindow known = find(session);
        if (known != null && known.indexOf(number) == index) {
            known.setHash(number, hash);
            hasHashes = true;
        }
    }

    /** Frees the hashes, which only a leader needs. */
    public void dropHashes() {
        if (hasHashes) {
            sessions.values().forEach(SessionWindow::dropHashes);
            hasHashes = false;
        }
    }

    public void onAppend(long index, Entry entry) {
        onAppend(index, EntryRange.of(entry));
    }

    /** Records the request IDs of appended entries. */
    public void onAppend(long firstIndex, EntryRange entries) {
        if (undoable.isEmpty()) {
            firstUndoable = firstIndex;
        }
        undoable.append(entries);
        for (int i = 0; i < entries.size(); i++) {
            long index = firstIndex + i;
            long tag = entries.session(i);
            if (tag == Entry.NO_SESSION) {
                if (!entries.entry(i).opensTerm(termBefore(index))) {
                    // The entry's request ID was lost, here or in the log that it was replicated from.
                    onTagsLost(index);
                }
            } else if (tag != SessionTag.LEADER) {
                boolean isPlain = !SessionTag.isTransactional(tag);
                put(
                        SessionTag.session(tag),
                        entries.number(i),
                        index,
                        isPlain ? Receipt.CHANGED : receiptOf(entries.entry(i)));
            }
        }
    }

    private long termBefore(long index) {
        return index == firstUndoable
                ? committedTerm
                : undoable.get((int) (index - 1 - firstUndoable)).term();
    }

    private void put(long session, long number, long index, Receipt receipt) {
        SessionWindow known = find(session);
        if (known == null) {
            known = new SessionWindow(window, evictedUpTo);
            sessions.put(session, known);
            slots += known.slots();
        }
        int slotsBefore = known.slots();
        long trimIndexBefore = known.trimIndex();
        known.put(number, index, receipt);
        slots += known.slots() - slotsBefore;
        reorder(session, known, trimIndexBefore);
        shrinkToFit();
    }

    /** Updates a session's position in {@link #trims}. */
    private void reorder(long session, SessionWindow known, long trimIndexBefore) {
        if (known.trimIndex() != trimIndexBefore) {
            trims.remove(new Trim(trimIndexBefore, session, known));
            if (known.trimIndex() != SessionWindow.NO_TRIM) {
                trims.add(new Trim(known.trimIndex(), session, known));
            }
        }
    }

    /** Returns the result of the transaction that wrote this entry. */
    private Receipt receiptOf(Entry entry) {
        if (entry.keyHash() == Entry.NO_KEY) {
            return new Receipt(
                    SessionTag.hasSucceeded(entry.session()) ? Receipt.Kind.UNCHANGED : Receipt.Kind.FAILED, 0);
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
     * Removes the requests of the entries from {@code index} on. It also lowers {@link #evictedUpTo} and
     * {@link #tagsLostUpTo}, which would otherwise point beyond the log and needlessly refuse new sessions.
     */
    public void onTruncate(long index) {
        evictedUpTo = Math.min(evictedUpTo, index - 1);
        tagsLostUpTo = Math.min(tagsLostUpTo, index - 1);
        while (!undoable.isEmpty() && firstUndoable + undoable.size() > index) {
            long last = firstUndoable + undoable.size() - 1;
            Entry entry = undoable.get(undoable.size() - 1);
            undoable.keepFirst(undoable.size() - 1);
            SessionWindow known =
                    entry.session() == Entry.NO_SESSION ? null : find(SessionTag.session(entry.session()));
            if (known != null) {
                known.remove(entry.number(), last, index - 1);
            }
        }
    }

    /** Entries up to {@code index} are committed: they will never be truncated. */
    public void onCommit(long index) {
        if (!undoable.isEmpty() && firstUndoable <= index) {
            int count = (int) Math.min(undoable.size(), index - firstUndoable + 1);
            committedTerm = termBefore(firstUndoable + count);
            undoable.dropFirst(count);
            firstUndoable += count;
        }
    }

    /**
     * Records that some entries up to {@code index} have lost their request IDs, so a failed lookup proves nothing
     * about them.
     */
    public void onTagsLost(long index) {
        tagsLostUpTo = Math.max(tagsLostUpTo, index);
    }

    /**
     * Returns the table as of the committed entry at {@code index}, for a snapshot. Requests that later entries have
     * evicted stay evicted, because reporting an outcome as unknown is always safe.
     */
    public List<SessionRecord> recordsUpTo(long index) {
        List<SessionRecord> records = new ArrayList<>(sessions.size());
        long spareSlots = spareSlotsPerRecord();
        sessions.forEach((id, known) -> records.add(known.record(id, index, spareSlots)));
        return records;
    }

    /**
     * The unused numbers below a small ring cost nothing here, but the receiver of a snapshot holds a slot for each. So
     * they share what the rings leave of the table's limit.
     */
    private long spareSlotsPerRecord() {
        long spareSlots = slotsMax;
        int sharing = 0;
        for (SessionWindow known : sessions.values()) {
            spareSlots -= known.recordSlots();
            sharing += known.hasUnusedBelowRing() ? 1 : 0;
        }
        return Math.min(Integer.MAX_VALUE, Math.max(0, spareSlots) / Math.max(1, sharing));
    }

    /** Returns an index above which every request is found, unless it has left its session's window. */
    public long completeAbove() {
        return Math.max(trimmedUpTo, Math.max(evictedUpTo, tagsLostUpTo));
    }

    /** Returns how many whole sessions this table has forgotten. */
    public long evictions() {
        return evictions;
    }

    /** Returns the highest log index that an evicted session has written. */
    public long evictedUpTo() {
        return evictedUpTo;
    }

    /**
     * The index at which the cluster was restored, or 0. A session that was opened before it belongs to the old
     * cluster.
     */
    public long restoredAt() {
        return restoredAt;
    }

    /** Returns the highest index of an entry that may have lost its request ID. */
    public long tagsLostUpTo() {
        return tagsLostUpTo;
    }

    /** Resets the table to a snapshot's header. Call {@link #restore} for each of its sessions next. */
    public void reset(SnapshotHeader header) {
        sessions.clear();
        trims.clear();
        // A snapshot does not say how much its writer had trimmed.
        trimmedUpTo = header.last().index();
        slots = 0;
        latest = null;
        undoable.clear();
        committedTerm = header.last().term();
        firstUndoable = header.last().index() + 1;
        evictedUpTo = header.evictedUpTo();
        tagsLostUpTo = header.tagsLostUpTo();
        restoredAt = header.restoredAt();
    }

    /** Adds a session from a snapshot. Call it for the least recently used session first. */
    public void restore(SessionRecord record) {
        SessionWindow restored = new SessionWindow(window, record);
        sessions.put(record.id(), restored);
        slots += restored.slots();
        reorder(record.id(), restored, SessionWindow.NO_TRIM);
        latest = null;
        shrinkToFit();
    }

    public int size() {
        return sessions.size();
    }

    /** Returns the memory of all sessions, in longs. It visits each of them. */
    long countSlots() {
        return sessions.values().stream().mapToLong(SessionWindow::slots).sum();
    }

    private SessionWindow find(long session) {
        if (latest == null || latestId != session) {
            latest = sessions.get(session);
            latestId = session;
        }
        return latest;
    }

    /** Trims a session or evicts the least recently used one, whichever loses older requests, until the table fits. */
    private void shrinkToFit() {
        while (sessions.size() > sessionsMax || (slots > slotsMax && sessions.size() > 1)) {
            Map.Entry<Long, SessionWindow> eldest =
                    sessions.entrySet().iterator().next();
            // The client of an uncommitted request still waits, and will retry it if the leader changes.
            long trimsBelow = Math.min(firstUndoable, eldest.getValue().lastIndex());
            if (sessions.size() <= sessionsMax
                    && !trims.isEmpty()
                    && trims.first().index() < trimsBelow) {
                trim(trims.first());
            } else {
                evict(eldest.getKey(), eldest.getValue());
            }
        }
    }

    private void trim(Trim oldest) {
        SessionWindow known = oldest.known();
        trimmedUpTo = Math.max(trimmedUpTo, oldest.index());
        slots -= known.slots();
        known.trim();
        slots += known.slots();
        reorder(oldest.session(), known, oldest.index());
    }

    /** Forgets a whole session, which {@link #lookup} then reports as expired. */
    private void evict(long session, SessionWindow known) {
        evictedUpTo = Math.max(evictedUpTo, known.lastIndex());
        evictions++;
        slots -= known.slots();
        trims.remove(new Trim(known.trimIndex(), session, known));
        sessions.remove(session);
        latest = null;
    }
}
