/** The Watch service. A watch is a cursor in the node's recent changes, and has no queue. */
package io.tenure.api.etcd.watch;
