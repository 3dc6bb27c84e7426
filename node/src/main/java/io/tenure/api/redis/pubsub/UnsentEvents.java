package io.tenure.api.redis.pubsub;

import com.google.protobuf.ByteString;
import io.tenure.api.redis.keys.Glob;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognizes subscriptions to keyspace events that Tenure never sends. */
final class UnsentEvents {
    private static final int NAME_BYTES_MAX = 64;
    private static final Pattern KEYEVENT = Pattern.compile("__keyevent[\\w@*?\\[\\]-]*:([\\w*?-]+)");

    private UnsentEvents() {}

    /** Returns the warning for a subscription that will receive nothing, or null. */
    static String warningFor(byte[] name, boolean isPattern) {
        Matcher channel =
                KEYEVENT.matcher(name.length > NAME_BYTES_MAX ? "" : new String(name, StandardCharsets.ISO_8859_1));
        if (!channel.matches() || isSent(ByteString.copyFromUtf8(channel.group(1)), isPattern)) {
            return null;
        }
        String advice = switch (channel.group(1)) {
            case "incrby",
                    "incrbyfloat",
                    "decrby",
                    "append",
                    "setrange",
                    "rename_to",
                    "copy_to",
                    "move_to",
                    "restore",
                    "new" -> "Subscribe to the event \"set\", which reports every write of a value";
            case "rename_from", "move_from", "unlink" -> "Subscribe to the event \"del\", which reports every deletion";
            case "expire", "persist" ->
                "A change of the TTL is not reported. The event \"expired\" reports the end of a TTL";
            default -> "Subscribe to the event \"set\", \"del\" or \"expired\"";
        };
        return "a Redis client has subscribed to " + channel.group() + ", but Tenure never sends that event. " + advice;
    }

    private static boolean isSent(ByteString event, boolean isPattern) {
        if (!isPattern) {
            return Notifications.EVENTS.contains(event);
        }
        Glob glob = new Glob(event);
        glob.begin(Notifications.EVENTS);
        while (!glob.matchMore()) {
            // The pattern and the events are so short that this need not pause.
        }
        return !glob.takeMatches().isEmpty();
    }
}
