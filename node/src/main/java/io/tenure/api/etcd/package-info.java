/**
 * The port for etcd's clients: its listener, gRPC on Netty's HTTP/2 codec, and the bridge to the node. It runs on an
 * event loop of its own, so only requests for the leader reach the network thread. The package {@code service} has the
 * methods.
 */
package io.tenure.api.etcd;
