package io.tenure.api.redis.command;

import io.tenure.api.forward.Forwarder;
import io.tenure.cluster.ClusterView;
import io.tenure.cluster.RedisAddresses;
import io.tenure.gateway.ClientGateway;
import io.tenure.model.NodeStatus;
import io.tenure.transport.Network;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * What a listener for Redis clients needs of its node. All is used on the network thread.
 *
 * @param status as last published
 * @param peers where another member takes Redis clients
 * @param keys how many this node holds
 */
public record RedisNode(
        Network network,
        ClusterView cluster,
        ClientGateway gateway,
        Forwarder forwarder,
        Supplier<NodeStatus> status,
        IntFunction<RedisAddresses> peers,
        LongSupplier keys,
        LongSupplier expiringKeys) {}
