package io.tenure.config;

import io.tenure.protocol.HostPort;
import java.util.Optional;

/**
 * The listener for metrics, health and keys over HTTP (setting {@code http}).
 *
 * @param port 0 if it is off
 * @param bindAddress host to bind it to
 * @param optional whether the node starts without it if it can't have the port
 */
public record SettingsHttp(int port, String bindAddress, boolean optional) {
    static SettingsHttp read(SettingsSection section, SettingsPorts ports) {
        return new SettingsHttp(
                ports.read(section, "port"), SettingsPorts.bindAddress(section), section.bool("optional", false));
    }

    /** Where to listen, if anywhere. */
    public Optional<HostPort> bind() {
        return port == SettingsPorts.OFF ? Optional.empty() : Optional.of(new HostPort(bindAddress, port));
    }

    String summary() {
        return bind().map(address -> "HTTP on " + address).orElse("no HTTP port");
    }
}
