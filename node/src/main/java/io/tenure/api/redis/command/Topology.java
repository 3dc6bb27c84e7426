package io.tenure.api.redis.command;

import io.tenure.api.redis.script.Sha1;
import io.tenure.cluster.PortAddresses;
import io.tenure.protocol.HostPort;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The cluster as one listener presents it to Redis clients: one master with all slots, and its replicas. The master is
 * the leader if this node is connected to it and knows its Redis address. Otherwise it is this node, which forwards, so
 * no client is redirected to a member that is down.
 */
public final class Topology {
    /** A reachable member. {@code name} is its Redis Cluster node ID. */
    record Member(String name, HostPort address, boolean isMaster, boolean isSelf) {}

    private final RedisNode node;
    private final boolean isCluster;
    private final HostPort ownAddress;
    private final Map<Integer, String> names = new TreeMap<>();

    public Topology(RedisNode node, boolean isCluster, HostPort ownAddress) {
        this.node = node;
        this.isCluster = isCluster;
        this.ownAddress = ownAddress;
    }

    private String nameOf(int member) {
        return names.computeIfAbsent(
                member, id -> Sha1.of((node.cluster().view().clusterId() + "/" + id).getBytes(StandardCharsets.UTF_8)));
    }

    HostPort ownAddress() {
        return ownAddress;
    }

    String ownName() {
        return nameOf(node.cluster().view().nodeId());
    }

    /** Returns the leader's Redis address, or null if this node presents itself as the master. */
    public HostPort leaderElsewhere() {
        return elsewhere(node.cluster().status().get().leader());
    }

    private HostPort elsewhere(int member) {
        if (member == node.cluster().view().nodeId()) {
            return null;
        }
        PortAddresses told = node.cluster().peers().apply(member);
        return isCluster ? told.redisCluster() : told.redis();
    }

    /** Returns the reachable members, starting with the master. */
    List<Member> members() {
        int self = node.cluster().view().nodeId();
        int leader = node.cluster().status().get().leader();
        int master = elsewhere(leader) == null ? self : leader;
        List<Member> members = new ArrayList<>();
        SortedSet<Integer> ids =
                new TreeSet<>(node.cluster().view().clientAddresses().keySet());
        ids.add(self);
        ids.add(master);
        ids.forEach(id -> {
            HostPort address = id == self ? ownAddress : elsewhere(id);
            if (address != null) {
                members.add(
                        id == master ? 0 : members.size(), new Member(nameOf(id), address, id == master, id == self));
            }
        });
        return members;
    }

    /** Returns the Redis Cluster epoch, which grows with every election. */
    long epoch() {
        return node.cluster().status().get().term() + 1;
    }
}
