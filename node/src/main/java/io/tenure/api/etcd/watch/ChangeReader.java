package io.tenure.api.etcd.watch;

import io.tenure.kv.store.Versions;
import java.util.List;

/** Reads the ring's changes between two applied revisions. It throws {@link Versions.GoneException} if they leave. */
final class ChangeReader {
    private final Versions versions;
    private final long lastRevision;
    private long position;
    private List<Versions.Change> page = List.of();
    private int at;

    ChangeReader(Versions versions, long afterRevision, long lastRevision) {
        this.versions = versions;
        this.lastRevision = lastRevision;
        position = versions.positionAfter(afterRevision);
    }

    /** Returns the next change without passing it, or null at the end. */
    Versions.Change peek() {
        if (at == page.size()) {
            page = versions.from(position);
            at = 0;
        }
        return at < page.size() && page.get(at).index() <= lastRevision ? page.get(at) : null;
    }

    /** Passes and returns the next change if it belongs to this revision, and otherwise returns null. */
    Versions.Change nextOf(long revision) {
        Versions.Change change = peek();
        if (change == null || change.index() != revision) {
            return null;
        }
        at++;
        position++;
        return change;
    }

    /** Returns the revision up to which all changes are passed. It must not be called amid a revision. */
    long coveredRevision() {
        Versions.Change next = peek();
        return next == null ? lastRevision : next.index() - 1;
    }

    /** Drops the changes that were read ahead, so that a reader that waits keeps none of them alive. */
    void rest() {
        page = List.of();
        at = 0;
    }
}
