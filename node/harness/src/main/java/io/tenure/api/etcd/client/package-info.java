/**
 * A small asynchronous gRPC client for etcd's API, which tests and benchmarks use with both Tenure and etcd. It shares
 * no framing code with the port. Start with {@link io.tenure.api.etcd.client.GrpcClient}.
 */
package io.tenure.api.etcd.client;
