/** The format of a snapshot file, with its reader and writer. */
package io.tenure.storage.snapshot;
