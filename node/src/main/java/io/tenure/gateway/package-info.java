/**
 * The entry to a replica for clients: validation, local reads, and the routing of responses. It does not know sockets.
 * Everything here runs on the network thread, except the reading side of {@link io.tenure.gateway.ClientRing}.
 */
package io.tenure.gateway;
