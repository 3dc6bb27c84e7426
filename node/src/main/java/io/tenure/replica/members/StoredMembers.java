package io.tenure.replica.members;

import io.tenure.config.Settings;
import io.tenure.raft.Configuration;
import io.tenure.raft.MemberView;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.format.ConfigurationFile;
import io.tenure.storage.format.LoggedMembers;
import io.tenure.storage.format.StateFiles;
import io.tenure.storage.format.StorageException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.IntPredicate;

/**
 * The members that a data directory records, as known before its log is replayed.
 *
 * @param founding the configuration that applies until the log has one
 * @param cached the newest configuration that the node has heard of, or null
 * @param empty founding members that the operator has declared to have no data, with {@code tenure begin}
 */
public record StoredMembers(Configuration founding, Configuration cached, SortedSet<Integer> empty) {
    /**
     * Reads the files for a node that starts, and records the founding members in a new directory.
     *
     * @throws StorageException if the node was removed, or the membership has never changed and the settings list
     *     different members
     */
    public static StoredMembers open(Settings settings, Disk disk, StateFiles files) {
        ConfigurationFile file = requireNotRemoved(settings, files.configuration());
        if (file.configuration() != null) {
            return of(settings, file.configuration().founders(), file.configuration());
        }
        List<Integer> recorded = files.members().founders().orElse(settings.memberIds());
        // Search the log only if configuration.txt may have been lost. The core reads the logged members later anyway.
        Optional<Configuration> logged = recorded.equals(settings.memberIds()) && !file.exists()
                ? Optional.empty()
                : LoggedMembers.find(disk, settings.nodeFolder());
        if (file.exists() || logged.isPresent()) {
            return of(settings, logged.map(Configuration::founders).orElse(recorded), null);
        }
        SortedSet<Integer> empty = files.members()
                .checkOrStore(settings.memberIds(), settings.source().fileName());
        return new StoredMembers(settings.founding(settings.memberIds()), null, empty);
    }

    /**
     * Returns the members for a node that does not replay its log. It writes nothing, and throws as {@link #open} does.
     */
    public static MemberView read(Settings settings, Disk disk) {
        StateFiles files = StateFiles.of(disk, settings.nodeFolder(), settings.nodeId());
        ConfigurationFile file = requireNotRemoved(settings, files.configuration());
        Configuration known = file.configuration();
        IntPredicate isOther = id -> id != settings.nodeId();
        // A full disk can leave configuration.txt outdated, so only the log can show that this node is alone, or needed
        // for a majority.
        if (known == null || known.members().size() == 1) {
            known = LoggedMembers.find(disk, settings.nodeFolder()).orElse(known);
        } else if (!known.isQuorum(isOther)) {
            known = LoggedMembers.findSince(disk, settings.nodeFolder(), known)
                    .filter(logged -> logged.leaveJoint().isQuorum(isOther))
                    .orElse(known);
        }
        if (known != null) {
            return of(settings, known.founders(), known).view();
        }
        if (!file.exists()) {
            files.members().check(settings.memberIds(), settings.source().fileName());
        }
        List<Integer> founders =
                file.exists() ? files.members().founders().orElse(settings.memberIds()) : settings.memberIds();
        return of(settings, founders, null).view();
    }

    private static StoredMembers of(Settings settings, List<Integer> founders, Configuration cached) {
        return new StoredMembers(settings.founding(founders), cached, Collections.emptySortedSet());
    }

    private static ConfigurationFile requireNotRemoved(Settings settings, ConfigurationFile file) {
        if (file.isRemoved()) {
            throw new StorageException("Node " + settings.nodeId()
                    + " has been removed from the cluster, so it did not start. To use this machine again, delete "
                    + settings.nodeFolder() + " and add it as a new node with \"tenure join\" (docs/members.md)");
        }
        return file;
    }

    /** The members as far as they are known without the log. */
    public MemberView view() {
        return cached == null ? MemberView.of(founding) : MemberView.of(cached, founding, List.of(cached), false);
    }
}
