/**
 * The port for etcd's clients: its listener, gRPC and JSON on Netty's HTTP codecs, and the bridge to the node. It runs
 * on an event loop of its own, so only requests for the leader reach the network thread. The package {@code service}
 * has the methods.
 */
package io.tenure.api.etcd;
