package io.tenure.api.redis.script;

import com.google.protobuf.ByteString;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * The keys on which scripts of this node have conflicted, and for which scripts are queuing at the leader. The next
 * scripts on such a key would conflict too, and would make those at the leader conflict. So they go to the leader at
 * once. Confined to the network thread.
 */
final class HotKeys {
    private static final long REMEMBERED_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int KEYS_MAX = 256;

    private final Map<ByteString, Long> untilNanos = new TreeMap<>(ByteString.unsignedLexicographicalComparator());

    void add(ByteString key, long nowNanos) {
        if (untilNanos.size() == KEYS_MAX && !untilNanos.containsKey(key)) {
            untilNanos.clear();
        }
        untilNanos.put(key, nowNanos + REMEMBERED_NANOS);
    }

    /**
     * Extends the time for which those of the keys that are already hot stay hot, because scripts are queuing for them
     * at the leader.
     */
    void renew(Collection<ByteString> keys, long nowNanos) {
        keys.forEach(key -> untilNanos.replace(key, nowNanos + REMEMBERED_NANOS));
    }

    boolean containsAny(Collection<ByteString> keys, long nowNanos) {
        return keys.stream().anyMatch(key -> untilNanos.getOrDefault(key, nowNanos) > nowNanos);
    }
}
