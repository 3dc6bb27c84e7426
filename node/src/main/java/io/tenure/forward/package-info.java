/**
 * The node as a client of its own cluster, for ports whose callers know neither leaders nor sessions. Runs the SDK's request logic, so
 * a write takes effect once however often the hop to the leader is tried. On the network thread.
 */
package io.tenure.forward;
