/**
 * Random requests of etcd 3.5. {@code EtcdComparisonTest} sends them to the model in {@code io.tenure.reference}, to
 * the etcd port and to a real etcd.
 */
package io.tenure.api.etcd.model;
