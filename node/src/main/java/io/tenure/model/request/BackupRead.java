package io.tenure.model.request;

/**
 * A client's request for the next part of a backup.
 *
 * @param download 0 to begin a download of a snapshot that includes {@code leastIndex}
 */
public record BackupRead(long ticket, long download, long leastIndex, long offset) {}
