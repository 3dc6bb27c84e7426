package io.tenure.reference;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.proto.Event;
import io.tenure.api.etcd.proto.Kv;
import io.tenure.api.etcd.proto.WatchCreateRequest;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.PastChange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The keys, leases and compaction mark at every revision, and the users. Revisions may have gaps, and must not
 * decrease. A key's deadline is 0 if it lives forever, or else its expiry time. A key that is kept or attached to a
 * lease has the negative TTL as its deadline.
 */
public final class Store {
    public static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();
    public static final ByteString ZERO_BYTE = ByteString.copyFrom(new byte[1]);
    public static final long NEVER_COMPACTED = -1;

    /**
     * All that one revision does.
     *
     * @param events each with the previous state of its key
     * @param leaseSeconds the TTL of each granted lease, and 0 for each that ends
     * @param compactions the new compaction mark, if there is one
     */
    public record Change(List<Event> events, Map<Long, Long> leaseSeconds, List<Long> compactions) {
        Change() {
            this(new ArrayList<>(), new TreeMap<>(), new ArrayList<>());
        }

        public boolean isEmpty() {
            return events.isEmpty() && leaseSeconds.isEmpty() && compactions.isEmpty();
        }
    }

    /** Who has granted a lease, which is empty for a caller without TLS, and when it ends unless it is renewed. */
    public record Grant(String owner, long endMillis) {}

    /** A deleted key has version 0. */
    private final NavigableMap<ByteString, TreeMap<Long, Kv>> keys = new TreeMap<>(ORDER);

    private final Map<ByteString, TreeMap<Long, Long>> deadlines = new HashMap<>();
    private final TreeMap<Long, List<PastChange>> history = new TreeMap<>();
    private final Map<String, User> users = new TreeMap<>();
    private final Map<Long, Grant> grants = new HashMap<>();
    private final Map<Long, TreeMap<Long, Long>> leaseSeconds = new TreeMap<>();
    private final TreeMap<Long, Long> compactions = new TreeMap<>(Map.of(0L, NEVER_COMPACTED));
    private final TreeMap<Long, Change> changes = new TreeMap<>();

    /** From each revision on, the start and the end of the keys that an unfinished deletion has removed, or nothing. */
    private final TreeMap<Long, List<ByteString>> partlyDeleted = new TreeMap<>(Map.of(0L, List.of()));

    /** For each lease and from each revision on, the first and the last key that its end has left, or nothing. */
    private final Map<Long, TreeMap<Long, List<ByteString>>> leftOfLeases = new TreeMap<>();

    /** Returns what a backup keeps. It shares the records of past revisions, which no longer change. */
    public Store copy() {
        Store copy = new Store();
        keys.forEach((key, past) -> copy.keys.put(key, new TreeMap<>(past)));
        deadlines.forEach((key, past) -> copy.deadlines.put(key, new TreeMap<>(past)));
        leaseSeconds.forEach((id, past) -> copy.leaseSeconds.put(id, new TreeMap<>(past)));
        copy.history.putAll(history);
        copy.users.putAll(users);
        copy.grants.putAll(grants);
        copy.compactions.putAll(compactions);
        copy.changes.putAll(changes);
        return copy;
    }

    /** Whether a request's {@code key} and {@code range_end} select a key. */
    public static boolean selects(ByteString start, ByteString end, ByteString key) {
        return end.isEmpty()
                ? key.equals(start)
                : ORDER.compare(start, key) <= 0 && (end.equals(ZERO_BYTE) || ORDER.compare(key, end) < 0);
    }

    /** Returns the event of a put. {@code before} is null if the key is absent. */
    public static Event putEvent(long revision, ByteString key, ByteString value, long lease, Kv before) {
        Event.Builder event = Event.newBuilder()
                .setKv(Kv.newBuilder()
                        .setKey(key)
                        .setValue(value)
                        .setLease(lease)
                        .setModRevision(revision)
                        .setCreateRevision(before == null ? revision : before.getCreateRevision())
                        .setVersion(before == null ? 1 : before.getVersion() + 1));
        return (before == null ? event : event.setPrevKv(before)).build();
    }

    public static Event deleteEvent(long revision, Kv before) {
        return Event.newBuilder()
                .setType(Event.EventType.DELETE)
                .setKv(Kv.newBuilder().setKey(before.getKey()).setModRevision(revision))
                .setPrevKv(before)
                .build();
    }

