package io.tenure.storage.format;

import io.tenure.storage.entry.Format;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Whose folder it is. Once it holds anything of a later format than the first, the cluster's name in it says so, in words that no settings
 * may have: an older program takes it for the folder of another cluster, and leaves it alone.
 *
 * @param clusterId name of the cluster, any text
 * @param nodeId 0 or more
 */
public record DirectoryIdentity(String clusterId, int nodeId) {
    private static final String SWITCHED = " (needs a release that reads format " + Format.LATEST + ", since entry ";
    private static final Pattern WITH_SWITCH =
            Pattern.compile("(.*)" + Pattern.quote(SWITCHED) + "([1-9]\\d{0,17})\\)");

    /** Where the log has its switch of formats, or is about to; 0 if it has none. */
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
