package io.tenure.raft;

import java.util.List;

/**
 * One write for the journal, with all that the core has changed since the previous write. The journal truncates,
 * appends, and then writes the hard state. Once all of that is synced, it reports {@link Input.Persisted} with
 * {@code seq} or a higher number.
 *
 * @param seq 1, 2, 3, ...; a sequence number, not an index: an index can be written twice
 * @param hardState to be written to {@code metadata.txt}, or null if unchanged (also set to check an idle disk)
 * @param truncateFrom first index to truncate before appending, or 0
 * @param firstIndex index of the first of {@code entries}; the journal ends at {@code firstIndex - 1} by then
 * @param entries to append, maybe none
 * @param install the last entry of a received and verified snapshot that replaces the whole log before the other steps,
 *     or null
 */
public record Persist(
        long seq, HardState hardState, long truncateFrom, long firstIndex, List<Entry> entries, EntryId install) {}
