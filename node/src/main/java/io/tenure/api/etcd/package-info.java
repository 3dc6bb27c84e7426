/**
 * The port for etcd's clients: its listener, the choice between gRPC and JSON, and the bridge to the node. It runs on
 * an event loop of its own, so only requests for the leader reach the network thread. The package {@code service}
 * dispatches the methods.
 */
package io.tenure.api.etcd;
