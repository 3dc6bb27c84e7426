/** Drives Tenure's etcd port and etcd itself with the same client code, and compares them. */
package io.tenure.bench.measure.etcd;
