/** Runs the etcd binary, and accesses it through jetcd. */
package io.tenure.peers.etcd;
