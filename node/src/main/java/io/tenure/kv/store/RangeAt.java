package io.tenure.kv.store;

import io.tenure.model.request.KeyInterval;
import io.tenure.protocol.Limits;
import io.tenure.stage.TurnBudget;
import io.tenure.storage.entry.KeyValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Reads keys as they were at an applied revision, while the applier goes on. It reads the store first, and then undoes
 * the later changes in {@link Versions}. In the other order, it would miss a change that is made in between.
 *
 * <p>Results are {@link KeyValue}s, whose expiry times may be newer. Every method throws {@link Versions.GoneException}
 * if the changes that it needs have left the ring. Any thread may read, but an instance is confined to one.
 */
public final class RangeAt {
    /** Hides the entry after the revision from all keys. */
    public static final Predicate<byte[]> EXACT = key -> false;

    /** A page ends with the record that reaches this size. */
    private static final int PAGE_BYTES = Limits.orShrunk(1 << 20, 200);

    /** The memory of an entry of a tree, apart from the bytes of its key or change. */
    private static final int ENTRY_BYTES = 80;

    private static final Comparator<byte[]> ASCENDING = Arrays::compareUnsigned;

    private final StateMachine store;
    private final Versions versions;
    private final long revision;
    private final Predicate<byte[]> seesNext;
    private final boolean isDescending;
    private final long count;

    /** The part of the range that is still unread. No change of it after the revision precedes {@link #position}. */
    private KeyInterval unread;

    private long position;

    /** How many of the store's keys the last page has read; 0 before the first. */
    private int storedCount;

    /** The search for the changes of the next page, or null between two pages. */
    private RingSearch search;

    /** The part of {@link #unread} that this page covers. It shrinks if too many of its keys have changed. */
    private KeyInterval covered;

    /** The present records of the page, in the order of reading. */
    private List<byte[]> stored = List.of();

    /** The first change after the revision for each changed key of the page, by a record with that key. */
    private final NavigableMap<byte[], KeyChange> firstChanges;

    private long storedBytes;
    private long changedBytes;

    /**
     * Begins to read the keys from {@code start} to {@code end} (exclusive).
     *
     * @param seesNext the keys to read at the following revision instead, which must then be applied too. A transaction
     *     passes those that its earlier steps have written.
     */
    public RangeAt(
            StateMachine store,
            byte[] start,
            byte[] end,
            long revision,
            Predicate<byte[]> seesNext,
            boolean isDescending) {
        this.store = store;
        this.revision = revision;
        this.seesNext = seesNext;
        this.isDescending = isDescending;
        unread = new KeyInterval(start, end);
        versions = store.versions();
        Comparator<byte[]> byKey = KeyValue::compareKeys;
        firstChanges = new TreeMap<>(isDescending ? byKey.reversed() : byKey);
        long present;
        long countedAt;
        synchronized (versions) {
            position = versions.positionAfter(revision);
            present = store.keys().count(start, end);
            countedAt = versions.end();
        }
        count = present - new RingSearch(versions, unread, position, countedAt).growth() + seenGrowth(countedAt);
    }

    /** Returns by how many keys the range has grown in those changes of the next revision that this reader sees. */
    @SuppressWarnings("ReferenceEquality") // It only saves a search.
    private long seenGrowth(long countedAt) {
        long growth = 0;
        RingSearch next = new RingSearch(versions, unread, position, seesNext == EXACT ? position : countedAt);
        for (TurnBudget unlimited = new TurnBudget(() -> 0); next.nextRevision() <= revision + 1; ) {
            KeyChange change = next.step(unlimited);
            growth += change == null || isLater(change, revision, seesNext) ? 0 : change.growth();
        }
        return growth;
    }

