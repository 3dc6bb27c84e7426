package io.tenure.api.redis.pubsub;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tenure.api.redis.keys.Databases;
import io.tenure.api.redis.pubsub.Topic.Subscription;
import java.util.Arrays;
import java.util.TreeMap;

/**
 * All subscriptions on a node. The maps are trees, so that a delivery can pause at a key while they change, and because clients can choose
 * names whose hash codes collide. Confined to the network thread.
 */
public final class Subscriptions {
    final TreeMap<byte[], Topic> channels = new TreeMap<>(Arrays::compareUnsigned);
    final TreeMap<byte[], Topic> patterns = new TreeMap<>(Arrays::compareUnsigned);

    /** Those that have a subscription, by ID. */
    final TreeMap<Long, Subscriber> subscribers = new TreeMap<>();

    private final Databases databases;
    private int notificationTopics;

    Subscriptions(Databases databases) {
        this.databases = databases;
    }

    Subscription add(Subscriber subscriber, byte[] name, boolean isPattern, long afterIndex) {
        Topic topic = (isPattern ? patterns : channels)
                .computeIfAbsent(name, unused -> new Topic(name, isPattern, databases));
        notificationTopics += topic.subscriptions.isEmpty() && topic.interest.inNotifications() ? 1 : 0;
        Subscription subscription = new Subscription(subscriber, topic, afterIndex);
        topic.subscriptions.put(subscriber.id, subscription);
        subscribers.put(subscriber.id, subscriber);
        return subscription;
    }

    void remove(Subscription subscription) {
        Topic topic = subscription.topic();
        topic.subscriptions.remove(subscription.subscriber().id);
        if (topic.subscriptions.isEmpty()) {
            (topic.pattern == null ? channels : patterns).remove(topic.name);
            notificationTopics -= topic.interest.inNotifications() ? 1 : 0;
        }
        if (subscription.subscriber().count() == 0) {
            subscribers.remove(subscription.subscriber().id);
        }
    }

    boolean wantsNotifications() {
        return notificationTopics > 0;
    }

    /** The number of connections that have subscribed to this channel by its name. */
    public int subscribersOf(byte[] channel) {
        Topic topic = channels.get(channel);
        return topic == null ? 0 : topic.subscriptions.size();
    }

    /** The number of different patterns. */
    public int patternCount() {
        return patterns.size();
    }

    /** The first channel with a subscriber whose name is this one or comes after it; null if there is none. */
    public ByteString channelFrom(ByteString name) {
        byte[] found = channels.ceilingKey(name.toByteArray());
        return found == null ? null : UnsafeByteOperations.unsafeWrap(found);
    }
}
