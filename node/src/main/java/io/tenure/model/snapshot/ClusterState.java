package io.tenure.model.snapshot;

import io.tenure.raft.Configuration;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state that storage formats 3 and later replicate besides the keys. Immutable.
 *
 * @param upgradeIndex the index of the upgrade to format 3; 0 if there is none
 * @param fourthIndex the index of the upgrade to format 4; 0 if there is none
 * @param fifthIndex the index of the upgrade to format 5; 0 if there is none
 * @param sixthIndex the index of the upgrade to format 6; 0 if there is none
 * @param configuration the members; null while they are the founding ones
 * @param users the text of the latest {@code USER} line of each name, by name
 */
public record ClusterState(
        long upgradeIndex,
        long fourthIndex,
        long fifthIndex,
        long sixthIndex,
        Configuration configuration,
        SortedMap<String, String> users) {
    /** The state before format 3. */
    public static final ClusterState NONE = new ClusterState(0, 0, 0, 0, null, Collections.emptySortedMap());

    public ClusterState upgradedAt(long index) {
        return new ClusterState(index, fourthIndex, fifthIndex, sixthIndex, configuration, users);
    }

    public ClusterState upgradedToFourthAt(long index) {
        return new ClusterState(upgradeIndex, index, fifthIndex, sixthIndex, configuration, users);
    }

    public ClusterState upgradedToFifthAt(long index) {
        return new ClusterState(upgradeIndex, fourthIndex, index, sixthIndex, configuration, users);
    }

    public ClusterState upgradedToSixthAt(long index) {
        return new ClusterState(upgradeIndex, fourthIndex, fifthIndex, index, configuration, users);
    }

    public ClusterState with(Configuration next) {
        return new ClusterState(upgradeIndex, fourthIndex, fifthIndex, sixthIndex, next, users);
    }

    /** {@code text} begins with the user's name. */
    public ClusterState withUser(String text) {
        SortedMap<String, String> next = new TreeMap<>(users);
        next.put(nameOf(text), text);
        return new ClusterState(
                upgradeIndex,
                fourthIndex,
                fifthIndex,
                sixthIndex,
                configuration,
                Collections.unmodifiableSortedMap(next));
    }

    /** The name in the text of a {@code USER} line, still escaped. */
    public static String nameOf(String userText) {
        return userText.split(" ", 2)[0];
    }
}
