package io.tenure.sim.invariants;

import io.tenure.raft.Entry;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.LineParser;
import io.tenure.storage.entry.SessionTag;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** All entries that any node has ever committed, and the values that they wrote. */
public final class CommittedLog {
    /** A committed entry. {@code inTerm} is the current term of the node that committed it first. */
    public record Item(long term, long inTerm, Entry entry) {}

    private final List<Item> items = new ArrayList<>();
    private final Map<String, Long> indexByValue = new HashMap<>();
    private final Map<Long, Long> offeredByTerm = new HashMap<>();
    private long highestOffer;
    private long oldLastIndex;

    private boolean hasHadPrefixes;
    private final Rosters rosters;
    private final KeyModel model = new KeyModel();
    private final LineParser parser = new LineParser();

    CommittedLog(int founders) {
        rosters = new Rosters(founders);
    }

    public Rosters rosters() {
        return rosters;
    }

    /** The newest committed configuration. */
    public Roster roster() {
        return rosters.newest();
    }

    public long lastIndex() {
        return items.size();
    }

    public Item get(long index) {
        return items.get((int) index - 1);
    }

    /** Returns whether the log's entry at {@code index} differs from the committed entry. */
    boolean contradicts(LogMirror log, long index) {
        return index <= log.lastIndex()
                && index <= lastIndex()
                && log.term(index) != get(index).term();
    }

    /** Returns the index of the entry that wrote this value, or 0. Values are unique within a run. */
    long indexOfValue(String value) {
        return indexByValue.getOrDefault(value, 0L);
    }

    void onOffer(long term, long index) {
        offeredByTerm.merge(term, index, Math::max);
        highestOffer = Math.max(highestOffer, index);
    }

    /** Returns the highest index that this term's leader has offered for early commit, or 0. */
    long offeredIn(long term) {
        return offeredByTerm.getOrDefault(term, 0L);
    }

    /** Returns the highest index that any leader has offered for early commit, or 0. */
    long highestOffer() {
        return highestOffer;
    }

    /** Whether any read lease has been limited to prefixes. */
    boolean hasHadPrefixes() {
        return hasHadPrefixes;
    }

    public KeyModel model() {
        return model;
    }

    /** Adds an entry that an old version has committed before the run. */
    public void addOld(Entry entry) {
        add(entry.term(), entry.term(), entry);
        oldLastIndex = lastIndex();
    }

    long oldLastIndex() {
        return oldLastIndex;
    }

    void add(long term, long inTerm, Entry entry) {
        items.add(new Item(term, inTerm, entry));
        rosters.onAppend(lastIndex(), entry);
        if (lastIndex() == 1 && entry.number() == Format.LATEST) {
            model.beginInSixthFormat();
        } else if (entry != null && entry.kind() == Entry.Kind.WRITE) {
            parser.parse(entry.bytes(), entry.offset(), entry.length());
            if (!SessionTag.isTransactional(entry.session()) && parser.hasChange()) {
                indexByValue.putIfAbsent(parser.value(), lastIndex());
            }
            hasHadPrefixes |= entry.configuration() != null && parser.text().contains(",prefixes=");
            model.add(lastIndex(), entry);
        }
    }
}
