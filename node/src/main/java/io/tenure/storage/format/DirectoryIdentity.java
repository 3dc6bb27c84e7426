package io.tenure.storage.format;

import io.tenure.storage.entry.Format;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The cluster and node that a data directory belongs to. After a format upgrade, the stored cluster ID gets a suffix
 * that settings cannot contain. An older version then takes the directory for another cluster's and leaves it alone.
 */
public record DirectoryIdentity(String clusterId, int nodeId) {
    private static final Pattern UPGRADED = Pattern.compile(
            "(.*) \\(needs a release that reads (format [2-6], since entry \\d{1,18}(?:; format [2-5] since entry \\d{1,18}){0,4})\\)");
    private static final Pattern UPGRADE = Pattern.compile("format (\\d),? since entry (\\d+)");

    /**
     * Returns the log indexes of the format upgrades, parsed from the cluster ID's suffix. The latest may not be in the
     * log yet.
     */
    public FormatUpgrades upgrades() {
        Matcher name = UPGRADED.matcher(clusterId);
        long[] indexes = new long[Format.LATEST + 1];
        for (Matcher upgrade = UPGRADE.matcher(name.matches() ? name.group(2) : ""); upgrade.find(); ) {
            indexes[Integer.parseInt(upgrade.group(1))] = Long.parseLong(upgrade.group(2));
        }
        return new FormatUpgrades(
                indexes[Format.SECOND],
                indexes[Format.THIRD],
                indexes[Format.FOURTH],
                indexes[Format.FIFTH],
                indexes[Format.SIXTH]);
    }

    /** Returns the identity as it appears in the settings, without the suffix for format upgrades. */
    public DirectoryIdentity plain() {
        Matcher name = UPGRADED.matcher(clusterId);
        return name.matches() ? new DirectoryIdentity(name.group(1), nodeId) : this;
    }

    DirectoryIdentity with(FormatUpgrades upgrades) {
        long[] indexes = {
            0,
            0,
            upgrades.secondIndex(),
            upgrades.thirdIndex(),
            upgrades.fourthIndex(),
            upgrades.fifthIndex(),
            upgrades.sixthIndex()
        };
        int newest = upgrades.format();
        if (newest == Format.FIRST) {
            return plain();
        }
        StringBuilder name = new StringBuilder(plain().clusterId);
        name.append(" (needs a release that reads format " + newest + ", since entry " + indexes[newest]);
        for (int format = newest - 1; format >= Format.SECOND; format--) {
            name.append("; format " + format + " since entry " + indexes[format]);
        }
        return new DirectoryIdentity(name + ")", nodeId);
    }

    @Override
    public String toString() {
        return "node " + nodeId + " of cluster '" + clusterId + "'";
    }
}
