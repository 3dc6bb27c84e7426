package io.tenure.api.redis.pubsub;

import io.tenure.api.forward.GatewayLink;
import io.tenure.gateway.ClientGateway;
import io.tenure.protocol.Limits;
import io.tenure.protocol.Link;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.KeyState;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.WatchRequest;
import io.tenure.security.Caller;
import io.tenure.security.Identity;
import io.tenure.transport.Network;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Watches all keys for as long as a subscriber wants notifications. It asks only this node, which has then applied
 * every change of users that precedes a change of a key. Confined to the network thread.
 */
final class ChangeFeed {
    /**
     * How long the feed may stall before subscribers are disconnected to try another node. It allows for an election.
     */
    static final long STALL_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private static final int RETRY_MILLIS = 50;
    private static final Caller OWN_NODE = new Caller(Caller.Port.FORWARDER, "notifications", Identity.ROOT);

    /** The receiver of the changes. */
    interface Listener {
        boolean wantsChanges();

        /** No more changes come until {@code whenDone} has run. */
        void onChanges(List<KeyState> changes, Runnable whenDone);

        /** The feed has stopped, and changes are missing. {@code cause} is a clause for the log. */
        void onGap(String cause);
    }

    private final Network network;
    private final Function<Consumer<ClientReply>, Link> connect;
    private final Listener listener;

    /** Null while the feed is stopped. */
    private Link link;

    private long index;
    private long progressNanos;

    ChangeFeed(Network network, Function<Consumer<ClientReply>, Link> connect, Listener listener) {
        this.network = network;
        this.connect = connect;
        this.listener = listener;
    }

    static Function<Consumer<ClientReply>, Link> linksTo(ClientGateway gateway) {
        return replies -> new GatewayLink(gateway, OWN_NODE, replies);
    }

    /** Starts after this index, unless the feed is running. */
    void start(long appliedIndex) {
        if (link == null) {
            // Continue in a separate task, because the gateway is not reentrant.
            link = connect.apply(reply -> network.turns().runLater(() -> onReply(reply)));
            continueAfter(appliedIndex);
        }
    }

    private void continueAfter(long reached) {
        index = reached;
        progressNanos = network.clock().nanoTime();
        poll();
    }

    private void poll() {
        if (!listener.wantsChanges()) {
            stop();
            return;
        }
        link.send(ClientRequest.newBuilder()
                .setWatch(WatchRequest.newBuilder().setAfterIndex(index).setWaitMillis(Limits.WATCH_WAIT_MILLIS_MAX))
                .build());
        link.flush();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The poll reports its failures as replies.
    private void onReply(ClientReply reply) {
        if (reply.getWatch().getCompacted()) {
            stop();
            listener.onGap("the log no longer has the next changes of keys");
        } else if (reply.getOutcome() == Outcome.DONE) {
            listener.onChanges(reply.getWatch().getChangesList(), () -> continueAfter(reply.getIndex()));
        } else if (network.clock().nanoTime() - progressNanos < STALL_NANOS_MAX) {
            network.loop().schedule(this::poll, RETRY_MILLIS, TimeUnit.MILLISECONDS);
        } else {
            stop();
            listener.onGap("this node does not follow a leader");
        }
    }

    private void stop() {
        link.close();
        link = null;
    }
}
