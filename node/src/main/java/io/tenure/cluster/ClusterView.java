package io.tenure.cluster;

import io.tenure.protocol.HostPort;
import java.util.SortedMap;

/**
 * The cluster as this node describes it to clients.
 *
 * @param clientAddresses the advertised client addresses of all members, including this node
 */
public record ClusterView(String clusterId, int nodeId, SortedMap<Integer, HostPort> clientAddresses) {}
