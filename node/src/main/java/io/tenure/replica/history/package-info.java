/** Reads of past states and changes, by a replay of old snapshots and log segments (docs/internals/history.md). */
package io.tenure.replica.history;