    /** Returns one key, or null if it was absent. Without {@code withValue}, the record may lack its value. */
    public static byte[] find(
            StateMachine store, byte[] key, long revision, Predicate<byte[]> seesNext, boolean withValue) {
        byte[] present = withValue ? store.find(key) : store.findStamped(key);
        Versions versions = store.versions();
        long position = versions.positionAfter(revision);
        if (present != null && KeyValue.revision(present) <= revision && !seesNext.test(key)) {
            return present;
        }
        RingSearch search = new RingSearch(versions, KeyInterval.ofKey(key), position, versions.end());
        for (TurnBudget unlimited = new TurnBudget(() -> 0); !search.isDone(); ) {
            KeyChange change = search.step(unlimited);
            if (change != null && isLater(change, revision, seesNext)) {
                return change.before(withValue);
            }
        }
        return present;
    }

    /** Returns the keys of a lease in ascending order, or null if they have more than about {@code bytesMax}. */
    public static List<byte[]> keysOfLease(StateMachine store, long lease, long revision, long bytesMax) {
        TreeSet<byte[]> keys = new TreeSet<>(ASCENDING);
        long bytes = 0;
        List<byte[]> page = store.keys().pageOfLease(lease, new byte[0], Integer.MAX_VALUE);
        while (!page.isEmpty()) {
            keys.addAll(page);
            bytes += page.stream().mapToLong(key -> ENTRY_BYTES + key.length).sum();
            if (bytes > bytesMax) {
                return null;
            }
            page = store.keys().pageOfLease(lease, KeyInterval.behind(keys.last()), Integer.MAX_VALUE);
        }
        Map<byte[], Boolean> wasAttached = new TreeMap<>(ASCENDING);
        readLeaseChanges(store.versions(), lease, store.versions().positionAfter(revision), wasAttached);
        wasAttached.forEach((key, was) -> {
            if (was) {
                keys.add(key);
            } else {
                keys.remove(key);
            }
        });
        return List.copyOf(keys);
    }

    /**
     * Adds the keys whose changes from this position on involve the lease, and returns the position after them. The
     * first such change tells whether the key had that lease before all changes.
     */
    public static long readLeaseChanges(Versions versions, long lease, long from, Map<byte[], Boolean> wasAttached) {
        long position = from;
        for (long end = versions.end(); position < end; ) {
            for (KeyChange change : versions.from(position)) {
                if (hasLease(change.before(false), lease) || hasLease(change.after(), lease)) {
                    wasAttached.putIfAbsent(KeyValue.keyBytes(change.record()), hasLease(change.before(false), lease));
                }
                position++;
            }
        }
        return position;
    }

    private static boolean hasLease(byte[] record, long lease) {
        return record != null && KeyValue.lease(record) == lease;
    }

    private static boolean isLater(KeyChange change, long revision, Predicate<byte[]> seesNext) {
        return change.index() > revision + 1 || !seesNext.test(KeyValue.keyBytes(change.record()));
    }

    /** Returns the number of keys in the whole range. */
    public long count() {
        return count;
    }

    /** Returns the memory that this reader holds for an unfinished page, which is at most about two pages' size. */
    public long heldBytes() {
        return storedBytes + changedBytes;
    }

    /**
     * Returns the next records, or null at the end of the range. A page has at most {@code keysMax} and at most 1,000
     * records, and about 1 MiB. It may be empty, as it is if the budget has run out amid the search for its changes.
     *
     * @param withValues must not change between calls; without it, records may lack their values
     */
    public List<byte[]> next(int keysMax, boolean withValues, TurnBudget budget) {
        if (unread.isEmpty()) {
            return null;
        }
        int wanted = Math.min(keysMax, SortedKeys.PAGE_KEYS_MAX);
        if (search == null) {
            beginPage(wanted, withValues, budget);
        }
        while (!search.isDone()) {
            KeyChange change = search.step(budget);
            if (change != null && KeyValue.isIn(change.record(), covered) && isLater(change, revision, seesNext)) {
                undo(change);
            }
            if (budget.isSpent() && !search.isDone()) {
                return List.of();
            }
        }
        return endPage(wanted, withValues);
    }

