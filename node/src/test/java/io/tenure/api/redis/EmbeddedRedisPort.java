package io.tenure.api.redis;

import io.netty.channel.embedded.EmbeddedChannel;
import io.tenure.api.forward.Forwarder;
import io.tenure.api.redis.command.PortState;
import io.tenure.api.redis.command.RedisLimits;
import io.tenure.api.redis.command.RedisNode;
import io.tenure.api.redis.keys.Databases;
import io.tenure.api.redis.pubsub.OtherNodes;
import io.tenure.api.redis.script.LoadedScripts;
import io.tenure.cluster.PortAddresses;
import io.tenure.protocol.HostPort;
import io.tenure.replica.Replica;
import io.tenure.security.Identity;
import io.tenure.transport.ChannelSecurity;
import io.tenure.transport.Network;
import io.tenure.transport.client.ClientServerLimits;
import java.util.Map;

/** The Redis port of a replica, without sockets, scripts and other nodes' subscribers. */
public final class EmbeddedRedisPort {
    private static final int TIMEOUT_MILLIS = 3000;

    private final RedisPort port;

    public EmbeddedRedisPort(Network network, Replica replica, Forwarder forwarder) {
        RedisNode node = new RedisNode(
                network,
                replica.gateway(),
                replica.access(),
                forwarder,
                new Databases(Map.of()),
                new RedisNode.Cluster(replica.cluster(), replica.published()::status, _ -> PortAddresses.NONE),
                new RedisNode.Store(replica.store(), replica.store()::keyCount, replica.store()::expiringKeyCount),
                new RedisNode.PubSub(Planning.broker(network), OtherNodes.NONE),
                new RedisNode.Scripting(new LoadedScripts(), null));
        RedisLimits limits =
                new RedisLimits(ClientServerLimits.of(10_000, forwarder.valueBytesMax()), () -> TIMEOUT_MILLIS, 0);
        port = new RedisPort(new PortState(node, limits, false, new HostPort("127.0.0.1", 1)));
    }

    public EmbeddedChannel connect(String remoteAddress, Identity identity) {
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.attr(ChannelSecurity.KEY).set(() -> identity);
        port.accept(channel, remoteAddress);
        channel.pipeline().fireChannelActive();
        return channel;
    }
}
