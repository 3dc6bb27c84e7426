/** The contents of a snapshot, and the tasks that write or load one. */
package io.tenure.model.snapshot;