    private void beginPage(int wanted, boolean withValues, TurnBudget budget) {
        if (storedCount > 0) {
            // A long read then outlasts any number of writes to other keys.
            position = new RingSearch(versions, unread, position, versions.end()).skipUnchanged(budget);
        }
        // A reader that asks again may be passing keys that are newer than its revision.
        storedCount = Math.min(Math.max(wanted, 2 * storedCount), SortedKeys.PAGE_KEYS_MAX);
        List<byte[]> keys = store.keys().page(unread.start(), unread.end(), storedCount, isDescending);
        stored = readRecords(keys, withValues);
        boolean reachesEnd = stored.size() == keys.size() && keys.size() < storedCount;
        covered = reachesEnd ? unread : through(keys.get(stored.size() - 1));
        stored.removeIf(Objects::isNull);
        search = new RingSearch(versions, covered, position, versions.end());
    }

    /** Returns the unread keys up to this one, in the order of reading. */
    private KeyInterval through(byte[] key) {
        return isDescending
                ? new KeyInterval(key, unread.end())
                : new KeyInterval(unread.start(), KeyInterval.behind(key));
    }

    /** Returns the present records of as many of these keys as fill a page, with null for a key that is gone. */
    private List<byte[]> readRecords(List<byte[]> keys, boolean withValues) {
        List<byte[]> records = new ArrayList<>(keys.size());
        long[] hashes = new long[Slabs.GROUP];
        while (records.size() < keys.size() && storedBytes < PAGE_BYTES) {
            int at = records.size();
            if (at % hashes.length == 0) {
                // Neighbors in key order lie all over the hash table, so their cache misses should overlap.
                int groupSize = Math.min(keys.size() - at, hashes.length);
                for (int i = 0; i < groupSize; i++) {
                    hashes[i] = store.hash().of(keys.get(at + i));
                }
                store.prefetchForReads(hashes.clone(), groupSize);
            }
            byte[] record = store.find(hashes[at % hashes.length], keys.get(at), withValues);
            records.add(record);
            storedBytes += record == null ? 0 : record.length;
        }
        return records;
    }

    private void undo(KeyChange change) {
        if (firstChanges.putIfAbsent(change.record(), change) != null) {
            return;
        }
        changedBytes += ENTRY_BYTES + change.bytes();
        while (firstChanges.size() > SortedKeys.PAGE_KEYS_MAX
                || (changedBytes > PAGE_BYTES && firstChanges.size() > 1)) {
            changedBytes -=
                    ENTRY_BYTES + firstChanges.pollLastEntry().getValue().bytes();
            covered = through(KeyValue.keyBytes(firstChanges.lastKey()));
            search.narrowTo(covered);
        }
    }

    /** Merges the stored records with those from before their changes, and moves past the result. */
    private List<byte[]> endPage(int wanted, boolean withValues) {
        List<byte[]> page = new ArrayList<>(Math.min(wanted, stored.size()));
        int storedEnd = stored.size();
        while (storedEnd > 0 && !KeyValue.isIn(stored.get(storedEnd - 1), covered)) {
            storedEnd--;
        }
        long bytes = 0;
        for (int taken = 0; taken < storedEnd || !firstChanges.isEmpty(); ) {
            if (page.size() == wanted || bytes >= PAGE_BYTES) {
                covered = through(KeyValue.keyBytes(page.get(page.size() - 1)));
                break;
            }
            int order = firstChanges.isEmpty()
                    ? -1
                    : taken < storedEnd
                            ? firstChanges.comparator().compare(stored.get(taken), firstChanges.firstKey())
                            : 1;
            byte[] record = order < 0
                    ? stored.get(taken)
                    : firstChanges.pollFirstEntry().getValue().before(withValues);
            taken += order <= 0 ? 1 : 0;
            if (record != null) {
                page.add(record);
                bytes += record.length;
            }
        }
        unread = isDescending
                ? new KeyInterval(unread.start(), covered.start())
                : new KeyInterval(covered.end(), unread.end());
        search = null;
        stored = List.of();
        firstChanges.clear();
        storedBytes = 0;
        changedBytes = 0;
        return page;
    }
}
