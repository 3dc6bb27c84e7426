package io.tenure.sim.invariants;

import io.tenure.raft.Configuration;
import io.tenure.raft.Entry;
import java.util.ArrayList;
import java.util.List;

/** All configurations of one log, from the founding one on. */
public final class Rosters {
    private final List<Roster> inLog = new ArrayList<>();

    public Rosters(int founders) {
        inLog.add(Roster.founding(founders));
    }

    public Roster newest() {
        return inLog.get(inLog.size() - 1);
    }

    /** Returns the configuration that is in effect at {@code index}. */
    Roster at(long index) {
        int position = inLog.size() - 1;
        while (inLog.get(position).index() > index) {
            position--;
        }
        return inLog.get(position);
    }

    public List<Roster> all() {
        return inLog;
    }

    /** Records the entry's configuration, if it has one. The entry may be null. */
    void onAppend(long index, Entry entry) {
        Configuration configuration = entry == null ? null : entry.configuration();
        if (configuration != null) {
            inLog.add(newest().next(index, configuration));
        }
    }

    /** Updates the configurations after the log has changed from {@code firstChanged} on. */
    void update(LogMirror log, long firstChanged, CommittedLog committed) {
        while (newest().index() >= firstChanged) {
            inLog.remove(inLog.size() - 1);
        }
        for (long index = firstChanged; index <= log.lastIndex(); index++) {
            // Only committed entries leave the core's memory.
            boolean isOnlyOnDisk = log.entry(index) == null && index <= committed.lastIndex();
            onAppend(index, isOnlyOnDisk ? committed.get(index).entry() : log.entry(index));
        }
    }
}