    /** Writes or deletes a key, or changes only its lifetime, which keeps its revision and has no event. */
    public void apply(PastChange change) {
        long revision = change.getRevision();
        switch (change.getKind()) {
            case WRITTEN -> put(revision, change.getKey(), change.getValue(), change.getLease());
            case DELETED, EXPIRED -> delete(revision, change.getKey());
            default -> {}
        }
        deadlines.computeIfAbsent(change.getKey(), _ -> new TreeMap<>()).put(revision, change.getDeadlineMillis());
        history.computeIfAbsent(revision, _ -> new ArrayList<>()).add(change);
    }

    /** Replaces the estimate of a key's present expiry time with the time that the cluster has chosen. */
    public void correctDeadline(ByteString key, long millis) {
        deadlines.get(key).put(deadlines.get(key).lastKey(), millis);
    }

    /** Returns the last revision up to this one that has changed a key or its lifetime, or 0. */
    public long touchedAt(ByteString key, long revision) {
        Long touched = deadlines.containsKey(key) ? deadlines.get(key).floorKey(revision) : null;
        return touched == null ? 0 : touched;
    }

    /** Returns a key as Tenure's own requests see it. An absent key has no value. */
    public KeyVersion version(ByteString key, long revision) {
        Kv kv = find(key, revision);
        long touched = touchedAt(key, revision);
        return kv == null
                ? KeyVersion.getDefaultInstance()
                : KeyVersion.newBuilder()
                        .setValue(kv.getValue())
                        .setRevision(kv.getModRevision())
                        .setDeadlineMillis(touched == 0 ? 0 : deadlines.get(key).get(touched))
                        .setLease(kv.getLease())
                        .build();
    }

    /** Returns the changes of a range after one revision and up to another, the oldest first. */
    public List<PastChange> history(KeySpan span, long after, long upTo) {
        return history.subMap(Math.min(after, upTo), false, upTo, true).values().stream()
                .flatMap(List::stream)
                .filter(change -> Scans.contains(span, change.getKey()))
                .toList();
    }

    /** The users by name, which the caller may change. */
    public Map<String, User> users() {
        return users;
    }

    /** The latest grant or renewal of each lease, which the caller may change. */
    public Map<Long, Grant> grants() {
        return grants;
    }

    private void put(long revision, ByteString key, ByteString value, long lease) {
        add(revision, putEvent(revision, key, value, lease, find(key, revision)));
    }

    private void delete(long revision, ByteString key) {
        Kv before = find(key, revision);
        if (before != null) {
            add(revision, deleteEvent(revision, before));
        }
    }

    private void add(long revision, Event event) {
        keys.computeIfAbsent(event.getKv().getKey(), _ -> new TreeMap<>()).put(revision, event.getKv());
        changeOf(revision).events().add(event);
    }

    /** Grants a lease, or with 0 ends it. This deletes no key. */
    public void setLease(long revision, long id, long seconds) {
        leaseSeconds.computeIfAbsent(id, _ -> new TreeMap<>()).put(revision, seconds);
        changeOf(revision).leaseSeconds().put(id, seconds);
    }

    public void compact(long revision, long mark) {
        compactions.put(revision, mark);
        changeOf(revision).compactions().add(mark);
    }

    private Change changeOf(long revision) {
        return changes.computeIfAbsent(revision, _ -> new Change());
    }

    public void apply(long revision, Change change) {
        change.events().forEach(event -> add(revision, event));
        change.leaseSeconds().forEach((id, seconds) -> setLease(revision, id, seconds));
        change.compactions().forEach(mark -> compact(revision, mark));
    }

    /** Makes each key version 1, created at its revision but not before {@code oldest}, as a format upgrade does. */
    public void beginVersions(long revision, long oldest) {
        keysAt(revision).forEach((key, kv) -> {
            long written = Math.max(oldest, kv.getModRevision());
            Kv.Builder first =
                    kv.toBuilder().setVersion(1).setModRevision(written).setCreateRevision(written);
            keys.get(key).put(revision, first.build());
        });
    }

    /** Returns a key, or null if it is absent. */
    public Kv find(ByteString key, long revision) {
        Map.Entry<Long, Kv> newest = keys.containsKey(key) ? keys.get(key).floorEntry(revision) : null;
        return newest == null || newest.getValue().getVersion() == 0 ? null : newest.getValue();
    }

