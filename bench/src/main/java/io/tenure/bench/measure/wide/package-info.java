/** Times each feature through each interface, and compares the servers' CPU time with etcd's. */
package io.tenure.bench.measure.wide;
