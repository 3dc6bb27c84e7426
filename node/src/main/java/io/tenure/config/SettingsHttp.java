package io.tenure.config;

import io.tenure.protocol.HostPort;
import java.util.Optional;

/**
 * The settings of the HTTP listener ({@code http}).
 *
 * @param port 0 if the listener is off
 * @param optional whether the node starts without the listener if it cannot bind the port
 */
public record SettingsHttp(int port, String bindAddress, boolean optional) {
    static SettingsHttp read(SettingsSection section, SettingsPorts ports) {
        return new SettingsHttp(
                ports.read(section, "port"), SettingsPorts.bindAddress(section), section.bool("optional", false));
    }

    /** Returns the listen address, or empty if the listener is off. */
    public Optional<HostPort> bind() {
        return port == SettingsPorts.OFF ? Optional.empty() : Optional.of(new HostPort(bindAddress, port));
    }

    String summary() {
        return bind().map(address -> "HTTP on " + address).orElse("no HTTP port");
    }
}
