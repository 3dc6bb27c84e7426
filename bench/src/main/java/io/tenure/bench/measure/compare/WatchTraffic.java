package io.tenure.bench.measure.compare;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.client.GrpcStream;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.Kv;
import io.tenure.api.etcd.proto.WatchRequest;
import io.tenure.api.etcd.proto.WatchResponse;
import io.tenure.bench.harness.etcd.Requests;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Writes to watched keys. A write is in flight until all its events have arrived, so no backlog can grow. Each event is
 * a result, whose latency counts from the start of the write. No two callers write the same key.
 */
final class WatchTraffic implements Traffic {
    private static final int WATCHES = 10_000;
    private static final int STREAMS = 100;
    private static final String GROUP = "watched";

    private final Clients clients;
    private final boolean sharesPrefix;
    private final Write[] writes;

    /** The revision of each watch's last event. A watch's ID is its index plus one. */
    private final long[] revisions;

    private static final class Write {
        private final long startNanos = System.nanoTime();
        private final CompletableFuture<Void> seenByAll = new CompletableFuture<>();
        private int events;
    }

    private WatchTraffic(Clients clients, boolean sharesPrefix) {
        this.clients = clients;
        this.sharesPrefix = sharesPrefix;
        writes = new Write[clients.callers];
        revisions = new long[WATCHES];
    }

    static Traffic onOwnKeys(Clients clients) throws InterruptedException {
        return new WatchTraffic(clients, false).open();
    }

    static Traffic onOnePrefix(Clients clients) throws InterruptedException {
        return new WatchTraffic(clients, true).open();
    }

    /** Creates the watches, which end with the clients' connections. */
    private Traffic open() throws InterruptedException {
        clients.forEach(STREAMS, this::openStream);
        return this;
    }

    private CompletableFuture<?> openStream(int number) {
        CompletableFuture<Void> allCreated = new CompletableFuture<>();
        AtomicInteger created = new AtomicInteger();
        GrpcStream<WatchRequest, WatchResponse> stream = clients.connection()
                .open(Rpc.WATCH, clients.servers.etcd().options(), response -> {
                    if (response.getCanceled()) {
                        clients.fail("a watch was canceled: " + response.getCancelReason());
                    } else if (response.getCreated() && created.incrementAndGet() == WATCHES / STREAMS) {
                        allCreated.complete(null);
                    }
                    for (int i = 0; i < response.getEventsCount(); i++) {
                        onEvent(
                                (int) response.getWatchId() - 1,
                                response.getEvents(i).getKv());
                    }
                });
        var _ = stream.ended().whenComplete((last, cause) -> clients.fail("a watch stream has ended: " + cause));
        for (int watch = number; watch < WATCHES; watch += STREAMS) {
            WatchRequest.Builder request = WatchRequest.newBuilder();
            request.getCreateRequestBuilder()
                    .setWatchId(watch + 1L)
                    .setKey(Requests.key(GROUP, sharesPrefix ? 0 : watch))
                    .setRangeEnd(sharesPrefix ? Requests.key(GROUP, WATCHES) : ByteString.EMPTY);
            stream.send(request.build());
        }
        return allCreated;
    }

    private void onEvent(int watch, Kv kv) {
        int key = Requests.numberOf(kv.getKey());
        Write write = writes[key % writes.length];
        if (kv.getModRevision() <= revisions[watch] || (!sharesPrefix && key != watch) || write == null) {
            clients.fail("a watch has received an event twice, out of order, or for another key");
            return;
        }
        revisions[watch] = kv.getModRevision();
        clients.record(write.startNanos);
        if (++write.events == (sharesPrefix ? WATCHES : 1)) {
            writes[key % writes.length] = null;
            write.seenByAll.complete(null);
        }
    }

    @Override
    public CompletableFuture<?> next(int caller) {
        Write write = new Write();
        writes[caller] = write;
        int key = caller + writes.length * Requests.random(WATCHES / writes.length);
        return clients.put(Requests.key(GROUP, key), Requests.letters()).thenCompose(written -> write.seenByAll);
    }

    @Override
    public boolean recordsItself() {
        return true;
    }
}
