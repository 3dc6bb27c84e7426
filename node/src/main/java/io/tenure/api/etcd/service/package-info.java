/**
 * Dispatches each call to its service, after its login, and serves the calls about the cluster. The leader decides only
 * what a request writes, and the client's own node computes every response and event from its memory. The services have
 * no threads, clock or random numbers of their own. They get them from {@link io.tenure.api.etcd.state.LocalNode}, so
 * the simulator can drive them.
 */
package io.tenure.api.etcd.service;
