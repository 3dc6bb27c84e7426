/** What this node has applied: barriers that wait for it, views of a revision, and the headers that report one. */
package io.tenure.api.etcd.state;
