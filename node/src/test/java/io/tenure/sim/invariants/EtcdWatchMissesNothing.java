package io.tenure.sim.invariants;

import io.tenure.api.etcd.proto.Event;
import io.tenure.api.etcd.proto.WatchCreateRequest;
import io.tenure.api.etcd.proto.WatchRequest;
import io.tenure.api.etcd.proto.WatchResponse;
import io.tenure.kv.store.StateMachine;
import io.tenure.reference.EtcdReply;
import io.tenure.reference.EtcdRules;
import io.tenure.reference.Store;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Each watch of one stream gets all its events, once, in order and in whole revisions. No header and no progress names
 * a revision whose events are still to come. A watch is compacted only if its next revision is, or has left the ring.
 */
public final class EtcdWatchMissesNothing extends Invariant {
    private record Creation(WatchCreateRequest request, long reported) {}

    private static final class Watch {
        private final WatchCreateRequest request;
        private long coveredUpTo;
        private boolean mustBeCompacted;
        private boolean isCompacted;

        Watch(WatchCreateRequest request) {
            this.request = request;
        }
    }

    private final CommittedLog committed;
    private final Store model;
    private final EtcdResponsesMatchTheLog responses;
    private final StateMachine store;
    private final long openedAtIndex;
    private final Deque<Creation> creations = new ArrayDeque<>();
    private final Map<Long, Watch> watches = new TreeMap<>();
    private final Set<Long> canceled = new HashSet<>();

    /** What the port had reported at each request for progress that has no response yet. */
    private final Deque<Long> progressRequests = new ArrayDeque<>();

    public EtcdWatchMissesNothing(CommittedLog committed, EtcdResponsesMatchTheLog responses, StateMachine store) {
        this.committed = committed;
        this.responses = responses;
        this.store = store;
        openedAtIndex = store.appliedIndex();
        model = committed.model().etcd();
    }

    public List<Long> ids() {
        return List.copyOf(watches.keySet());
    }

    private Stream<Watch> live() {
        return watches.values().stream().filter(watch -> !watch.isCompacted);
    }

    /** Returns the requests that continue the watches in another stream. */
    public List<WatchCreateRequest> resumptions() {
        return live().map(watch -> watch.request.toBuilder()
                        .setStartRevision(watch.coveredUpTo + 1)
                        .build())
                .toList();
    }

    /** Whether the stream owes its client nothing. A watch from a future revision holds back all progress. */
    public boolean isUpToDate() {
        long last = committed.lastIndex();
        return creations.isEmpty()
                && canceled.isEmpty()
                && live().allMatch(watch ->
                        model.events(watch.request, watch.coveredUpTo, last).isEmpty())
                && (progressRequests.isEmpty() || live().anyMatch(watch -> watch.coveredUpTo > last));
    }

    /** A request arrives at a port that has reported revisions up to {@code reported}. */
    public void onRequest(WatchRequest request, long reported) {
        if (request.hasCreateRequest()) {
            creations.add(new Creation(request.getCreateRequest(), reported));
        } else if (request.hasProgressRequest() && live().findAny().isPresent()) {
            progressRequests.add(reported);
        } else if (request.hasCancelRequest()
                && watches.containsKey(request.getCancelRequest().getWatchId())) {
            canceled.add(request.getCancelRequest().getWatchId());
        }
    }

    public void onResponse(WatchResponse response) {
        long revision = response.getHeader().getRevision();
        responses.onReported(revision);
        if (response.getCreated()) {
            onCreated(creations.remove(), response);
        } else if (response.getWatchId() == -1) {
            require(!progressRequests.isEmpty(), "nobody has asked for progress");
            long reported = progressRequests.remove();
            require(revision >= reported, "progress reaches {}, but the port had reported {}", revision, reported);
            live().forEach(watch -> advance(watch, response));
            responses.count("progress");
        } else {
            Watch watch = watches.get(response.getWatchId());
            require(watch != null, "no watch expects {}", response);
            if (response.getCanceled()) {
                onCanceled(watch, response);
            } else {
                advance(watch, response);
            }
        }
    }

    private void onCreated(Creation creation, WatchResponse response) {
        long revision = response.getHeader().getRevision();
        String refusal = EtcdRules.refusal(creation.request(), watches.keySet());
        require(
                response.getCancelReason().equals(refusal) && response.getCanceled() != refusal.isEmpty(),
                "{} got {}",
                creation,
                response);
        require(revision >= creation.reported(), "{} is created at the old revision {}", creation, revision);
        if (refusal.isEmpty()) {
            long start = creation.request().getStartRevision();
            Watch watch = new Watch(creation.request());
            watch.coveredUpTo = start == 0 ? revision : start - 1;
            watch.mustBeCompacted = start != 0 && start < model.compactedAt(revision);
            require(watches.put(response.getWatchId(), watch) == null, "two watches have the ID of {}", response);
        }
    }

    private void onCanceled(Watch watch, WatchResponse response) {
        long oldest = response.getCompactRevision();
        if (oldest == 0) {
            require(canceled.remove(response.getWatchId()), "nobody has asked for {}", response);
            watches.remove(response.getWatchId());
        } else {
            long base = store.versions().baseOfValues();
            require(
                    watch.coveredUpTo + 1 < oldest
                            && (oldest - 1 <= base || oldest <= model.compactedAt(committed.lastIndex())),
                    "a watch that has all up to {} gets {} from a ring with base {}",
                    watch.coveredUpTo,
                    response,
                    base);
            watch.isCompacted = true;
            responses.count("compacted watches");
        }
        if (live().findAny().isEmpty()) {
            progressRequests.clear();
        }
    }

    private void advance(Watch watch, WatchResponse response) {
        long revision = response.getHeader().getRevision();
        List<Event> expected = model.events(watch.request, watch.coveredUpTo, revision);
        require(!watch.mustBeCompacted && !watch.isCompacted, "the compacted {} gets {}", watch.request, response);
        require(
                revision >= watch.coveredUpTo && expected.equals(response.getEventsList()),
                "{} had all up to {}, and then got {} instead of {}",
                lazily(() -> EtcdReply.describe(watch.request)),
                watch.coveredUpTo,
                lazily(() -> EtcdReply.describe(response)),
                lazily(() -> EtcdReply.describe(expected)));
        if (watch.coveredUpTo < store.versions().base()) {
            responses.count("watches continued from below the ring");
            expected.forEach(event -> responses.count("events from the disk"));
        }
        expected.forEach(event -> responses.count("events"));
        watch.coveredUpTo = revision;
    }

    /** etcd's clients resume after {@code UNAVAILABLE}, and give up after most other codes. */
    public void onEnd(String error) {
        require(
                error.startsWith("UNAVAILABLE") || responses.awaitsUpgrade(error, openedAtIndex),
                "a stream ends with {}",
                error);
    }
}
