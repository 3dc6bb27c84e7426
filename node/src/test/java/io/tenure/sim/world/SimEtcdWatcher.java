package io.tenure.sim.world;

import com.google.protobuf.Message;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.model.RandomRequests;
import io.tenure.api.etcd.proto.EmptyRequest;
import io.tenure.api.etcd.proto.WatchCancelRequest;
import io.tenure.api.etcd.proto.WatchCreateRequest;
import io.tenure.api.etcd.proto.WatchRequest;
import io.tenure.api.etcd.proto.WatchResponse;
import io.tenure.reference.EtcdReply;
import io.tenure.sim.invariants.EtcdWatchMissesNothing;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Keeps one Watch stream open. It adds and cancels watches, asks for progress, and at times stops reading. When the
 * stream ends, it resumes its watches at any node, as etcd's clients do.
 */
final class SimEtcdWatcher {
    private static final int WATCHES_MAX = 4;

    private final World world;
    private final SimEtcdClients clients;
    private final RandomRequests requests;
    private final RandomGenerator random;
    private SimEtcdPort port;
    private EtcdWatchMissesNothing stream;

    /** Null between two streams. */
    private SimEtcdCall call;

    SimEtcdWatcher(World world, SimEtcdClients clients, RandomRequests requests, RandomGenerator random) {
        this.world = world;
        this.clients = clients;
        this.requests = requests;
        this.random = random;
    }

    void keepActing(long pauseNanosMax) {
        if (call != null) {
            call.setWritable(clients.isFinished() || random.nextInt(5) > 0);
        }
        if (clients.isFinished()) {
            return;
        }
        world.timeline().in(random.nextLong(pauseNanosMax), () -> keepActing(pauseNanosMax));
        if (call == null) {
            open();
            return;
        }
        List<Long> ids = stream.ids();
        int choice = random.nextInt(20);
        if (choice == 0) {
            call.cancel();
        } else if (choice < 8) {
            send(WatchRequest.newBuilder().setProgressRequest(EmptyRequest.getDefaultInstance()));
        } else if (random.nextInt(WATCHES_MAX) >= ids.size()) {
            send(WatchRequest.newBuilder().setCreateRequest(requests.watch()));
        } else {
            long id = ids.get(random.nextInt(ids.size()));
            send(WatchRequest.newBuilder()
                    .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id)));
        }
    }

    private void open() {
        port = clients.anyPort();
        if (port == null) {
            return;
        }
        List<WatchCreateRequest> resumed = stream == null ? List.of() : stream.resumptions();
        stream = new EtcdWatchMissesNothing(world.committed(), world.checker().etcd(), port.store());
        call = port.open(EtcdMethod.WATCH, random.nextBoolean(), this::onResponse, this::onEnd);
        resumed.forEach(watch -> send(WatchRequest.newBuilder().setCreateRequest(watch)));
    }

    private void send(WatchRequest.Builder builder) {
        WatchRequest request = builder.build();
        call.request(request, () -> {
            trace(request);
            stream.onRequest(request, port.reported());
        });
    }

    private void onResponse(Message response) {
        trace(response);
        stream.onResponse((WatchResponse) response);
    }

    private void onEnd(String error) {
        trace(error);
        call = null;
        stream.onEnd(error);
    }

    private void trace(Object event) {
        world.trace().addIfKept(world.now(), () -> "etcd watch at " + port.node() + ": " + EtcdReply.describe(event));
    }

    /** A node that was removed learns nothing new, and may not even learn that. */
    boolean isUpToDate() {
        return call == null || !world.committed().roster().has(port.node().id) || stream.isUpToDate();
    }
}
