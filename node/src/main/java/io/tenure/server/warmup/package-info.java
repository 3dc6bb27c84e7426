/** Runs failover code in memory at startup, so that it is loaded and compiled before a leader fails. */
package io.tenure.server.warmup;
