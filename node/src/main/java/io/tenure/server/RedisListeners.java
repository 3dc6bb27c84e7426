package io.tenure.server;

import io.tenure.api.redis.RedisPort;
import io.tenure.api.redis.command.RedisLimits;
import io.tenure.api.redis.command.RedisNode;
import io.tenure.cluster.RedisAddresses;
import io.tenure.config.Settings;
import io.tenure.config.SettingsRedis;
import io.tenure.protocol.HostPort;
import io.tenure.transport.client.ClientServerLimits;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The listeners for Redis clients of one run, as far as the settings name them. Opened and closed by one thread. */
final class RedisListeners {
    private static final Logger LOGGER = LoggerFactory.getLogger(RedisListeners.class);

    /** A stop as a whole has ten seconds. */
    private static final int DRAIN_MILLIS_MAX = 3_000;

    private final Settings settings;
    private final List<RedisPort> ports = new ArrayList<>();

    RedisListeners(Settings settings) {
        this.settings = settings;
    }

    /** Returns where other members may send their clients. */
    RedisAddresses open(RedisNode node, ClientServerLimits clients) {
        SettingsRedis redis = settings.redis();
        RedisLimits limits = new RedisLimits(clients, redis.timeoutMillis(), redis.readOnlyStalenessMillis());
        return new RedisAddresses(
                redis.bind().map(bind -> open(node, limits, false, bind)).orElse(null),
                redis.clusterBind().map(bind -> open(node, limits, true, bind)).orElse(null));
    }

    /** Null if it is off, or if clients of other machines would look for it on their own. */
    private HostPort open(RedisNode node, RedisLimits limits, boolean isCluster, HostPort bind) {
        InetAddress host = bind.resolve().getAddress();
        HostPort clients = settings.self().client();
        HostPort advertised =
                host != null && host.isAnyLocalAddress() ? new HostPort(clients.host(), bind.port()) : bind;
        RedisPort port = new RedisPort(node, limits, isCluster, advertised);
        String key = isCluster ? "redis.clusterPort" : "redis.port";
        if (!OptionalPorts.open(settings, key, bind, settings.redis().optional(), port::open)) {
            return null;
        }
        ports.add(port);
        return OptionalPorts.isLoopback(bind) && !OptionalPorts.isLoopback(clients) ? null : advertised;
    }

    /** Waits until the commands under way are answered, and their connections closed. */
    void drain() {
        CompletableFuture<?>[] drained = ports.stream().map(RedisPort::drain).toArray(CompletableFuture<?>[]::new);
        try {
            CompletableFuture.allOf(drained).get(DRAIN_MILLIS_MAX, TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            LOGGER.warn(
                    "some Redis clients did not receive their replies within {} ms; stopping anyway", DRAIN_MILLIS_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    void close() {
        ports.forEach(RedisPort::close);
        ports.clear();
    }
}
