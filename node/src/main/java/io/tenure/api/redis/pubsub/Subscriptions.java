package io.tenure.api.redis.pubsub;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tenure.api.redis.keys.Databases;
import io.tenure.api.redis.pubsub.Topic.Subscription;
import io.tenure.protocol.proto.PubSubAnswer;
import io.tenure.protocol.proto.SubscriptionQuery;
import java.util.Arrays;
import java.util.TreeMap;

/**
 * All subscriptions on a node. The maps are trees, so that a delivery can pause at a key while they change, and because
 * clients can choose names whose hash codes collide. Confined to the network thread.
 */
public final class Subscriptions {
    /** The page size of PUBSUB queries and answers. The last name of a page may exceed it. */
    public static final int PAGE_BYTES = 32 << 10;

    public static final int NAME_OVERHEAD_BYTES = 64;
    private static final int QUERY_BYTES = 512;

    final TreeMap<byte[], Topic> channels = new TreeMap<>(Arrays::compareUnsigned);
    final TreeMap<byte[], Topic> patterns = new TreeMap<>(Arrays::compareUnsigned);

    /** The subscribers with at least one subscription, by ID. */
    final TreeMap<Long, Subscriber> subscribers = new TreeMap<>();

    private final Databases databases;
    private int notificationTopics;

    Subscriptions(Databases databases) {
        this.databases = databases;
    }

    Subscription add(Subscriber subscriber, byte[] name, boolean isPattern, long afterIndex) {
        Topic topic =
                (isPattern ? patterns : channels).computeIfAbsent(name, _ -> new Topic(name, isPattern, databases));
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

    /** About how much memory a query and one node's answer use. */
    public static long bytesOfAnswerTo(SubscriptionQuery query) {
        return (long) QUERY_BYTES
                + query.getSerializedSize()
                + (query.getKind() == SubscriptionQuery.Kind.SUBSCRIBERS ? 0 : PAGE_BYTES);
    }

    /** This node's share of one page of a PUBSUB command. */
    public PubSubAnswer answer(SubscriptionQuery query) {
        PubSubAnswer.Builder answer = PubSubAnswer.newBuilder();
        if (query.getKind() == SubscriptionQuery.Kind.SUBSCRIBERS) {
            for (ByteString channel : query.getChannelsList()) {
                Topic topic = channels.get(channel.toByteArray());
                answer.addCounts(topic == null ? 0 : topic.subscriptions.size());
            }
            return answer.build();
        }
        TreeMap<byte[], Topic> topics = query.getKind() == SubscriptionQuery.Kind.PATTERNS ? patterns : channels;
        int bytes = 0;
        for (byte[] each : topics.tailMap(query.getStart().toByteArray()).keySet()) {
            ByteString name = UnsafeByteOperations.unsafeWrap(each);
            if (!name.startsWith(query.getPrefix())) {
                break;
            }
            if (bytes >= PAGE_BYTES) {
                return answer.setNext(name).build();
            }
            answer.addNames(name);
            bytes += NAME_OVERHEAD_BYTES + name.size();
        }
        return answer.build();
    }
}
