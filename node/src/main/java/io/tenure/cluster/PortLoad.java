package io.tenure.cluster;

/** The recent requests of a member's etcd, Redis and HTTP clients. Older ones weigh less. */
public record PortLoad(long reads, long writes) {}
