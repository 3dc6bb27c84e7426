package io.tenure.replica.users;

import io.tenure.model.StoreReader;
import io.tenure.model.status.Published;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryRange;
import io.tenure.security.Users;
import io.tenure.storage.entry.Operation;
import java.util.function.Supplier;

/**
 * Tracks whether the log has unapplied {@code USER} entries. One of them may revoke a right, so a leader must not trust
 * a permission check until all are applied. Confined to the Raft agent's thread.
 */
public final class UserLines {
    private final StoreReader store;
    private final Supplier<Users> users;

    /**
     * Holds the index of the last {@code USER} entry. After a restart or a snapshot, that index is only an upper bound.
     */
    private final Published published;

    /** {@code recoveredIndex} is the last index of the log at startup. */
    public UserLines(StoreReader store, Supplier<Users> users, Published published, long recoveredIndex) {
        this.store = store;
        this.users = users;
        this.published = published;
        published.setLastUserIndex(recoveredIndex);
    }

    public void onAppend(long firstIndex, EntryRange entries) {
        for (int i = 0; i < entries.size(); i++) {
            if (entries.keyHash(i) == Entry.MANY_KEYS && Operation.USER.begins(entries.entry(i))) {
                published.setLastUserIndex(firstIndex + i);
            }
        }
    }

    public void onTruncate(long fromIndex) {
        published.setLastUserIndex(Math.min(published.lastUserIndex(), fromIndex - 1));
    }

    /** Records that a snapshot has replaced the log up to this index. */
    public void onInstalled(long index) {
        published.setLastUserIndex(index);
    }

    /** Whether every {@code USER} entry in the log has been applied. */
    public boolean areAllApplied() {
        return store.appliedIndex() >= published.lastUserIndex();
    }

    /**
     * Whether a permission check against this version of the user table is still valid: the log has no later change of
     * users.
     */
    public boolean isCurrent(long usersVersion) {
        return usersVersion == Users.ANY_VERSION
                || (areAllApplied() && usersVersion == users.get().version());
    }

    public Users applied() {
        return users.get();
    }

    long appliedIndex() {
        return store.appliedIndex();
    }
}
