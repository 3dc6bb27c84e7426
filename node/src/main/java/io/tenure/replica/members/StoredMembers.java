package io.tenure.replica.members;

import io.tenure.config.Settings;
import io.tenure.raft.Configuration;
import io.tenure.raft.MemberView;
import io.tenure.storage.format.ConfigurationFile;
import io.tenure.storage.format.StateFiles;
import io.tenure.storage.format.StorageException;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;

/**
 * What a data directory says of the members before its log is read. This is the only place where the list in the settings becomes a
 * configuration.
 *
 * @param founding the configuration until the log has one
 * @param cached the newest configuration that the node has heard of; null if there is none
 * @param empty founding members that the operator has declared to have no data, with {@code tenure begin}
 */
public record StoredMembers(Configuration founding, Configuration cached, SortedSet<Integer> empty) {
    /**
     * Reads the files, and records the founding members in a new directory.
     *
     * @throws StorageException if the node was removed, or the settings list other founding members than the directory
     */
    public static StoredMembers open(Settings settings, StateFiles files) {
        StoredMembers stored = read(settings, files);
        return files.configuration().exists()
                ? stored
                : new StoredMembers(
                        stored.founding,
                        null,
                        files.members()
                                .hold(settings.memberIds(), settings.source().fileName()));
    }

    /** Like {@link #open}, but changes nothing, and leaves {@code empty} empty. */
    public static StoredMembers read(Settings settings, StateFiles files) {
        ConfigurationFile file = files.configuration();
        if (file.isRemoved()) {
            throw new StorageException("Node " + settings.nodeId()
                    + " has been removed from the cluster, so it did not start. To use this" + " machine again, delete "
                    + settings.nodeFolder() + " and add it as a new node with \"tenure join\" (docs/members.md)");
        }
        if (!file.exists()) {
            files.members().check(settings.memberIds(), settings.source().fileName());
        }
        List<Integer> founders = file.configuration() != null
                ? file.configuration().founders()
                : file.exists() ? files.members().founders().orElse(settings.memberIds()) : settings.memberIds();
        return new StoredMembers(settings.founding(founders), file.configuration(), Collections.emptySortedSet());
    }

    /** The members as far as they are known without the log. */
    public MemberView view() {
        return cached == null ? MemberView.of(founding) : MemberView.of(cached, founding, List.of(cached), false);
    }
}
