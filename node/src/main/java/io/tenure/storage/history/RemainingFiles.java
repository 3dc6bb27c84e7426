package io.tenure.storage.history;

import io.tenure.storage.disk.Disk;
import io.tenure.storage.format.LogDirectory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Finds what may still hold old values after a purge: directories that a rejoin has set aside, an operator's copies,
 * and history that could not be deleted. The node never deletes a copy, which may be the last one of some data.
 */
public final class RemainingFiles {
    private static final Pattern MAY_HOLD_VALUES = Pattern.compile("(old-|logs|snapshot|dump|repair-|history.).*");
    private static final Pattern IN_USE =
            Pattern.compile("logs\\.(txt|idx)\\.tmp|snapshot\\.(txt|tmp|in)|dump(\\.[1-9][0-9]{0,8})?\\.txt");

    private RemainingFiles() {}

    /** Returns the paths in and next to the data directory that may hold a value from before this revision. */
    public static List<String> find(HistoryDirectory history, long revision) throws IOException {
        List<String> found = new ArrayList<>();
        String data = history.live.path();
        String ownName = data.substring(data.lastIndexOf('/') + 1);
        for (String name : history.disk.list(Disk.parent(data))) {
            if (name.startsWith(ownName + '.') && !history.disk.isSame(data, Disk.parent(data) + '/' + name)) {
                found.add(Disk.parent(data) + '/' + name);
            }
        }
        for (String name : history.disk.list(data)) {
            if (MAY_HOLD_VALUES.matcher(name).matches()
                    && !IN_USE.matcher(name).matches()
                    && !LogDirectory.isOfLog(name)) {
                found.add(data + '/' + name);
            }
        }
        found.addAll(history.listUpTo(revision));
        return found;
    }
}
