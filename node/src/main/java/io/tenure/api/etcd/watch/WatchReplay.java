package io.tenure.api.etcd.watch;

import io.tenure.api.etcd.exchange.Exchange;
import io.tenure.api.etcd.proto.Event;
import io.tenure.api.etcd.proto.WatchResponse;
import io.tenure.api.etcd.state.Headers;
import io.tenure.api.etcd.state.Records;
import io.tenure.kv.store.KeyChange;
import io.tenure.kv.store.RingSearch;
import io.tenure.kv.store.Versions;
import io.tenure.protocol.Limits;
import io.tenure.stage.TurnBudget;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * Sends a lagging watch its next events, from the ring or a page of older changes. Each response has whole revisions.
 */
final class WatchReplay {
    private static final int PART_BYTES = Limits.orShrunk(256 << 10, 48);

    private final Versions versions;
    private final boolean isPage;
    private final Headers headers;
    private final OpenWatch watch;

    // These describe a revision that exceeds one response, while it leaves in parts.
    private long largeRevision;
    private long unsentBytes;

    /** Finds that revision's events again in the ring, so that they need no memory. */
    private RingSearch large;

    /** Has them instead if they come from a page, which does not wait for a slow client, and there is memory. */
    private Iterator<Event> kept;

    private long keptBytes;

    WatchReplay(Versions versions, boolean isPage, Headers headers, OpenWatch watch) {
        this.versions = versions;
        this.isPage = isPage;
        this.headers = headers;
        this.watch = watch;
    }

    OpenWatch watch() {
        return watch;
    }

    /** Whether parts of a revision are still to be sent. Nothing else may be sent on the stream meanwhile. */
    boolean isUnfinished() {
        return unsentBytes > 0;
    }

    /**
     * Sends at most one response, or begins a large one, with events up to the given revision. Returns false, and sends
     * nothing, if the changes are gone or lack what the watch needs.
     */
    boolean begin(long lastRevision, TurnBudget budget) {
        try {
            return send(
                    RingSearch.ofRevisions(versions, watch.keys, watch.sentUpTo, lastRevision), lastRevision, budget);
        } catch (Versions.GoneException e) {
            return false;
        }
    }

    private boolean send(RingSearch search, long lastRevision, TurnBudget budget) {
        List<Event> events = new ArrayList<>();
        long bytes = 0;
        long covered = watch.sentUpTo;
        do {
            int earlierCount = events.size();
            long revision = Math.min(search.nextRevision(), lastRevision);
            for (Event event = next(search, revision, budget); event != null; event = next(search, revision, budget)) {
                bytes += Records.elementBytes(event);
                events.add(event);
            }
            if (bytes > Exchange.WHOLE_BYTES_MAX && earlierCount > 0) {
                events.subList(earlierCount, events.size()).clear();
                break;
            } else if (bytes > Exchange.WHOLE_BYTES_MAX && events.size() > 1) {
                beginLarge(revision, events, bytes);
                return true;
            }
            covered = Math.min(search.nextRevision() - 1, lastRevision);
        } while (covered < lastRevision && !budget.isSpent());
        watch.sentUpTo = covered;
        if (!events.isEmpty()) {
            watch.isQuiet = false;
            watch.stream.call.send(
                    watch.response(headers.at(covered)).addAllEvents(events).build());
        }
        return true;
    }

    /** Returns the watch's next event of this revision, or null. */
    private Event next(RingSearch search, long revision, TurnBudget budget) {
        while (search.nextRevision() <= revision) {
            KeyChange change = search.step(budget);
            if (change != null && watch.wants(change)) {
                Event event = Records.event(change, watch.wantsPrevious);
                budget.spend(event.getSerializedSize());
                return event;
            }
        }
        return null;
    }

    private void beginLarge(long revision, List<Event> events, long bytes) {
        long neededBytes = bytes + 2L * Records.OVERHEAD_BYTES * events.size();
        if (isPage && watch.stream.call.tryHold(neededBytes)) {
            keptBytes = neededBytes;
            kept = events.iterator();
        } else {
            large = RingSearch.ofRevisions(versions, watch.keys, revision - 1, revision);
        }
        largeRevision = revision;
        unsentBytes = bytes;
        if (!watch.allowsFragments) {
            WatchResponse head = watch.response(headers.at(revision)).build();
            watch.stream.call.sendHead(head, head.getSerializedSize() + bytes);
        }
    }

    /** Throws {@link Versions.GoneException} if the rest of the revision has left the ring or the page. */
    void sendPart(TurnBudget budget) {
        WatchResponse.Builder part =
                watch.allowsFragments ? watch.response(headers.at(largeRevision)) : WatchResponse.newBuilder();
        for (long restBytes = Math.max(0, unsentBytes - PART_BYTES); unsentBytes > restBytes; ) {
            Event event = kept != null ? kept.next() : next(large, largeRevision, budget);
            unsentBytes -= Records.elementBytes(event);
            part.addEvents(event);
        }
        if (kept != null) {
            budget.spend(PART_BYTES);
        } else {
            large.rest();
        }
        if (watch.allowsFragments) {
            watch.stream.call.send(part.setFragment(unsentBytes > 0).build());
        } else {
            watch.stream.call.sendPart(part.build(), unsentBytes == 0);
        }
        if (unsentBytes == 0) {
            watch.stream.call.release(keptBytes);
            watch.sentUpTo = largeRevision;
            watch.isQuiet = false;
        }
    }
}
