package io.tenure.api.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.api.forward.ForwarderStage;
import io.tenure.api.redis.command.PortState;
import io.tenure.api.redis.command.RedisLimits;
import io.tenure.api.redis.command.RedisNode;
import io.tenure.api.redis.keys.Databases;
import io.tenure.api.redis.pubsub.OtherNodes;
import io.tenure.api.redis.script.LoadedScripts;
import io.tenure.cluster.ClusterView;
import io.tenure.cluster.PortAddresses;
import io.tenure.gateway.GatewayFixture;
import io.tenure.gateway.GatewayLimits;
import io.tenure.kv.store.StateMachine;
import io.tenure.protocol.HostPort;
import io.tenure.transport.Await;
import io.tenure.transport.ClientMemory;
import io.tenure.transport.NettyStageRunner;
import io.tenure.transport.Network;
import io.tenure.transport.client.ClientServerLimits;
import io.tenure.transport.tls.NodeTls;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** The Redis port of a follower that never applies another entry. It forwards requests to a real leader. */
final class LaggingNode implements AutoCloseable {
    private static final int VALUE_BYTES_MAX = 1 << 20;

    final GatewayFixture follower;
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final Network network;
    private final NettyStageRunner runner;
    private final RedisPort port;

    /** Opens its Redis port at {@code bind}. With {@code tls}, it is a secured node. */
    LaggingNode(String clusterId, int leader, HostPort leaderAddress, HostPort bind, Optional<NodeTls> tls)
            throws IOException {
        follower = new GatewayFixture(new GatewayLimits(4096, VALUE_BYTES_MAX, 64, 64, 1000), clusterId);
        network = Network.open(Thread::new, System::nanoTime, new ClientMemory(16 << 20, System::nanoTime))
                .with(tls);
        runner = network.newRunner(failures::add);
        follower.follow(0, 0);
        ClusterView cluster = new ClusterView(clusterId, leader + 1, new TreeMap<>(Map.of(leader, leaderAddress)));
        ForwarderStage forwarder = new ForwarderStage(network, cluster, follower.gateway, VALUE_BYTES_MAX, runner);
        runner.start(forwarder);
        RedisNode node = new RedisNode(
                network,
                follower.gateway,
                follower.gateway.access(),
                forwarder,
                new Databases(Map.of()),
                new RedisNode.Cluster(cluster, follower.published::status, member -> PortAddresses.NONE),
                new RedisNode.Store(new StateMachine(), () -> 1, () -> 0),
                new RedisNode.PubSub(Planning.broker(network), OtherNodes.NONE),
                new RedisNode.Scripting(new LoadedScripts(), null));
        RedisLimits limits =
                new RedisLimits(ClientServerLimits.of(10_000, VALUE_BYTES_MAX), () -> Await.TIMEOUT_MILLIS, 1000);
        port = new RedisPort(new PortState(node, limits, false, bind));
        port.open(bind);
    }

    @Override
    public void close() {
        port.close();
        runner.stop().join();
        network.close();
        assertThat(failures).isEmpty();
    }
}
