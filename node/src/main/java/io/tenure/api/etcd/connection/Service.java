package io.tenure.api.etcd.connection;

import io.tenure.api.etcd.call.Call;
import io.tenure.api.etcd.call.EtcdMethod;

/** What a port serves. Confined to the port's loop. */
public interface Service {
    /** Begins a call. It sends nothing and does not end the call before it returns. */
    Call.Listener open(EtcdMethod method, Call call);

    /** Returns the reason for which {@code /health} fails, or an empty text. */
    String whyUnhealthy(boolean needsLeader);

    /** Whether writes are refused for lack of disk space or memory. */
    boolean isFull();

    /** Whether this node is a member without a vote. */
    boolean isLearner();

    /** Whether this node sends its clients to other nodes. */
    boolean divertsClients();

    /** The size of the largest request, as protobuf. */
    default int messageBytesMax() {
        return Call.MESSAGE_BYTES_MAX;
    }
}
