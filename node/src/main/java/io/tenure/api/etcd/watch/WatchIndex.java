package io.tenure.api.etcd.watch;

import io.tenure.model.request.KeyInterval;
import io.tenure.protocol.MapKey;
import io.tenure.stage.TurnBudget;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The watches that are current. Those of one range form a group. A change costs one lookup for its key, one for each
 * length of a watched prefix, and one comparison for each range with such a prefix, but nothing for any other watch.
 */
final class WatchIndex {
    /** Bounds the lookups for one key. */
    private static final int PREFIX_BYTES_MAX = 256;

    /** The watches of one range. */
    record Group(KeyInterval keys, Set<OpenWatch> watches) {}

    private final Map<MapKey, Group> byKey = new HashMap<>();
    private final Map<Integer, Map<MapKey, Map<KeyInterval, Group>>> byPrefixLength = new TreeMap<>();

    void add(OpenWatch watch) {
        KeyInterval keys = watch.keys;
        Group group;
        if (keys.isOneKey()) {
            group = byKey.computeIfAbsent(MapKey.wrap(keys.start()), unused -> newGroup(keys));
        } else {
            byte[] prefix = prefixOf(keys);
            group = byPrefixLength
                    .computeIfAbsent(prefix.length, unused -> new HashMap<>())
                    .computeIfAbsent(MapKey.wrap(prefix), unused -> new TreeMap<>())
                    .computeIfAbsent(keys, WatchIndex::newGroup);
        }
        group.watches().add(watch);
    }

    private static Group newGroup(KeyInterval keys) {
        return new Group(keys, new LinkedHashSet<>(2));
    }

    /** The watch must be present. */
    void remove(OpenWatch watch) {
        KeyInterval keys = watch.keys;
        if (keys.isOneKey()) {
            byKey.compute(MapKey.wrap(keys.start()), (unused, group) -> without(watch, group));
            return;
        }
        byte[] prefix = prefixOf(keys);
        Map<MapKey, Map<KeyInterval, Group>> byPrefix = byPrefixLength.get(prefix.length);
        byPrefix.compute(MapKey.wrap(prefix), (same, groups) -> {
            groups.compute(keys, (unused, group) -> without(watch, group));
            return groups.isEmpty() ? null : groups;
        });
        if (byPrefix.isEmpty()) {
            byPrefixLength.remove(prefix.length);
        }
    }

    private static Group without(OpenWatch watch, Group group) {
        group.watches().remove(watch);
        return group.watches().isEmpty() ? null : group;
    }

    /** Passes each group whose range contains the key. */
    void match(byte[] key, TurnBudget budget, Consumer<Group> action) {
        Group own = byKey.get(MapKey.wrap(key));
        if (own != null) {
            action.accept(own);
        }
        byPrefixLength.forEach((length, byPrefix) -> {
            if (length <= key.length) {
                budget.spendItem(length);
                for (Group group : byPrefix.getOrDefault(MapKey.wrap(Arrays.copyOf(key, length)), Map.of())
                        .values()) {
                    budget.spendItem(0);
                    if (group.keys().contains(key)) {
                        action.accept(group);
                    }
                }
            }
        });
    }

    private static byte[] prefixOf(KeyInterval keys) {
        int length = keys.isEmpty() ? keys.start().length : new KeyInterval(keys.start(), keys.end()).prefixLength();
        return Arrays.copyOf(keys.start(), Math.min(length, PREFIX_BYTES_MAX));
    }
}
