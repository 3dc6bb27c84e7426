package io.tenure.cluster;

/**
 * The identity that a node presents in handshakes.
 *
 * @param incarnation the random ID of its data directory, chosen when the directory was created
 * @param bootCount how often it has started from that directory
 * @param bootId the random ID of this boot; 0 only while it repairs its files, before it has started
 * @param rejoining whether it started after losing its votes, promises and acknowledged entries
 */
public record NodeIdentity(
        String clusterId, int nodeId, long incarnation, long bootCount, long bootId, boolean rejoining) {}
