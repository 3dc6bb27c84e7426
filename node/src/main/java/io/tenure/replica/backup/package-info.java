/**
 * Backups: serving them from a running replica, and creating a new cluster from one or from a surviving data directory.
 */
package io.tenure.replica.backup;
