package io.tenure.storage.format;

import io.tenure.storage.entry.Format;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The cluster and node that a data directory belongs to. After the format upgrade, the stored cluster ID gets a suffix
 * that settings cannot contain. An older version then takes the directory for another cluster's and leaves it alone.
 */
public record DirectoryIdentity(String clusterId, int nodeId) {
    private static final String SWITCHED = " (needs a release that reads format " + Format.LATEST + ", since entry ";
    private static final Pattern WITH_SWITCH =
            Pattern.compile("(.*)" + Pattern.quote(SWITCHED) + "([1-9]\\d{0,17})\\)");

    /** The index of the format upgrade, which may be about to be written; 0 if there is none. */
    public long switchIndex() {
        Matcher name = WITH_SWITCH.matcher(clusterId);
        return name.matches() ? Long.parseLong(name.group(2)) : 0;
    }

    /** As the settings have it. */
    public DirectoryIdentity plain() {
        Matcher name = WITH_SWITCH.matcher(clusterId);
        return name.matches() ? new DirectoryIdentity(name.group(1), nodeId) : this;
    }

    DirectoryIdentity withSwitchAt(long index) {
        return index == 0 ? plain() : new DirectoryIdentity(plain().clusterId + SWITCHED + index + ')', nodeId);
    }

    @Override
    public String toString() {
        return "node " + nodeId + " of cluster '" + clusterId + "'";
    }
}
