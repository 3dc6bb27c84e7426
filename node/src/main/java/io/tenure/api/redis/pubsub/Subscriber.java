package io.tenure.api.redis.pubsub;

import com.google.protobuf.UnsafeByteOperations;
import io.tenure.api.redis.pubsub.Topic.Subscription;
import io.tenure.api.redis.resp.Reply;
import io.tenure.security.Needs;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;

/** The subscriptions of one connection, until it closes or resets. Confined to the network thread. */
public final class Subscriber {
    /** The memory of a subscription with a topic of its own, apart from the name. */
    private static final int SUBSCRIPTION_BYTES = 400;

    /** The connection of a subscriber. No method runs any of its commands. */
    public interface Connection {
        /** Sends a message after the replies so far, or closes the connection if the client does not read. */
        void push(Reply message);

        /** Starts no more commands, and closes the connection once it has its replies. */
        void end();

        boolean may(Needs needs);

        /** Returns whether the client is a user, whose rights can be revoked. */
        boolean isUser();
    }

    final long id;
    final Connection connection;
    private final Broker broker;
    private final TreeMap<byte[], Subscription> channels = new TreeMap<>(Arrays::compareUnsigned);
    private final TreeMap<byte[], Subscription> patterns = new TreeMap<>(Arrays::compareUnsigned);
    private int toPublications;
    private int toNotifications;
    private long heldBytes;
    private boolean hasLeft;

    Subscriber(Broker broker, long id, Connection connection) {
        this.broker = broker;
        this.id = id;
        this.connection = connection;
    }

    /**
     * Subscribes, and confirms that to the client before any message. Only changes after {@code appliedIndex} are
     * notified.
     */
    public void subscribe(byte[] name, boolean isPattern, long appliedIndex) {
        if (!hasLeft && !has(name, isPattern)) {
            Subscription added = broker.subscriptions().add(this, name, isPattern, appliedIndex);
            (isPattern ? patterns : channels).put(name, added);
            account(added, 1);
            if (added.topic().interest.inNotifications()) {
                broker.startNotifications(appliedIndex);
                broker.warnIfNeverSent(name, isPattern);
            }
        }
        confirm(isPattern ? "psubscribe" : "subscribe", name);
    }

    /**
     * Unsubscribes, and confirms that to the client after the last message. {@code name} is null if there is nothing to
     * end.
     */
    public void unsubscribe(byte[] name, boolean isPattern) {
        if (name != null && has(name, isPattern)) {
            remove(name, isPattern);
        }
        confirm(isPattern ? "punsubscribe" : "unsubscribe", name);
    }

    private void remove(byte[] name, boolean isPattern) {
        Subscription removed = (isPattern ? patterns : channels).remove(name);
        account(removed, -1);
        broker.subscriptions().remove(removed);
    }

    private void account(Subscription subscription, int sign) {
        Topic topic = subscription.topic();
        toPublications += topic.interest.inPublications() ? sign : 0;
        toNotifications += topic.interest.inNotifications() ? sign : 0;
        // A pattern uses more memory, because its matcher and its permission check also keep it.
        heldBytes += sign * (SUBSCRIPTION_BYTES + (topic.pattern == null ? 1L : 3L) * topic.name.length);
    }

    private void confirm(String kind, byte[] name) {
        if (!hasLeft) {
            Reply named = name == null ? Reply.NULL : new Reply.Bulk(UnsafeByteOperations.unsafeWrap(name));
            connection.push(new Reply.Push(List.of(Reply.of(kind), named, Reply.of(count()))));
        }
    }

    public boolean has(byte[] name, boolean isPattern) {
        return (isPattern ? patterns : channels).containsKey(name);
    }

    /** The name of one of its channels or patterns; null if it has none. */
    public byte[] first(boolean isPattern) {
        return count(isPattern) == 0 ? null : (isPattern ? patterns : channels).firstKey();
    }

    public int count() {
        return channels.size() + patterns.size();
    }

    public int count(boolean isPattern) {
        return (isPattern ? patterns : channels).size();
    }

    /** The memory of its subscriptions. The broker counts it once the subscriber has left. */
    public long heldBytes() {
        return hasLeft ? 0 : heldBytes;
    }

    boolean receivesPublications() {
        return toPublications > 0;
    }

    boolean receivesNotifications() {
        return toNotifications > 0;
    }

    boolean hasLeft() {
        return hasLeft;
    }

    /** Stops all deliveries to this subscriber. Its subscriptions may be many, so they are removed in steps. */
    public void leave() {
        if (!hasLeft) {
            hasLeft = true;
            broker.submitLater(heldBytes, () -> {
                boolean isPattern = channels.isEmpty();
                if (count() > 0) {
                    remove(first(isPattern), isPattern);
                }
                return count() == 0;
            });
        }
    }

    /**
     * Makes the client reconnect, so that it reads again what it may have missed. Returns false if it has left already.
     */
    boolean disconnect() {
        if (hasLeft) {
            return false;
        }
        leave();
        connection.end();
        return true;
    }
}
