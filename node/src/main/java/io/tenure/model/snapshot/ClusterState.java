package io.tenure.model.snapshot;

import io.tenure.raft.Configuration;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state that is replicated besides the keys. Immutable.
 *
 * @param configuration the members; null while they are the founding ones
 * @param users the text of the latest {@code USER} line of each name, by name
 */
public record ClusterState(StorageFormat format, Configuration configuration, SortedMap<String, String> users) {
    /** The state before the first entry. */
    public static final ClusterState NONE = new ClusterState(StorageFormat.OLDEST, null, Collections.emptySortedMap());

    public ClusterState with(StorageFormat next) {
        return new ClusterState(next, configuration, users);
    }

    public ClusterState with(Configuration next) {
        return new ClusterState(format, next, users);
    }

    /** {@code text} begins with the user's name. */
    public ClusterState withUser(String text) {
        SortedMap<String, String> next = new TreeMap<>(users);
        next.put(nameOf(text), text);
        return new ClusterState(format, configuration, Collections.unmodifiableSortedMap(next));
    }

    /** The name in the text of a {@code USER} line, still escaped. */
    public static String nameOf(String userText) {
        return userText.split(" ", 2)[0];
    }
}
