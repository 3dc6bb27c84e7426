package io.tenure.api.etcd.watch;

import io.tenure.api.etcd.proto.Event;
import io.tenure.api.etcd.proto.WatchResponse;
import io.tenure.api.etcd.state.Headers;
import io.tenure.api.etcd.state.Records;
import io.tenure.kv.store.Versions;
import io.tenure.stage.TurnBudget;
import io.tenure.storage.entry.KeyValue;
import java.util.ArrayList;
import java.util.List;

/** Sends a lagging watch its next events from the ring. Each response has whole revisions. */
final class WatchReplay {
    private static final int PART_BYTES = 256 << 10;

    private final Versions versions;
    private final Headers headers;
    private final OpenWatch watch;

    /** These describe a revision that exceeds one response, while it leaves in parts. */
    private ChangeReader large;

    private long largeRevision;
    private long unsentBytes;

    WatchReplay(Versions versions, Headers headers, OpenWatch watch) {
        this.versions = versions;
        this.headers = headers;
        this.watch = watch;
    }

    OpenWatch watch() {
        return watch;
    }

    /** Whether parts of a revision are still to be sent. Nothing else may be sent on the stream meanwhile. */
    boolean isUnfinished() {
        return large != null;
    }

    /** Sends at most one response, or begins a large one, with events up to the given revision. */
    void begin(long lastRevision, TurnBudget budget) {
        ChangeReader reader = new ChangeReader(versions, watch.sentUpTo, lastRevision);
        List<Event> events = new ArrayList<>();
        long bytes = 0;
        long covered = reader.coveredRevision();
        do {
            int earlierCount = events.size();
            long revision = covered + 1;
            for (Event event = next(reader, revision, budget); event != null; event = next(reader, revision, budget)) {
                bytes += Records.elementBytes(event);
                events.add(event);
            }
            if (bytes > TurnBudget.TURN_BYTES && earlierCount > 0) {
                events.subList(earlierCount, events.size()).clear();
                break;
            } else if (bytes > TurnBudget.TURN_BYTES && events.size() > 1) {
                beginLarge(revision, bytes);
                return;
            }
            covered = reader.coveredRevision();
        } while (covered < lastRevision && !budget.isSpent());
        watch.sentUpTo = covered;
        if (!events.isEmpty()) {
            watch.isQuiet = false;
            watch.stream.call.send(
                    watch.response(headers.at(covered)).addAllEvents(events).build());
        }
    }

    /** Returns the watch's next event of this revision, or null. */
    private Event next(ChangeReader reader, long revision, TurnBudget budget) {
        for (Versions.Change change = reader.nextOf(revision); change != null; change = reader.nextOf(revision)) {
            budget.spendItem(0);
            if (KeyValue.isIn(change.record(), watch.keys) && watch.wants(change)) {
                Event event = Records.event(change, watch.wantsPrevious);
                budget.spendItem(event.getSerializedSize());
                return event;
            }
        }
        return null;
    }

    private void beginLarge(long revision, long bytes) {
        large = new ChangeReader(versions, revision - 1, revision);
        largeRevision = revision;
        unsentBytes = bytes;
        if (!watch.allowsFragments) {
            WatchResponse head = watch.response(headers.at(revision)).build();
            watch.stream.call.sendHead(head, head.getSerializedSize() + bytes);
        }
    }

    void sendPart(TurnBudget budget) {
        WatchResponse.Builder part =
                watch.allowsFragments ? watch.response(headers.at(largeRevision)) : WatchResponse.newBuilder();
        for (long restBytes = Math.max(0, unsentBytes - PART_BYTES); unsentBytes > restBytes; ) {
            Event event = next(large, largeRevision, budget);
            unsentBytes -= Records.elementBytes(event);
            part.addEvents(event);
        }
        large.rest();
        if (watch.allowsFragments) {
            watch.stream.call.send(part.setFragment(unsentBytes > 0).build());
        } else {
            watch.stream.call.sendPart(part.build(), unsentBytes == 0);
        }
        if (unsentBytes == 0) {
            large = null;
            watch.sentUpTo = largeRevision;
            watch.isQuiet = false;
        }
    }
}
