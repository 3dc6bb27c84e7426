package io.tenure.api.etcd.lease;

import io.tenure.api.etcd.exchange.Exchange;
import io.tenure.api.etcd.state.LocalNode;
import io.tenure.api.etcd.state.Waiter;
import io.tenure.client.logic.value.Result;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * Lets only a few revocations of leases with many keys go to the leader at once. The leader takes requests in order, so
 * renewals and writes would otherwise wait until it has deleted the keys of all.
 */
public final class Revocations {
    public static final int LARGE_KEYS_MIN = 50;
    public static final int LARGE_IN_FLIGHT_MAX = 4;

    private final LocalNode node;
    private final ArrayDeque<Waiter> waiting = new ArrayDeque<>();
    private int largeInFlight;

    Revocations(LocalNode node) {
        this.node = node;
    }

    /** Runs {@code send} now or later, with the callback that must get the leader's result. */
    void admit(long id, Exchange exchange, Consumer<Consumer<Result>> send) {
        if (node.store().keys().pageOfLease(id, new byte[0], LARGE_KEYS_MIN).size() < LARGE_KEYS_MIN) {
            send.accept(result -> {});
            return;
        }
        waiting.add(exchange.then(applied -> {
            send.accept(this::onResult);
            largeInFlight++;
        }));
        startWaiting();
    }

    private void onResult(Result unused) {
        largeInFlight--;
        startWaiting();
    }

    /** A call that is over takes no step, and so no place. */
    private void startWaiting() {
        while (largeInFlight < LARGE_IN_FLIGHT_MAX && !waiting.isEmpty()) {
            waiting.remove().onApplied(node.store().appliedIndex());
        }
    }
}
