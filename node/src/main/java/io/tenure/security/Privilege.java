package io.tenure.security;

/** What a request can need apart from rights on keys. */
public enum Privilege {
    /** Any identity. Clients need the status and the members to find the leader. */
    IDENTITY,
    /** The right to write some key, whichever. The etcd port requires it to grant a lease. */
    SOME_WRITES,
    /** Running Lua scripts. The lock scripts that the Redis ports recognize do not need it. */
    SCRIPTS,
    /** Metrics, slow writes, placement and the health of members. */
    MONITOR,
    /**
     * Changing the members. A node certificate may do that too, because {@code tenure join} has no other credentials.
     */
    MEMBERS,
    /** Leadership transfers, backups, consistency checks and the list of clients. */
    ADMIN,
    /** Listing and changing users. It is the only privilege that callers without TLS never have. */
    USERS
}
