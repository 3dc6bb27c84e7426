package io.tenure.redis;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.tenure.handoff.DiskSpace;
import io.tenure.handoff.NodeStatus;
import io.tenure.net.ClientServerLimits;
import io.tenure.net.ClusterView;
import io.tenure.net.Network;
import io.tenure.net.RedisAddresses;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.Transport;
import io.tenure.raft.MemoryUse;
import io.tenure.raft.Role;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/** Sessions of a listener that has no node behind it: commands can be planned and answered, but not sent. */
final class Planning {
    static final int VALUE_BYTES_MAX = 1024;

    private Planning() {}

    static Session session(boolean isCluster) {
        HostPort address = new HostPort("127.0.0.1", 1);
        NodeStatus status =
                new NodeStatus(Role.LEADER, 1, 0, true, 0, 0, 0, DiskSpace.UNKNOWN, MemoryUse.UNKNOWN, null);
        RedisNode node = new RedisNode(
                new Network(null, Transport.NIO, () -> 1, Runnable::run),
                new ClusterView("test", 0, new TreeMap<>(Map.of(0, address, 1, address, 2, address))),
                null,
                null,
                () -> status,
                member -> RedisAddresses.NONE,
                () -> 1,
                () -> 0);
        RedisLimits limits = new RedisLimits(ClientServerLimits.defaults(VALUE_BYTES_MAX), 1000, 0);
        return new Session(new RedisPort(node, limits, isCluster, address), 1, "127.0.0.1:2");
    }

    static String written(Reply reply, boolean resp3) {
        ByteBuf out = Unpooled.buffer();
        reply.write(out, resp3);
        return out.toString(StandardCharsets.ISO_8859_1);
    }
}
