/**
 * A plain model of etcd 3.5 and random requests for it. The simulator holds the etcd port to this model, and
 * {@code EtcdComparisonTest} holds both to a real etcd. It shares only the messages with the product.
 */
package io.tenure.api.etcd.model;
