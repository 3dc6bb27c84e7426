package io.tenure.api.etcd.watch;

import io.tenure.api.etcd.exchange.Exchange;
import io.tenure.api.etcd.proto.Event;
import io.tenure.api.etcd.state.Records;
import io.tenure.kv.store.ChangeOrder;
import io.tenure.kv.store.KeyChange;
import io.tenure.kv.store.Versions;
import io.tenure.model.request.RangeTree;
import io.tenure.stage.TurnBudget;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * The changes of some whole revisions, and the current watches that they concern. It finds those range by range, so it
 * needs no memory for their number. Each event is built once, when the first watch needs it.
 */
final class Round {
    /** Looking at a change takes about as long as copying so many bytes. */
    private static final int CHANGE_WORK_BYTES = 32;

    private final RangeTree<OpenWatch> watches;
    private final ChangeOrder changes;
    private final long lastRevision;
    private final Event[] events;
    private final Event[] eventsWithPrevious;

    /** The range that is being served, the watches of it that are left, and the offsets of its changes or null. */
    private RangeTree.Node<OpenWatch> range;

    private final ArrayDeque<OpenWatch> left = new ArrayDeque<>();
    private int[] offsets;
    private long workBytes;

    /**
     * Takes the next revisions above {@code after}, but none above {@code applied}.
     *
     * @throws Versions.GoneException if they have left the ring
     */
    Round(Versions versions, long after, long applied, RangeTree<OpenWatch> watches) {
        this.watches = watches;
        List<KeyChange> taken = new ArrayList<>();
        lastRevision = take(versions, versions.positionAfter(after), applied, taken);
        changes = new ChangeOrder(taken);
        events = new Event[taken.size()];
        eventsWithPrevious = new Event[taken.size()];
    }

    /** Returns the last revision whose changes it has taken. */
    private static long take(Versions versions, long start, long applied, List<KeyChange> taken) {
        long end = versions.positionAfter(applied);
        long bytes = 0;
        while (start + taken.size() < end) {
            for (KeyChange change : versions.from(start + taken.size())) {
                // Half of the limit keeps the responses of an ordinary round well below it.
                boolean isFull = bytes >= Exchange.WHOLE_BYTES_MAX / 2
                        && change.index() > taken.get(taken.size() - 1).index();
                if (isFull || change.index() > applied) {
                    return Math.min(change.index() - 1, applied);
                }
                taken.add(change);
                bytes += TurnBudget.ITEM_BYTES + change.bytes();
            }
        }
        return applied;
    }

    long lastRevision() {
        return lastRevision;
    }

    /** Returns the next watch with a changed key, or null at the end. It may have ended meanwhile. */
    OpenWatch nextWatch() {
        if (left.isEmpty()) {
            range = watches.nextWithAny(changes, range == null ? null : range.range());
            offsets = null;
            left.addAll(range == null ? List.of() : range.watchers());
        }
        return left.poll();
    }

    /** Returns the events for the last result of {@link #nextWatch}, or null if one response cannot have them. */
    List<Event> eventsOf(OpenWatch watch) {
        offsets = offsets == null ? changes.offsetsOf(range.range()) : offsets;
        workBytes += (long) CHANGE_WORK_BYTES * offsets.length;
        Event[] built = watch.wantsPrevious ? eventsWithPrevious : events;
        List<Event> wanted = new ArrayList<>(offsets.length);
        long bytes = 0;
        try {
            for (int i = 0; i < offsets.length && bytes <= Exchange.WHOLE_BYTES_MAX; i++) {
                int at = offsets[i];
                if (watch.wants(changes.get(at))) {
                    built[at] = built[at] == null ? Records.event(changes.get(at), watch.wantsPrevious) : built[at];
                    wanted.add(built[at]);
                    bytes += Records.elementBytes(built[at]);
                }
            }
        } catch (Versions.GoneException e) {
            return null;
        }
        workBytes += bytes;
        return bytes > Exchange.WHOLE_BYTES_MAX ? null : wanted;
    }

    /** Returns the work of {@link #eventsOf} and of sending its results, since the last call. */
    long takeWorkBytes() {
        long bytes = workBytes;
        workBytes = 0;
        return bytes;
    }
}
