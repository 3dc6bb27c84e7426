package io.tenure.config;

import io.tenure.protocol.HostPort;
import io.tenure.protocol.Limits;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The settings of the listener for etcd's clients ({@code etcd}).
 *
 * @param port 0 if the listener is off
 * @param advertiseAddress the address for the member list, or null for the one on which the node listens
 * @param optional whether the node starts without the listener if it cannot bind the port
 * @param versionBytesMax the memory for past versions of keys; empty for a share of the heap
 */
public record SettingsEtcd(
        int port, String bindAddress, HostPort advertiseAddress, boolean optional, OptionalLong versionBytesMax) {
    static SettingsEtcd read(SettingsSection section, SettingsPorts ports) {
        return new SettingsEtcd(
                ports.read(section, "port"),
                SettingsPorts.bindAddress(section),
                section.has("advertiseAddress") ? section.address("advertiseAddress") : null,
                section.bool("optional", false),
                section.bytesOrAuto("versionBytesMax", Limits.orShrunk(64 << 10, 1 << 10), 64L << 30));
    }

    public boolean isOn() {
        return port != SettingsPorts.OFF;
    }

    /** Returns the listen address, or empty if the listener is off. */
    public Optional<HostPort> bind() {
        return isOn() ? Optional.of(new HostPort(bindAddress, port)) : Optional.empty();
    }

    String summary() {
        return bind().map(
                        address -> ", etcd on " + address + (advertiseAddress == null ? "" : " as " + advertiseAddress))
                .orElse("");
    }
}
