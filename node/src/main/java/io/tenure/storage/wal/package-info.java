/**
 * The write-ahead log. {@link io.tenure.storage.wal.Journal} owns the files, and {@link io.tenure.storage.wal.LogAgent}
 * is the stage that drives it. Nothing is acknowledged before its fsync, synced data is never truncated on a guess, and
 * a disk error is final.
 */
package io.tenure.storage.wal;
