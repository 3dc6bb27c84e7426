package io.tenure.api.etcd.service;

import com.google.protobuf.Message;
import io.tenure.api.etcd.call.Call;
import io.tenure.api.etcd.call.EtcdException;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.proto.MemberListRequest;
import io.tenure.api.etcd.proto.RangeRequest;
import java.util.function.Supplier;

/**
 * A call that begins while its node is behind or cut off. It is sent away unless the node can serve it alone, because
 * such calls are how an operator inspects a cluster that has lost its majority.
 */
final class DivertedCall implements Call.Listener {
    private final EtcdMethod method;
    private final Call call;
    private final boolean isBehind;
    private final Supplier<Call.Listener> begin;

    /** Null unless the call is served. */
    private Call.Listener served;

    DivertedCall(EtcdMethod method, Call call, boolean isBehind, Supplier<Call.Listener> begin) {
        this.method = method;
        this.call = call;
        this.isBehind = isBehind;
        this.begin = begin;
    }

    @Override
    public void onRequest(Message request) {
        if (needsOtherNodes(request)) {
            sendAway();
        } else {
            served = begin.get();
            served.onRequest(request);
        }
    }

    private boolean needsOtherNodes(Message request) {
        return switch (method) {
            case STATUS, ALARM, AUTHENTICATE, AUTH_STATUS -> false;
            case SNAPSHOT -> false; // It fails by itself. etcdctl would repeat it at its one endpoint forever.
            case MEMBER_LIST -> ((MemberListRequest) request).getLinearizable();
            case RANGE, RANGE_STREAM -> isBehind || !((RangeRequest) request).getSerializable();
            default -> true;
        };
    }

    private void sendAway() {
        call.sendAway((isBehind ? EtcdException.behind() : EtcdException.cutOff()).getMessage());
    }

    @Override
    public void onInputEnd() {
        sendAway();
    }

    @Override
    public void onWritable() {
        if (served != null) {
            served.onWritable();
        }
    }

    @Override
    public void onCancel() {
        if (served != null) {
            served.onCancel();
        }
    }
}
