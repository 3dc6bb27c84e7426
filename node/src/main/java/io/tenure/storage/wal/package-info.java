/**
 * The write-ahead log. {@link io.tenure.storage.wal.Journal} owns the files, and {@link io.tenure.storage.wal.LogAgent}
 * is the stage that drives it. Nothing is acknowledged before its fsync, synced data is never truncated on a guess, and
 * a failed write or fsync stops the node, unless the write only found the disk full.
 */
package io.tenure.storage.wal;
