package io.tenure.replica.backup;

import io.tenure.kv.store.StateMachine;
import io.tenure.raft.EntryId;

/**
 * The keys and values of an old cluster, loaded into memory from a {@link BackupFile} or a {@link Survivor}.
 *
 * @param last the last log entry that they include
 * @param committedIndex entries up to here are known to have been committed
 * @param timeMillis the cluster time
 * @param isTimeLost whether keys have TTLs and the cluster time is only an estimate, so that they may expire much too
 *     late
 */
public record SavedState(StateMachine store, EntryId last, long committedIndex, long timeMillis, boolean isTimeLost) {}
