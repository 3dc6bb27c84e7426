package io.tenure.redis;

import io.tenure.forward.Forwarder;
import io.tenure.handoff.NodeStatus;
import io.tenure.net.ClientGateway;
import io.tenure.net.ClusterView;
import io.tenure.net.Network;
import io.tenure.net.RedisAddresses;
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
