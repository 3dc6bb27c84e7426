package io.tenure.api.redis.command;

import io.tenure.api.forward.Forwarder;
import io.tenure.api.redis.keys.Databases;
import io.tenure.api.redis.pubsub.Broker;
import io.tenure.api.redis.pubsub.OtherNodes;
import io.tenure.api.redis.script.LoadedScripts;
import io.tenure.api.redis.script.ScriptRunners;
import io.tenure.cluster.ClusterView;
import io.tenure.cluster.PortAddresses;
import io.tenure.gateway.ClientGateway;
import io.tenure.kv.store.DataMemory;
import io.tenure.model.status.NodeStatus;
import io.tenure.security.Access;
import io.tenure.transport.Network;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The parts of a node that a Redis listener needs. All are used on the network thread. */
public record RedisNode(
        Network network,
        ClientGateway gateway,
        Access access,
        Forwarder forwarder,
        Databases databases,
        Cluster cluster,
        Store store,
        PubSub pubSub,
        Scripting scripting) {
    /** {@code peers} returns the Redis addresses of another member. */
    public record Cluster(ClusterView view, Supplier<NodeStatus> status, IntFunction<PortAddresses> peers) {}

    /** The memory and the number of the keys on this node. */
    public record Store(DataMemory memory, LongSupplier keys, LongSupplier expiringKeys) {}

    public record PubSub(Broker broker, OtherNodes otherNodes) {}

    /** {@code runners} is null if Lua scripts are turned off. */
    public record Scripting(LoadedScripts loaded, ScriptRunners runners) {}
}
