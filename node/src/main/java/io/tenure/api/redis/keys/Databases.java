package io.tenure.api.redis.keys;

import com.google.protobuf.ByteString;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The databases that a client can select. Database 0 always exists. Immutable. */
public final class Databases {

    private final SortedMap<Long, Database> byNumber = new TreeMap<>(Map.of(0L, Database.ALL_KEYS));

    /** Takes the key prefix of each database number. No prefix may start with another. */
    public Databases(Map<Integer, String> prefixes) {
        prefixes.forEach(
                (number, prefix) -> byNumber.put((long) number, new Database(number, ByteString.copyFromUtf8(prefix))));
    }

    /** Returns null if there is no such database. */
    public Database get(long number) {
        return byNumber.get(number);
    }

    public Collection<Database> all() {
        return Collections.unmodifiableCollection(byNumber.values());
    }

    /** Returns a set of databases that do not overlap, and together contain the keys of all databases. */
    public Collection<Database> disjoint() {
        return get(0).prefix().isEmpty() ? List.of(get(0)) : all();
    }

    /** One more than the highest number. */
    public long count() {
        return byNumber.lastKey() + 1;
    }
}
