package io.tenure.storage.disk;

import java.io.IOException;

/**
 * A write failed because the disk is full, and part of it may have been written. Unlike other errors, this one is
 * temporary: the caller may truncate the file to its old size and retry later. An fsync never throws it.
 */
public final class DiskFullException extends IOException {
    private static final long serialVersionUID = 1L;

    public DiskFullException(String message) {
        super(message);
    }

    public DiskFullException(String message, IOException cause) {
        super(message, cause);
    }
}
