package io.tenure.replica.users;

import io.tenure.model.StoreReader;
import io.tenure.model.status.Published;
import io.tenure.raft.Entry;
import io.tenure.security.Users;
import io.tenure.storage.entry.Operation;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Follows the {@code USER} lines of the log. A new leader may hold a committed revocation that it has not applied, so it must not
 * act on a check against the applied users until it has. Confined to the Raft agent's thread.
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

    public void onAppend(long index, Entry entry) {
        if (entry.keyHash() == Entry.MANY_KEYS && Operation.USER.begins(entry)) {
            lastIndex.set(index);
        }
    }

    public void onTruncate(long fromIndex) {
        lastIndex.set(Math.min(lastIndex.get(), fromIndex - 1));
    }

    /** A snapshot has replaced the log up to this index. */
    public void onInstalled(long index) {
        lastIndex.set(index);
    }

    /** Whether the applied users are those at the end of the log. */
    boolean areAllApplied() {
        return store.appliedIndex() >= lastIndex.get();
    }

    /** Whether this version of the user table is still the one at the end of the log. */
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
