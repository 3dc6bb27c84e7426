package io.tenure.config;

import io.tenure.protocol.HostPort;
import java.util.Optional;

/**
 * The settings of the Redis listeners ({@code redis}). A port of 0 means that the listener is off.
 *
 * @param port the listener that forwards commands to the leader
 * @param clusterPort the listener that redirects Redis Cluster clients to the leader
 * @param optional whether the node starts without a listener whose port it cannot bind
 * @param timeoutMillis the time after which a command fails with an error
 * @param readOnlyStalenessMillis how stale a GET after READONLY may be; 0 makes it linearizable
 */
public record SettingsRedis(
        int port,
        int clusterPort,
        String bindAddress,
        boolean optional,
        int timeoutMillis,
        int readOnlyStalenessMillis) {
    /** Jedis gives up after 2 s, and sends again. */
    private static final int TIMEOUT_MILLIS = 1_500;

    private static final int HOUR_MILLIS = 3_600_000;

    static SettingsRedis read(SettingsSection section, SettingsPorts ports) {
        return new SettingsRedis(
                ports.read(section, "port"),
                ports.read(section, "clusterPort"),
                SettingsPorts.bindAddress(section),
                section.bool("optional", false),
                section.whole("timeoutMillis", TIMEOUT_MILLIS, 100, HOUR_MILLIS),
                section.whole("readOnlyStalenessMillis", 0, 0, HOUR_MILLIS));
    }

    /** Where to listen for plain clients, if anywhere. */
    public Optional<HostPort> bind() {
        return port == SettingsPorts.OFF ? Optional.empty() : Optional.of(new HostPort(bindAddress, port));
    }

    /** Where to listen for cluster clients, if anywhere. */
    public Optional<HostPort> clusterBind() {
        return clusterPort == SettingsPorts.OFF
                ? Optional.empty()
                : Optional.of(new HostPort(bindAddress, clusterPort));
    }

    String summary() {
        return bind().map(address -> "Redis on " + address).orElse("no Redis port")
                + clusterBind().map(address -> ", Redis Cluster on " + address).orElse("");
    }
}
