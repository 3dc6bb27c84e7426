package io.tenure.api.redis.pubsub;

import com.google.protobuf.ByteString;
import io.tenure.api.redis.pubsub.Topic.Subscription;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Visits the subscriptions that match one channel, in short steps. Subscriptions may come and go between the steps. */
final class Delivery {
    /** What happens to a subscriber. */
    enum Action {
        SEND,
        SKIP,
        DISCONNECT
    }

    private final Subscriptions all;
    private final ByteString channel;
    private final ByteString message;
    private final Function<Subscription, Action> decide;

    /** The topic whose subscribers are being visited, or null. */
    private Topic matched;

    private long lastSubscriberId;

    /** The pattern that was reached last, or null. */
    private Topic lastPattern;

    private boolean isMatching;
    private int receivers;

    /** {@code decide} sees only subscribers that still have the right to their subscription. */
    Delivery(Subscriptions all, ByteString channel, ByteString message, Function<Subscription, Action> decide) {
        this.all = all;
        this.channel = channel;
        this.message = message;
        this.decide = decide;
        matched = all.channels.get(channel.toByteArray());
    }

    /** Returns true when all are visited. */
    boolean step() {
        if (matched != null) {
            visitNext();
        } else if (isMatching) {
            isMatching = !lastPattern.pattern.matchMore();
            matched = isMatching || lastPattern.pattern.takeMatches().isEmpty() ? null : lastPattern;
        } else {
            Map.Entry<byte[], Topic> next =
                    lastPattern == null ? all.patterns.firstEntry() : all.patterns.higherEntry(lastPattern.name);
            if (next == null) {
                return true;
            }
            lastPattern = next.getValue();
            lastPattern.pattern.begin(List.of(channel));
            isMatching = true;
        }
        return false;
    }

    private void visitNext() {
        Map.Entry<Long, Subscription> next = matched.subscriptions.higherEntry(lastSubscriberId);
        if (next == null) {
            matched = null;
            lastSubscriberId = 0;
            return;
        }
        lastSubscriberId = next.getKey();
        Subscriber subscriber = next.getValue().subscriber();
        if (subscriber.hasLeft()) {
            return;
        }
        Action action =
                subscriber.connection.may(matched.interest.needs()) ? decide.apply(next.getValue()) : Action.DISCONNECT;
        if (action == Action.SEND) {
            receivers++;
            subscriber.connection.push(matched.push(channel, message));
        } else if (action == Action.DISCONNECT) {
            subscriber.disconnect();
        }
    }

    /** How many subscriptions were sent the message. */
    int receivers() {
        return receivers;
    }
}
