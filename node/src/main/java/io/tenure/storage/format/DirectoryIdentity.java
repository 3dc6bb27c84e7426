package io.tenure.storage.format;

import io.tenure.model.snapshot.StorageFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The cluster and node that a data directory belongs to. The stored cluster ID has a suffix with the storage format,
 * which settings cannot contain. A version that does not know the suffix takes the directory for another cluster's, and
 * leaves it alone.
 */
public record DirectoryIdentity(String clusterId, int nodeId) {
    /** Version 0.10.0 must not know this wording, because it would replay such a log as format 1. */
    private static final String FROM_START = "format " + StorageFormat.LATEST + " from entry 1";

    private static final Pattern SUFFIXED = Pattern.compile("(.*) \\(needs a release that reads (" + FROM_START
            + "|format [2-6], since entry \\d{1,18}(?:; format [2-5] since entry \\d{1,18}){0,4})\\)");
    private static final Pattern UPGRADE = Pattern.compile("format (\\d),? since entry (\\d+)");

    /**
     * Returns the format in the suffix. The entry that sets it may not be in the log yet, or may have been truncated.
     */
    public StorageFormat format() {
        Matcher name = SUFFIXED.matcher(clusterId);
        String suffix = name.matches() ? name.group(2) : "";
        StorageFormat format = suffix.equals(FROM_START) ? StorageFormat.FROM_START : StorageFormat.OLDEST;
        for (Matcher upgrade = UPGRADE.matcher(suffix); upgrade.find(); ) {
            format = format.upgradedTo(Integer.parseInt(upgrade.group(1)), Long.parseLong(upgrade.group(2)));
        }
        return format;
    }

    /** Returns the identity as it appears in the settings, without the suffix. */
    public DirectoryIdentity plain() {
        Matcher name = SUFFIXED.matcher(clusterId);
        return name.matches() ? new DirectoryIdentity(name.group(1), nodeId) : this;
    }

    DirectoryIdentity with(StorageFormat format) {
        if (format.equals(StorageFormat.OLDEST)) {
            return plain();
        }
        String needed = format.equals(StorageFormat.FROM_START) ? FROM_START : upgrades(format);
        return new DirectoryIdentity(plain().clusterId + " (needs a release that reads " + needed + ")", nodeId);
    }

    /** Lists every upgrade. Formats 3 to 5 repeat the index of the newest one. */
    private static String upgrades(StorageFormat format) {
        StringBuilder text = new StringBuilder("format " + format.number() + ", since entry " + format.sinceIndex());
        for (int number = format.number() - 1; number >= 2; number--) {
            text.append("; format " + number + " since entry ");
            text.append(number == 2 ? format.revisionsIndex() : format.sinceIndex());
        }
        return text.toString();
    }

    @Override
    public String toString() {
        return "node " + nodeId + " of cluster '" + clusterId + "'";
    }
}
