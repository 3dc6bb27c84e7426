/** The old log segments, snapshots and time marks that a node keeps in {@code history/} (docs/internals/history.md). */
package io.tenure.storage.history;
