package io.tenure.api.redis.pubsub;

import com.google.protobuf.ByteString;
import io.tenure.api.redis.keys.Database;
import io.tenure.api.redis.keys.Databases;
import io.tenure.api.redis.keys.Glob;
import io.tenure.protocol.PublishParts;
import io.tenure.protocol.Spans;
import io.tenure.security.Needs;
import io.tenure.security.Privilege;

/**
 * What a subscription to a channel or a pattern can receive, and the rights that it needs. A channel has the rights of
 * the key with the same name. A subscription to notifications that does not name its keys needs no right, and receives
 * only those of readable keys.
 */
public record Interest(boolean inPublications, boolean inNotifications, Needs needs) {
    /** Only keyspace notifications are sent on the channels that start with this. */
    public static final ByteString RESERVED = PublishParts.RESERVED_PREFIX;

    public static Interest of(ByteString name, boolean isPattern, Databases databases) {
        ByteString start = isPattern ? new Glob(name).prefix() : name;
        if (!start.startsWith(RESERVED)) {
            return new Interest(true, isPattern && RESERVED.startsWith(start), toRead(start, isPattern));
        }
        for (Database database : databases.all()) {
            ByteString ofKeys = keyspacePrefix(database);
            if (start.startsWith(ofKeys)) {
                return new Interest(false, true, toRead(database.storedKey(start.substring(ofKeys.size())), isPattern));
            }
        }
        return new Interest(false, true, Needs.of(Privilege.IDENTITY));
    }

    private static Needs toRead(ByteString start, boolean isPrefix) {
        return isPrefix ? visitor -> visitor.readsRange(Spans.ofPrefix(start)) : visitor -> visitor.reads(start);
    }

    /** Returns the prefix of the keyspace channels, whose names end in a key. */
    static ByteString keyspacePrefix(Database database) {
        return ByteString.copyFromUtf8("__keyspace@" + database.number() + "__:");
    }

    /** Returns the prefix of the keyevent channels, whose names end in an event. */
    static ByteString keyeventPrefix(Database database) {
        return ByteString.copyFromUtf8("__keyevent@" + database.number() + "__:");
    }
}
