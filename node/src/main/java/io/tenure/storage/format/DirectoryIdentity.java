package io.tenure.storage.format;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The cluster and node that a data directory belongs to. After a format upgrade, the stored cluster ID gets a suffix
 * that settings cannot contain. An older version then takes the directory for another cluster's and leaves it alone.
 */
public record DirectoryIdentity(String clusterId, int nodeId) {
    private static final String SECOND = " (needs a release that reads format 2, since entry ";
    private static final String THIRD = " (needs a release that reads format 3, since entry ";
    private static final String AFTER_SECOND = "; format 2 since entry ";
    private static final Pattern UPGRADED = Pattern.compile("(.*)(?:" + Pattern.quote(SECOND) + "|"
            + Pattern.quote(THIRD) + "([1-9]\\d{0,17})" + Pattern.quote(AFTER_SECOND) + ")(\\d{1,18})\\)");

    /** Returns the log indexes of the format upgrades, parsed from the cluster ID's suffix. The latest may not be in the log yet. */
    public FormatUpgrades upgrades() {
        Matcher name = UPGRADED.matcher(clusterId);
        return name.matches()
                ? new FormatUpgrades(
                        Long.parseLong(name.group(3)), name.group(2) == null ? 0 : Long.parseLong(name.group(2)))
                : FormatUpgrades.NONE;
    }

    /** Returns the identity as it appears in the settings, without the suffix for format upgrades. */
    public DirectoryIdentity plain() {
        Matcher name = UPGRADED.matcher(clusterId);
        return name.matches() ? new DirectoryIdentity(name.group(1), nodeId) : this;
    }

    DirectoryIdentity with(FormatUpgrades upgrades) {
        String suffix = upgrades.thirdIndex() > 0 ? THIRD + upgrades.thirdIndex() + AFTER_SECOND : SECOND;
        return upgrades.equals(FormatUpgrades.NONE)
                ? plain()
                : new DirectoryIdentity(plain().clusterId + suffix + upgrades.secondIndex() + ')', nodeId);
    }

    @Override
    public String toString() {
        return "node " + nodeId + " of cluster '" + clusterId + "'";
    }
}
