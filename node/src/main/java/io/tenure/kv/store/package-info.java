/** The keys and values in memory, the session table, and the applier that updates them from committed entries. */
package io.tenure.kv.store;
