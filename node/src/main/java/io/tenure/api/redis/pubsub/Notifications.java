package io.tenure.api.redis.pubsub;

import com.google.protobuf.ByteString;
import io.tenure.api.redis.keys.Database;
import io.tenure.api.redis.keys.Databases;
import io.tenure.api.redis.pubsub.Delivery.Action;
import io.tenure.api.redis.pubsub.Topic.Subscription;
import io.tenure.protocol.proto.KeyState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Turns a change of a key into Redis' keyspace and keyevent messages, for each database that has the key. */
final class Notifications {
    private static final ByteString SET = ByteString.copyFromUtf8("set");
    private static final ByteString DEL = ByteString.copyFromUtf8("del");
    private static final ByteString EXPIRED = ByteString.copyFromUtf8("expired");

    static final List<ByteString> EVENTS = List.of(SET, DEL, EXPIRED);

    private record Channels(Database database, ByteString ofKeys, ByteString ofEvents) {}

    private final Subscriptions subscriptions;
    private final List<Channels> channels;

    Notifications(Subscriptions subscriptions, Databases databases) {
        this.subscriptions = subscriptions;
        channels = databases.all().stream()
                .map(each -> new Channels(each, Interest.keyspacePrefix(each), Interest.keyeventPrefix(each)))
                .toList();
    }

    List<Delivery> of(KeyState change) {
        ByteString deletion = change.getExpired() ? EXPIRED : DEL;
        ByteString event = change.getVersion().hasValue() ? SET : deletion;
        Function<Subscription, Action> decide = subscription -> isFor(subscription, change) ? Action.SEND : Action.SKIP;
        List<Delivery> deliveries = new ArrayList<>(2);
        for (Channels each : channels) {
            if (change.getKey().startsWith(each.database.prefix())) {
                ByteString key = each.database.clientKey(change.getKey());
                deliveries.add(new Delivery(subscriptions, each.ofKeys.concat(key), event, decide));
                deliveries.add(new Delivery(subscriptions, each.ofEvents.concat(event), key, decide));
            }
        }
        return deliveries;
    }

    private static boolean isFor(Subscription subscription, KeyState change) {
        return change.getVersion().getRevision() > subscription.afterIndex()
                && subscription.subscriber().connection.may(visitor -> visitor.reads(change.getKey()));
    }
}
