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
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** One watch on a stream of its own, whose events must be those of the model. */
final class EtcdWatch implements Run.Watcher {
    private static final int WATCHES_MAX = 4;

    private final Run run;
    private final WatchCreateRequest watch;
    private final Transport via;
    private final Transport.Exchange<WatchRequest> stream;
    private long id;
    private long seen;

    private EtcdWatch(Run run, Transport via, WatchCreateRequest watch) throws Exception {
        this.via = via;
        this.run = run;
        this.watch = watch;
        stream = via.open(
                run,
                Rpc.WATCH,
                WatchRequest.newBuilder().setCreateRequest(watch).build());
        run.cluster().connection("watch " + run.draw().random().nextLong(), AutoCloseable.class, () -> stream);
        seen = watch.getStartRevision() == 0 ? run.present() : watch.getStartRevision() - 1;
    }

    static void start(Run run, Transport via) throws Exception {
        List<EtcdWatch> open = run.watchers(EtcdWatch.class);
        if (open.size() == WATCHES_MAX || (!open.isEmpty() && run.draw().oneIn(3))) {
            run.draw().pick(open).cancel();
        }
        new EtcdWatch(run, via, EtcdCalls.requests(run).watch()).create();
    }

    private void create() throws Exception {
        WatchResponse created = next();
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
            assertThat(next().getCompactRevision()).isGreaterThanOrEqualTo(compacted);
            end();
        } else {
            id = created.getWatchId();
            assertThat(id).as("the ID of the first watch of a stream").isEqualTo(watch.getWatchId());
            run.watchers().add(this);
        }
    }

    private WatchResponse next() throws Exception {
        EtcdReply reply = stream.next();
        assertThat(reply.error()).isEmpty();
        return (WatchResponse) reply.response();
    }

    private void cancel() throws Exception {
        stream.send(WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
                .build());
        assertThat(next().toBuilder().clearHeader().build())
                .isEqualTo(WatchResponse.newBuilder()
                        .setWatchId(id)
                        .setCanceled(true)
                        .build());
        end();
    }

    private void end() {
        run.watchers().remove(this);
        stream.close();
    }

    /** A report of progress shows that no further event comes up to its revision. */
    @Override
    public void catchUp(long revision) throws Exception {
        if (revision <= seen) {
            return;
        }
        stream.send(WatchRequest.newBuilder()
                .setProgressRequest(EmptyRequest.getDefaultInstance())
                .build());
        List<Event> events = new ArrayList<>();
        WatchResponse response;
        do {
            response = next();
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
            run.succeeded(via.nameOf(Rpc.WATCH));
        }
    }
}
