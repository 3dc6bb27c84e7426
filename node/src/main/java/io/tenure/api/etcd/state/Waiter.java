package io.tenure.api.etcd.state;

import io.tenure.api.etcd.call.EtcdException;

/** Waits until this node has applied a revision. One of its two methods is called, once, and must not throw. */
public interface Waiter {
    /** Receives the node's applied index, which is at least the awaited one. */
    void onApplied(long revision);

    void onFailure(EtcdException failure);
}
