package io.tenure.api.redis.command;

import io.tenure.api.forward.Forwarder;
import io.tenure.api.redis.keys.Databases;
import io.tenure.api.redis.pubsub.Broker;
import io.tenure.api.redis.pubsub.OtherNodes;
import io.tenure.api.redis.script.LoadedScripts;
import io.tenure.api.redis.script.ScriptRunner;
import io.tenure.cluster.ClusterView;
import io.tenure.cluster.RedisAddresses;
import io.tenure.gateway.ClientGateway;
import io.tenure.kv.store.DataMemory;
import io.tenure.model.NodeStatus;
import io.tenure.security.Access;
import io.tenure.transport.Network;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The parts of a node that a Redis listener needs. All are used on the network thread.
 *
 * @param peers returns the Redis addresses of another member
 * @param databases the databases that clients can select
 * @param data says how much memory a key uses
 * @param keys returns the number of keys on this node
 * @param scriptRunner null if Lua scripts are turned off
 */
public record RedisNode(
        Network network,
        ClusterView cluster,
        ClientGateway gateway,
        Access access,
        Forwarder forwarder,
        Supplier<NodeStatus> status,
        IntFunction<RedisAddresses> peers,
        Databases databases,
        DataMemory data,
        Broker broker,
        OtherNodes otherNodes,
        LongSupplier keys,
        LongSupplier expiringKeys,
        LoadedScripts scripts,
        ScriptRunner scriptRunner) {}
