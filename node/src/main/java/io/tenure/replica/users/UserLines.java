package io.tenure.replica.users;

import io.tenure.model.StoreReader;
import io.tenure.model.status.Published;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryRange;
import io.tenure.security.Users;
import io.tenure.storage.entry.Operation;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Tracks whether the log has unapplied {@code USER} entries. One of them may revoke a right, so a leader must not trust a permission check
 * until all are applied. Confined to the Raft agent's thread.
 */
public final class UserLines {
    private final StoreReader store;
    private final Supplier<Users> users;

    /** The log has no {@code USER} entry after this index. After a restart or a snapshot, it is only an upper bound. */
    private final AtomicLong lastIndex;

    /** {@code recoveredIndex} is the last index of the log at startup. */
    public UserLines(StoreReader store, Supplier<Users> users, Published published, long recoveredIndex) {
        this.store = store;
        this.users = users;
        lastIndex = published.lastUserIndex;
        lastIndex.set(recoveredIndex);
    }

    public void onAppend(long firstIndex, EntryRange entries) {
        for (int i = 0; i < entries.size(); i++) {
            if (entries.keyHash(i) == Entry.MANY_KEYS && Operation.USER.begins(entries.entry(i))) {
                lastIndex.set(firstIndex + i);
            }
        }
    }

    public void onTruncate(long fromIndex) {
        lastIndex.set(Math.min(lastIndex.get(), fromIndex - 1));
    }

    /** Records that a snapshot has replaced the log up to this index. */
    public void onInstalled(long index) {
        lastIndex.set(index);
    }

    /** Whether every {@code USER} entry in the log has been applied. */
    boolean areAllApplied() {
        return store.appliedIndex() >= lastIndex.get();
    }

    /** Whether a permission check against this version of the user table is still valid: the log has no later change of users. */
    public boolean isCurrent(long usersVersion) {
        return usersVersion == Users.ANY_VERSION
                || (areAllApplied() && usersVersion == users.get().version());
    }

    Users applied() {
        return users.get();
    }

    long appliedIndex() {
        return store.appliedIndex();
    }
}
