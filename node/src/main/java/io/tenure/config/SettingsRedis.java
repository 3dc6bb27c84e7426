package io.tenure.config;

import io.tenure.protocol.HostPort;
import java.util.Optional;

/**
 * The listeners for Redis clients (setting {@code redis}).
 *
 * @param port of the one that forwards what the leader must do; 0 if it is off
 * @param clusterPort of the one that sends cluster clients to the leader; 0 if it is off
 * @param bindAddress host to bind both to
 * @param optional whether the node starts without a listener whose port it can't have
 * @param timeoutMillis after which a command is answered with an error
 * @param readOnlyStalenessMillis how old the data of a GET after READONLY may be; with 0 it is linearizable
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
