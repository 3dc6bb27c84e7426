package io.tenure.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The configurations in a node's log, from the last committed one on. A node counts votes, commits and its lease by the
 * newest, whether that is committed or not (docs/internals/membership.md, rule 1). Confined to the core's thread.
 */
final class ConfigurationLog {
    private final RaftLog log;

    /**
     * The last configuration known to be committed, then all later ones. After a restart there may be several later
     * ones.
     */
    private final List<Configuration> inLog = new ArrayList<>();

    /** Configurations from outside the log. They only say whom to connect to, until the log has caught up with them. */
    private final List<Configuration> hints = new ArrayList<>();

    private boolean isRemoved;
    private MemberView view;

    ConfigurationLog(RaftLog log, Configuration committed) {
        this.log = log;
        inLog.add(committed);
    }

    Configuration newest() {
        return inLog.get(inLog.size() - 1);
    }

    boolean isCommitted() {
        return inLog.size() == 1;
    }

    /** The newest configuration and, until that is known to be committed, the one before it. The newest is last. */
    List<Configuration> inForce() {
        return List.copyOf(inLog.subList(Math.max(0, inLog.size() - 2), inLog.size()));
    }

    /** Whether the committed configuration and all later ones name the node as the holder of a read lease. */
    boolean isHolderInAll(int id) {
        for (int i = 0; i < inLog.size(); i++) {
            if (!inLog.get(i).isHolder(id)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns all voters and learners. Any member of a configuration in force may have been elected without this node's
     * knowledge.
     */
    static SortedSet<Integer> everyone(List<Configuration> configurations) {
        SortedSet<Integer> ids = new TreeSet<>();
        configurations.forEach(each -> ids.addAll(each.ids()));
        return ids;
    }

    /** Records the entry if it is a configuration, and returns whether it is. */
    boolean onAppend(long index, Entry entry) {
        Configuration next = entry.configuration();
        if (next != null) {
            inLog.add(next.at(new EntryId(index, entry.term())));
            view = null;
        }
        return next != null;
    }

    void onTruncate(long fromIndex) {
        while (newest().position().index() >= fromIndex) {
            inLog.remove(inLog.size() - 1);
            view = null;
        }
    }

    void onCommit(long index) {
        while (!isCommitted() && inLog.get(1).position().index() <= index) {
            inLog.remove(0);
            view = null;
        }
    }

    /**
     * Restarts from an installed snapshot's configuration, which is null if the snapshot predates all membership
     * changes.
     */
    void onInstall(Configuration ofSnapshot) {
        Configuration committed = ofSnapshot == null ? inLog.get(0) : ofSnapshot;
        inLog.clear();
        inLog.add(committed);
        view = null;
    }

    void addHint(Configuration hint) {
        if (!hint.isFounding() && !hints.contains(hint)) {
            hints.add(hint);
            view = null;
        }
    }

    void onRemoved() {
        isRemoved = true;
        view = null;
    }

    boolean isRemoved() {
        return isRemoved;
    }

    /**
     * Returns what this node knows of the members. It first drops the outdated {@link #hints}, unless
     * {@code keepsHints} is set.
     */
    MemberView view(boolean keepsHints) {
        if (!hints.isEmpty()
                && !keepsHints
                && hints.removeIf(hint -> log.last().isAtLeastAsUpToDateAs(hint.position()))) {
            view = null;
        }
        if (view == null) {
            List<Configuration> known = new ArrayList<>(inLog);
            known.addAll(hints);
            Configuration current = newest();
            for (Configuration hint : hints) {
                current = hint.isNewerThan(current) ? hint : current;
            }
            view = MemberView.of(current, inLog.get(0), known, isRemoved);
        }
        return view;
    }
}