    /** Returns a new map of all keys. */
    public NavigableMap<ByteString, Kv> keysAt(long revision) {
        NavigableMap<ByteString, Kv> present = new TreeMap<>(ORDER);
        keys.keySet().forEach(key -> present.compute(key, (same, none) -> find(key, revision)));
        return present;
    }

    public List<Kv> keysOfLease(long id, long revision) {
        return keys.values().stream()
                .map(past -> past.floorEntry(revision))
                .filter(newest -> id != 0 && newest != null && newest.getValue().getLease() == id)
                .map(Map.Entry::getValue)
                .toList();
    }

    /** Returns the granted TTL of a lease, or 0 if there is no such lease. */
    public long leaseSeconds(long id, long revision) {
        Map.Entry<Long, Long> newest =
                leaseSeconds.containsKey(id) ? leaseSeconds.get(id).floorEntry(revision) : null;
        return newest == null ? 0 : newest.getValue();
    }

    /** Returns the revision that has granted a lease which exists at {@code revision}. */
    public long grantedAt(long id, long revision) {
        return leaseSeconds.get(id).floorKey(revision);
    }

    public List<Long> leasesAt(long revision) {
        return leaseSeconds.keySet().stream()
                .filter(id -> leaseSeconds(id, revision) > 0)
                .toList();
    }

    /** Records how far a deletion in several parts has come. Equal bounds say that none is halfway. */
    public void setPartlyDeleted(long revision, ByteString start, ByteString end) {
        partlyDeleted.put(revision, start.equals(end) ? List.of() : List.of(start, end));
    }

    /** Whether a request's {@code key} and {@code range_end} meet what an unfinished deletion has removed. */
    public boolean meetsPartlyDeleted(long revision, ByteString start, ByteString end) {
        List<ByteString> gone = partlyDeleted.floorEntry(revision).getValue();
        if (gone.isEmpty()) {
            return false;
        }
        ByteString first = ORDER.compare(start, gone.get(0)) < 0 ? gone.get(0) : start;
        return selects(start, end, first) && ORDER.compare(first, gone.get(1)) < 0;
    }

    /** Records what is left of a lease after an entry that has ended it or deleted it. */
    public void setLeftOfLease(long revision, long id) {
        List<Kv> left = keysOfLease(id, revision);
        leftOfLeases
                .computeIfAbsent(id, _ -> new TreeMap<>(Map.of(0L, List.of())))
                .put(
                        revision,
                        left.isEmpty()
                                ? List.of()
                                : List.of(
                                        left.getFirst().getKey(), left.getLast().getKey()));
    }

    /** Whether a lease has ended, but has not lost all its keys. */
    public boolean isPartlyDeleted(long id, long revision) {
        return leftOfLeases.containsKey(id)
                && !leftOfLeases.get(id).floorEntry(revision).getValue().isEmpty();
    }

    /** Whether a request selects anything from the first to the last key that is left of such a lease. */
    public boolean meetsLeftOfLease(long revision, ByteString start, ByteString end) {
        return leftOfLeases.values().stream()
                .map(history -> history.floorEntry(revision).getValue())
                .filter(left -> !left.isEmpty())
                .anyMatch(left -> {
                    ByteString first = ORDER.compare(start, left.get(0)) < 0 ? left.get(0) : start;
                    return selects(start, end, first) && ORDER.compare(first, left.get(1)) <= 0;
                });
    }

    public long compactedAt(long revision) {
        return compactions.floorEntry(revision).getValue();
    }

    public Change changeAt(long revision) {
        return changes.getOrDefault(revision, new Change());
    }

    /** Returns the changes after one revision and up to another. */
    public NavigableMap<Long, Change> changes(long after, long upTo) {
        return changes.subMap(Math.min(after, upTo), false, upTo, true);
    }

    /** Returns the events that a watch reports after one revision and up to another. */
    public List<Event> events(WatchCreateRequest watch, long after, long upTo) {
        ByteString start = watch.getKey().isEmpty() ? ZERO_BYTE : watch.getKey();
        return changes(after, upTo).values().stream()
                .flatMap(change -> change.events().stream())
                .filter(event ->
                        selects(start, watch.getRangeEnd(), event.getKv().getKey()))
                // A filter has the number of the type that it leaves out.
                .filter(event -> !watch.getFiltersValueList().contains(event.getTypeValue()))
                .map(event -> watch.getPrevKv()
                        ? event
                        : event.toBuilder().clearPrevKv().build())
                .toList();
    }
}
