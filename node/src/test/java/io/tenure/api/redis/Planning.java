package io.tenure.api.redis;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.tenure.api.redis.command.PortState;
import io.tenure.api.redis.command.RedisLimits;
import io.tenure.api.redis.command.RedisNode;
import io.tenure.api.redis.command.Session;
import io.tenure.api.redis.command.Task;
import io.tenure.api.redis.keys.Databases;
import io.tenure.api.redis.pubsub.Broker;
import io.tenure.api.redis.pubsub.OtherNodes;
import io.tenure.api.redis.resp.Reply;
import io.tenure.api.redis.resp.Request;
import io.tenure.api.redis.script.LoadedScripts;
import io.tenure.cluster.ClusterView;
import io.tenure.cluster.PortAddresses;
import io.tenure.kv.store.StateMachine;
import io.tenure.model.status.DiskSpace;
import io.tenure.model.status.NodeStatus;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.Transport;
import io.tenure.raft.MemoryUse;
import io.tenure.raft.Role;
import io.tenure.security.Access;
import io.tenure.transport.Network;
import io.tenure.transport.client.ClientServerLimits;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/** Sessions of a listener that has no node behind it: commands can be planned and answered, but not sent. */
final class Planning {
    static final int VALUE_BYTES_MAX = 1024;

    private Planning() {}

    static Session session(boolean isCluster) {
        return session(isCluster, 0);
    }

    /** Returns a session on a node that knows this leader, or no leader if it is -1. */
    static Session session(boolean isCluster, int leader) {
        PortState port = port(new Network(null, Transport.NIO, () -> 1), isCluster, leader);
        Session session = new Session(port, 1, "127.0.0.1:2");
        session.countMemoryIn(new NoBuffers());
        return session;
    }

    static PortState port(Network network, boolean isCluster, int leader) {
        HostPort address = new HostPort("127.0.0.1", 1);
        NodeStatus status =
                new NodeStatus(Role.LEADER, 1, leader, true, 0, 0, 0, DiskSpace.UNKNOWN, MemoryUse.UNKNOWN, null);
        RedisNode node = new RedisNode(
                network,
                null,
                Access.WITHOUT_USERS,
                null,
                new Databases(Map.of()),
                new RedisNode.Cluster(
                        new ClusterView("test", 0, new TreeMap<>(Map.of(0, address, 1, address, 2, address))),
                        () -> status,
                        member -> PortAddresses.NONE),
                new RedisNode.Store(new StateMachine(), () -> 1, () -> 0),
                new RedisNode.PubSub(broker(network), OtherNodes.NONE),
                new RedisNode.Scripting(new LoadedScripts(), null));
        RedisLimits limits = new RedisLimits(ClientServerLimits.of(10_000, VALUE_BYTES_MAX), () -> 1000, 0);
        return new PortState(node, limits, isCluster, address);
    }

    /** Returns the broker of a node without peers and without keyspace notifications. */
    static Broker broker(Network network) {
        return new Broker(new Broker.Node(network, new Databases(Map.of()), () -> 0, () -> 0, null));
    }

    /** Plans a command completely, even if that takes several steps. */
    static Task plan(Session session, Request request) {
        Task task = session.port().commands().plan(session, request);
        while (task instanceof Task.Unfinished unfinished) {
            task = unfinished.planMore();
        }
        return task;
    }

    static String written(Reply reply, boolean resp3) {
        ByteBuf out = Unpooled.buffer();
        write(reply, out, resp3);
        return out.toString(StandardCharsets.ISO_8859_1);
    }

    private static void write(Reply reply, ByteBuf out, boolean resp3) {
        reply.writeStart(out, resp3);
        reply.parts().forEach(part -> write(part, out, resp3));
    }

    private static final class NoBuffers implements Session.Memory {
        @Override
        public void recount() {
            // This stub has no memory budget to update.
        }

        @Override
        public long inputBytes() {
            return 0;
        }

        @Override
        public long outputBytes() {
            return 0;
        }

        @Override
        public long totalBytes() {
            return 0;
        }
    }
}
