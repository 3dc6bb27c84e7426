package io.tenure.raft;

import java.util.List;

/**
 * One write for the journal, the sum of what the core changed since the last one. Order within it: truncate, append, hard state; completion
 * is reported by {@link Input.Persisted} with {@code seq} (or a later one) once all of it is synced.
 *
 * @param seq 1, 2, 3, ...; a sequence number, not an index: an index can be written twice
 * @param hardState to be written to {@code metadata.txt}, or null if unchanged (also set to check an idle disk)
 * @param truncateFrom first index to truncate before appending, or 0
 * @param firstIndex index of the first of {@code entries}; the journal ends at {@code firstIndex - 1} by then
 * @param entries to append, maybe none
 * @param install position of a snapshot that was received and verified: before anything else of this write, it replaces the whole log; or
 *     null
 */
public record Persist(
        long seq, HardState hardState, long truncateFrom, long firstIndex, List<Entry> entries, EntryId install) {}
