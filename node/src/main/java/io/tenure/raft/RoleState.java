package io.tenure.raft;

/** The state of a role, which is discarded when the role changes. */
interface RoleState {
    Role role();

    /** Returns when this role's next timer is due. */
    long wakeAtNanos();
}
