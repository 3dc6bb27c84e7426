package io.tenure.api.etcd.service;

import io.tenure.api.etcd.proto.StatusResponse;

/** Serves the calls of all clients of one node's etcd port. Confined to the port's loop. */
public final class EtcdService {
    /** The version of etcd that the port claims to be. Kubernetes asks for progress only from 3.5.13 on. */
    public static final String VERSION = "3.5.16";

    /** A transport refuses a longer message. The service refuses writes above 1.5 MiB itself, with etcd's text. */
    public static final int MESSAGE_BYTES_MAX = 2 << 20;

    private final LocalNode node;

    public EtcdService(LocalNode node) {
        this.node = node;
    }

    /** Starts the timers, and runs {@code onReady} after the first barrier. The port must not listen before that. */
    public void start(Runnable onReady) {
        node.afterPass(onReady);
    }

    /** Begins a call. It sends nothing and does not end the call before it returns. */
    public Call.Listener open(EtcdMethod method, Call call) {
        return request -> {
            if (method == EtcdMethod.STATUS) {
                call.send(StatusResponse.newBuilder().setVersion(VERSION).build());
                call.end(StatusCode.OK, "");
            } else {
                call.end(StatusCode.UNIMPLEMENTED, "etcdserver: Tenure does not serve " + method);
            }
        };
    }

    /** Whether this node's data may be outdated, so that {@code /health} must fail. */
    public boolean isBehind() {
        return node.store().appliedIndex() < 0;
    }
}
