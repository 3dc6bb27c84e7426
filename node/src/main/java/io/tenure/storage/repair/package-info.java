/**
 * Repair of a corrupt data directory with data from peers. It runs while the write-ahead log is closed, so the node
 * neither votes nor acknowledges anything meanwhile.
 */
package io.tenure.storage.repair;
