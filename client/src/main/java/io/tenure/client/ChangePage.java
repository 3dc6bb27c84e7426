package io.tenure.client;

import java.util.List;

/**
 * One page of a {@link KeyHistory}. It is immutable.
 *
 * @param changes newest first; it may be empty although more follow, because a node searches only briefly for a page
 * @param searchedAfter all changes after this revision are on this page or an earlier one
 */
public record ChangePage(List<KeyChange> changes, long searchedAfter) {
    /** Copies the list. */
    public ChangePage {
        changes = List.copyOf(changes);
    }
}
