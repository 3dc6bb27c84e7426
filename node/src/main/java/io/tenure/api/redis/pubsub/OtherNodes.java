package io.tenure.api.redis.pubsub;

import io.tenure.protocol.proto.PubSubAnswer;
import io.tenure.protocol.proto.SubscriptionQuery;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Asks the other members about their subscriptions. It is used on the network thread. */
@FunctionalInterface
public interface OtherNodes {
    OtherNodes NONE = query -> CompletableFuture.completedFuture(List.of());

    /**
     * Leaves out the members that do not answer in time. It fails with a {@code CommandException} if too many queries
     * are in flight.
     */
    CompletableFuture<List<PubSubAnswer>> ask(SubscriptionQuery query);
}
