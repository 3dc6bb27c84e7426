/**
 * The methods of etcd's API, whatever their transport is. The leader decides only what a request writes, and the
 * client's own node computes every response and event from its memory. The package has no threads, clock or random
 * numbers of its own. It gets them from {@link io.tenure.api.etcd.service.LocalNode}, so the simulator can drive it.
 */
package io.tenure.api.etcd.service;
