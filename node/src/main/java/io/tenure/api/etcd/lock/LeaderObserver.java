package io.tenure.api.etcd.lock;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.tenure.api.etcd.call.Call;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.proto.Event;
import io.tenure.api.etcd.proto.Kv;
import io.tenure.api.etcd.proto.LeaderRequest;
import io.tenure.api.etcd.proto.LeaderResponse;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.RangeResponse;
import io.tenure.api.etcd.proto.ResponseHeader;
import io.tenure.api.etcd.proto.WatchCreateRequest;
import io.tenure.api.etcd.proto.WatchResponse;
import java.util.List;

/** One call of Observe. It sends the leader of an election, and each value that this leader proclaims. */
public final class LeaderObserver implements Call.Listener {
    private final InnerCalls calls;
    private ByteString name;

    /** Null while the election has no leader. */
    private ByteString leaderKey;

    private boolean isOver;

    public LeaderObserver(InnerCalls calls) {
        this.calls = calls;
    }

    @Override
    public void onRequest(Message request) {
        name = ((LeaderRequest) request).getName();
        findLeader();
    }

    private void findLeader() {
        calls.cancelWatches();
        RangeRequest.Builder range = Elections.leaderOf(name);
        calls.call(EtcdMethod.RANGE, range, RangeResponse.class, first -> {
            if (isOver) {
                return;
            }
            leaderKey = null;
            first.getKvsList().forEach(leader -> send(first.getHeader(), leader));
            WatchCreateRequest.Builder changes = WatchCreateRequest.newBuilder()
                    .setKey(range.getKey())
                    .setRangeEnd(range.getRangeEnd())
                    .setStartRevision(first.getHeader().getRevision() + 1);
            calls.watch(List.of(changes), this::onChanges);
        });
    }

    private void onChanges(WatchResponse changes) {
        if (!changes.getCancelReason().isEmpty()) {
            calls.outer.end(StatusCode.UNAVAILABLE, changes.getCancelReason());
            onCancel();
            return;
        }
        boolean isLeaderUnknown = changes.getCanceled();
        for (int i = 0; i < changes.getEventsCount() && !isLeaderUnknown; i++) {
            Event event = changes.getEvents(i);
            Kv kv = event.getKv();
            if (leaderKey == null || leaderKey.equals(kv.getKey())) {
                isLeaderUnknown = event.getType() == Event.EventType.DELETE;
                if (!isLeaderUnknown) {
                    send(
                            changes.getHeader().toBuilder()
                                    .setRevision(kv.getModRevision())
                                    .build(),
                            kv);
                }
            }
        }
        if (isLeaderUnknown) {
            findLeader();
        }
    }

    private void send(ResponseHeader header, Kv leader) {
        leaderKey = leader.getKey();
        calls.outer.send(
                LeaderResponse.newBuilder().setHeader(header).setKv(leader).build());
    }

    @Override
    public void onWritable() {
        calls.onWritable();
    }

    @Override
    public void onCancel() {
        isOver = true;
        calls.cancelWatches();
    }
}
