package io.tenure.generated.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.EmptyRequest;
import io.tenure.api.etcd.proto.Event;
import io.tenure.api.etcd.proto.WatchCancelRequest;
import io.tenure.api.etcd.proto.WatchCreateRequest;
import io.tenure.api.etcd.proto.WatchRequest;
import io.tenure.api.etcd.proto.WatchResponse;
import io.tenure.generated.Run;
import io.tenure.reference.EtcdReply;
import io.tenure.reference.EtcdRules;
import io.tenure.reference.User;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** A stream with one or more watches, whose events must be those of the model. */
final class EtcdWatch implements Run.Watcher {
    private static final int STREAMS_MAX = 3;

    private final Run run;
    private final User user;
    private final Transport via;
    private final Transport.Exchange<WatchRequest> stream;
    private final Map<Long, Watch> watches = new TreeMap<>();

    /** A watch that was compacted keeps its ID. */
    private final Set<Long> usedIds = new HashSet<>();

    private long nextId;

    private static final class Watch {
        final WatchCreateRequest request;
        final List<Event> events = new ArrayList<>();
        long seen;
        boolean hasFragment;

        Watch(WatchCreateRequest request, long present) {
            this.request = request;
            seen = request.getStartRevision() == 0 ? present : request.getStartRevision() - 1;
        }

        /** Only fragments split a revision, and only for a watch that allows them. */
        void add(WatchResponse response) {
            assertThat(response.getFragment() && !request.getFragment())
                    .as("an unwanted fragment")
                    .isFalse();
            if (response.getEventsCount() > 0 && !events.isEmpty()) {
                long revision = response.getEvents(0).getKv().getModRevision();
                assertThat(revision == events.getLast().getKv().getModRevision())
                        .as("a split revision")
                        .isEqualTo(hasFragment);
            }
            assertThat(response.getEventsList())
                    .allMatch(event -> event.getKv().getModRevision()
                            <= response.getHeader().getRevision());
            events.addAll(response.getEventsList());
            hasFragment = response.getFragment();
        }
    }

    private EtcdWatch(Run run, Transport via, WatchRequest first) throws Exception {
        this.via = via;
        this.run = run;
        user = run.user();
        stream = via.open(run, Rpc.WATCH, first);
        run.cluster().connection("watch " + run.draw().random().nextLong(), AutoCloseable.class, () -> stream);
        run.watchers().add(this);
    }

    /** A watch of the future has a stream of its own, because it holds back the reports of progress. */
    static void start(Run run, Transport via) throws Exception {
        List<EtcdWatch> open = run.watchers(EtcdWatch.class);
        if (open.size() >= STREAMS_MAX || (!open.isEmpty() && run.draw().oneIn(4))) {
            run.draw().pick(open).cancel();
        }
        Watch watch = new Watch(EtcdCalls.requests(run).watch(), run.present());
        WatchRequest request =
                WatchRequest.newBuilder().setCreateRequest(watch.request).build();
        Optional<EtcdWatch> shared = run.watchers(EtcdWatch.class).stream()
                .filter(each -> each.user.equals(run.user()) && each.via == via && each.watches.size() < 4)
                .filter(each -> Math.max(watch.seen, each.seen()) <= run.present())
                .findFirst();
        if (shared.isPresent()) {
            run.say("# on the open stream: " + EtcdReply.describe(request));
            shared.get().stream.send(request);
        }
        (shared.isPresent() ? shared.get() : new EtcdWatch(run, via, request)).create(watch);
    }

    private long seen() {
        return watches.values().stream().mapToLong(watch -> watch.seen).min().orElseThrow();
    }

    private void create(Watch watch) throws Exception {
        WatchCreateRequest request = watch.request;
        WatchResponse created = next();
        assertThat(created.getCreated()).as("%s confirms a creation", created).isTrue();
        boolean isAllowed = run.access().allows(request);
        if (isAllowed || !created.getCancelReason().contains("permission denied")) {
            assertThat(created.getCancelReason()).isEqualTo(EtcdRules.refusal(request, usedIds));
            assertThat(isAllowed || created.getCanceled())
                    .as("the user has the right to watch")
                    .isTrue();
        }
        if (!created.getCanceled()) {
            long id = request.getWatchId();
            while (request.getWatchId() == 0 && usedIds.contains(nextId)) {
                nextId++;
            }
            assertThat(created.getWatchId()).as("the ID of the watch").isEqualTo(id == 0 ? nextId++ : id);
            usedIds.add(created.getWatchId());
            long compacted = run.model().compactedAt(run.present());
            if (request.getStartRevision() != 0 && request.getStartRevision() < compacted) {
                assertThat(next().getCompactRevision()).isGreaterThanOrEqualTo(compacted);
            } else {
                watches.put(created.getWatchId(), watch);
            }
        }
        endIfEmpty();
    }

    /** Skips the notifications of progress, which a watch that has asked for them can get at any time. */
    private WatchResponse next() throws Exception {
        EtcdReply reply = stream.next();
        assertThat(reply.error()).isEmpty();
        WatchResponse response = (WatchResponse) reply.response();
        Watch watch = watches.get(response.getWatchId());
        boolean isEmpty = response.getEventsCount() == 0 && !response.getCreated() && !response.getCanceled();
        return isEmpty && watch != null && watch.request.getProgressNotify() ? next() : response;
    }

    /** The cancellation of an unknown ID gets no response. */
    private void cancel() throws Exception {
        long id = run.draw().pick(List.copyOf(watches.keySet()));
        for (long each : List.of(-7L, id)) {
            stream.send(WatchRequest.newBuilder()
                    .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(each))
                    .build());
        }
        assertThat(next().toBuilder().clearHeader().build())
                .isEqualTo(WatchResponse.newBuilder()
                        .setWatchId(id)
                        .setCanceled(true)
                        .build());
        watches.remove(id);
        usedIds.remove(id);
        endIfEmpty();
    }

    private void endIfEmpty() {
        if (watches.isEmpty()) {
            run.watchers().remove(this);
            stream.close();
        }
    }

    /** A report of progress shows that no further event comes up to its revision. */
    @Override
    public void catchUp(long revision) throws Exception {
        if (revision <= seen()) {
            return;
        }
        stream.send(WatchRequest.newBuilder()
                .setProgressRequest(EmptyRequest.getDefaultInstance())
                .build());
        while (!watches.isEmpty()) {
            WatchResponse response = next();
            if (response.getWatchId() == -1) {
                assertThat(response.getHeader().getRevision())
                        .as("the progress")
                        .isGreaterThanOrEqualTo(revision);
                break;
            }
            assertThat(watches).containsKey(response.getWatchId());
            if (response.getCanceled()) {
                assertThat(watches.remove(response.getWatchId()).seen)
                        .as("the position of a compacted watch")
                        .isLessThan(response.getCompactRevision())
                        .isLessThan(Math.max(run.ringStart(), run.model().compactedAt(revision)));
            } else {
                watches.get(response.getWatchId()).add(response);
            }
        }
        for (Watch watch : watches.values()) {
            assertThat(watch.events)
                    .as("the events of %s", EtcdReply.describe(watch.request))
                    .isEqualTo(run.model().events(watch.request, watch.seen, revision));
            assertThat(watch.hasFragment).as("a fragment without its rest").isFalse();
            if (!watch.events.isEmpty()) {
                run.succeeded(via.nameOf(Rpc.WATCH));
            }
            watch.seen = revision;
            watch.events.clear();
        }
        endIfEmpty();
    }
}
