/** Starts Tenure or etcd, and reaches either through etcd's API. */
package io.tenure.bench.harness.etcd;
