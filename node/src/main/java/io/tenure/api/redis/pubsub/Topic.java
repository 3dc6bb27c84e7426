package io.tenure.api.redis.pubsub;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tenure.api.redis.keys.Databases;
import io.tenure.api.redis.keys.Glob;
import io.tenure.api.redis.resp.Reply;
import java.util.List;
import java.util.TreeMap;

/** A channel or a pattern that has subscribers. */
final class Topic {
    private static final Reply MESSAGE = Reply.of("message");
    private static final Reply PATTERN_MESSAGE = Reply.of("pmessage");

    final byte[] name;
    final Interest interest;

    /** The compiled pattern, or null for a plain channel. */
    final Glob pattern;

    /** The subscriptions, by subscriber ID. */
    final TreeMap<Long, Subscription> subscriptions = new TreeMap<>();

    /** {@code afterIndex} is the last log entry whose changes are older than the subscription. */
    record Subscription(Subscriber subscriber, Topic topic, long afterIndex) {}

    Topic(byte[] name, boolean isPattern, Databases databases) {
        this.name = name;
        ByteString text = UnsafeByteOperations.unsafeWrap(name);
        interest = Interest.of(text, isPattern, databases);
        pattern = isPattern ? new Glob(text) : null;
    }

    /** What a subscriber receives for a message on a channel that this topic matches. */
    Reply push(ByteString channel, ByteString message) {
        Reply own = new Reply.Bulk(UnsafeByteOperations.unsafeWrap(name));
        return new Reply.Push(
                pattern == null
                        ? List.of(MESSAGE, own, new Reply.Bulk(message))
                        : List.of(PATTERN_MESSAGE, own, new Reply.Bulk(channel), new Reply.Bulk(message)));
    }
}
