package io.tenure.generated.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.api.etcd.client.CallOptions;
import io.tenure.api.etcd.client.GrpcStream;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.EmptyRequest;
import io.tenure.api.etcd.proto.Event;
import io.tenure.api.etcd.proto.WatchCreateRequest;
import io.tenure.api.etcd.proto.WatchRequest;
import io.tenure.api.etcd.proto.WatchResponse;
import io.tenure.generated.Run;
import io.tenure.reference.EtcdReply;
import io.tenure.reference.EtcdRules;
import io.tenure.transport.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeoutException;

/** One watch on a stream of its own, whose events must be those of the model. */
final class EtcdWatch implements Run.Watcher {
    private static final int WATCHES_MAX = 4;

    private final Run run;
    private final WatchCreateRequest watch;
    private final GrpcStream<WatchRequest, WatchResponse> stream;
    private long seen;

    private EtcdWatch(Run run, WatchCreateRequest watch) {
        this.run = run;
        this.watch = watch;
        stream = run.cluster().etcd(run.user(), run.node()).open(Rpc.WATCH, CallOptions.NONE);
        seen = watch.getStartRevision() == 0 ? run.present() : watch.getStartRevision() - 1;
    }

    static void start(Run run) throws InterruptedException, TimeoutException {
        List<EtcdWatch> open = run.watchers().stream()
                .filter(EtcdWatch.class::isInstance)
                .map(EtcdWatch.class::cast)
                .toList();
        if (open.size() == WATCHES_MAX) {
            run.draw().pick(open).end();
        }
        new EtcdWatch(run, EtcdCalls.requests(run).watch()).create();
    }

    private void create() throws InterruptedException, TimeoutException {
        run.say("grpc " + Rpc.WATCH.path() + " " + EtcdReply.describe(watch));
        stream.send(WatchRequest.newBuilder().setCreateRequest(watch).build());
        WatchResponse created = stream.next(Await.TIMEOUT);
        String refusal = EtcdRules.refusal(watch, Set.of());
        boolean isAllowed = run.access().allows(watch);
        if (isAllowed || !created.getCancelReason().contains("permission denied")) {
            assertThat(created.getCancelReason()).isEqualTo(refusal);
            assertThat(isAllowed || created.getCanceled())
                    .as("the user has the right to watch")
                    .isTrue();
        }
        long compacted = run.model().compactedAt(run.present());
        if (created.getCanceled()) {
            end();
        } else if (watch.getStartRevision() != 0 && watch.getStartRevision() < compacted) {
            assertThat(stream.next(Await.TIMEOUT).getCompactRevision()).isGreaterThanOrEqualTo(compacted);
            end();
        } else {
            run.watchers().add(this);
        }
    }

    private void end() {
        run.watchers().remove(this);
        stream.close();
    }

    /** A report of progress shows that no further event comes up to its revision. */
    @Override
    public void catchUp(long revision) throws InterruptedException, TimeoutException {
        if (revision <= seen) {
            return;
        }
        stream.send(WatchRequest.newBuilder()
                .setProgressRequest(EmptyRequest.getDefaultInstance())
                .build());
        List<Event> events = new ArrayList<>();
        WatchResponse response;
        do {
            response = stream.next(Await.TIMEOUT);
            if (response.getCanceled()) {
                assertThat(response.getCompactRevision()).as("%s", response).isGreaterThan(seen);
                assertThat(seen)
                        .as("the position of a compacted watch")
                        .isLessThan(Math.max(run.ringStart(), run.model().compactedAt(revision)));
                end();
                return;
            }
            events.addAll(response.getEventsList());
        } while (response.getWatchId() != -1);
        assertThat(events)
                .as("the events of %s", EtcdReply.describe(watch))
                .isEqualTo(run.model().events(watch, seen, revision));
        seen = revision;
        if (!events.isEmpty()) {
            run.succeeded(EtcdCalls.nameOf(Rpc.WATCH));
        }
    }
}
