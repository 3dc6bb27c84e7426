package io.tenure.api.etcd.model;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.tenure.api.etcd.client.CallOptions;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.GrpcStream;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.EmptyRequest;
import io.tenure.api.etcd.proto.Event;
import io.tenure.api.etcd.proto.WatchCancelRequest;
import io.tenure.api.etcd.proto.WatchCreateRequest;
import io.tenure.api.etcd.proto.WatchRequest;
import io.tenure.api.etcd.proto.WatchResponse;
import io.tenure.reference.EtcdReply;
import io.tenure.reference.EtcdRules;
import io.tenure.reference.Store;
import io.tenure.transport.Await;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;

/** One Watch stream of a real server, whose events must be those of the model. It speaks the model's revisions. */
final class CheckedWatches {
    private static final Duration PROGRESS_PAUSE = Duration.ofMillis(150);

    private final GrpcStream<WatchRequest, WatchResponse> stream;
    private final UnaryOperator<Message> toServer;
    private final UnaryOperator<Message> toModel;
    private final Store model;
    private final boolean isEtcd;
    private final Map<Long, WatchCreateRequest> watches = new TreeMap<>();
    private final Map<Long, Deque<Event>> dueEvents = new TreeMap<>();
    private long revision = 1;
    private long eventCount;
    private boolean mayLag;

    /** {@code revisions} is null for etcd, which counts as the model does. */
    CheckedWatches(GrpcClient client, RevisionMap revisions, Store model) {
        this.model = model;
        stream = client.open(Rpc.WATCH, CallOptions.NONE);
        isEtcd = revisions == null;
        toServer = isEtcd ? UnaryOperator.identity() : revisions::toServer;
        toModel = isEtcd ? UnaryOperator.identity() : revisions::toModel;
    }

    List<Long> ids() {
        return List.copyOf(watches.keySet());
    }

    long eventCount() {
        return eventCount;
    }

    /** Returns all responses but those with events. A watch that is compacted is then canceled. */
    List<WatchResponse> create(WatchCreateRequest watch) throws InterruptedException, TimeoutException {
        send(WatchRequest.newBuilder().setCreateRequest(watch));
        WatchResponse created = nextAnswer();
        assertThat(created.getCancelReason()).as("%s", this).isEqualTo(EtcdRules.refusal(watch, watches.keySet()));
        long start = watch.getStartRevision();
        if (created.getCanceled()) {
            return List.of(created);
        } else if (start != 0 && start < model.compactedAt(revision)) {
            WatchResponse compacted = nextAnswer();
            return List.of(created, compacted, cancel(created.getWatchId()));
        }
        watches.put(created.getWatchId(), watch);
        dueEvents.put(created.getWatchId(), new ArrayDeque<>());
        if (start > 0) {
            expect(created.getWatchId(), start - 1);
            mayLag |= start <= revision;
        }
        awaitEvents();
        return List.of(created);
    }

    WatchResponse cancel(long id) throws InterruptedException, TimeoutException {
        askToCancel(id);
        watches.remove(id);
        dueEvents.remove(id);
        return nextAnswer();
    }

    /** An unknown ID gets no response. One would be taken for the response to the next request. */
    void askToCancel(long id) {
        send(WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id)));
    }

    /** Waits for the events of a new revision. */
    void onChange(long newRevision) throws InterruptedException, TimeoutException {
        revision = newRevision;
        watches.forEach((id, watch) -> expect(id, Math.max(revision, watch.getStartRevision()) - 1));
        awaitEvents();
    }

    private void expect(long id, long after) {
        for (Event event : model.events(watches.get(id), after, revision)) {
            boolean lacksPrevious = isEtcd && event.getKv().getModRevision() <= model.compactedAt(revision);
            dueEvents
                    .get(id)
                    .add(lacksPrevious ? event.toBuilder().clearPrevKv().build() : event);
        }
    }

    private void awaitEvents() throws InterruptedException, TimeoutException {
        while (dueEvents.values().stream().anyMatch(events -> !events.isEmpty())) {
            assertThat(isAnswer(next(Await.TIMEOUT)))
                    .as("a response that nobody has asked of %s", this)
                    .isFalse();
        }
    }

    /** Whether both servers report progress now. */
    boolean canReportProgress() {
        return !watches.isEmpty()
                && watches.values().stream().allMatch(watch -> watch.getStartRevision() <= revision + 1);
    }

    /** Asks for progress until the stream reports it for the present. Only etcd may need to be asked again. */
    void awaitProgress() throws InterruptedException, TimeoutException {
        for (long left = Await.TIMEOUT.dividedBy(PROGRESS_PAUSE); ; left--) {
            send(WatchRequest.newBuilder().setProgressRequest(EmptyRequest.getDefaultInstance()));
            try {
                WatchResponse response;
                do {
                    response = next(isEtcd ? PROGRESS_PAUSE : Await.TIMEOUT);
                    assertThat(isAnswer(response))
                            .as("%s got %s", this, response)
                            .isFalse();
                } while (response.getWatchId() != -1 || response.getHeader().getRevision() != revision);
                mayLag = false;
                return;
            } catch (TimeoutException e) {
                if (!isEtcd || left == 0) {
                    throw e;
                }
            }
        }
    }

    /** etcd cancels a watch from the past if a compaction comes before its next look at such watches. */
    void awaitNoLag() throws InterruptedException, TimeoutException {
        if (mayLag && !watches.isEmpty()) {
            awaitProgress();
        }
    }

    private void send(WatchRequest.Builder request) {
        stream.send((WatchRequest) toServer.apply(request.build()));
    }

    private static boolean isAnswer(WatchResponse response) {
        return response.getCreated() || response.getCanceled();
    }

    private WatchResponse nextAnswer() throws InterruptedException, TimeoutException {
        WatchResponse response = next(Await.TIMEOUT);
        while (!isAnswer(response)) {
            response = next(Await.TIMEOUT);
        }
        return response.toBuilder()
                .setHeader(EtcdReply.header(response.getHeader().getRevision()))
                .build();
    }

    private WatchResponse next(Duration timeout) throws InterruptedException, TimeoutException {
        WatchResponse response = (WatchResponse) toModel.apply(stream.next(timeout));
        Deque<Event> due = dueEvents.getOrDefault(response.getWatchId(), new ArrayDeque<>());
        for (Event event : response.getEventsList()) {
            Event expected = due.poll();
            if (!event.equals(expected)) {
                throw new AssertionError(this + " got " + EtcdReply.describe(event) + " for watch "
                        + response.getWatchId() + ", not " + EtcdReply.describe(String.valueOf(expected)));
            }
            eventCount++;
        }
        return response;
    }

    @Override
    public String toString() {
        return (isEtcd ? "etcd" : "Tenure") + "'s stream with the watches " + EtcdReply.describe(watches);
    }
}
