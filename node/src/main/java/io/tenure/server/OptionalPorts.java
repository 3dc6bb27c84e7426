package io.tenure.server;

import io.tenure.config.Settings;
import io.tenure.config.SettingsException;
import io.tenure.protocol.HostPort;
import java.net.BindException;
import java.net.InetAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the listeners that only some nodes have: for Redis clients, and for HTTP. */
final class OptionalPorts {
    private static final Logger LOGGER = LoggerFactory.getLogger(OptionalPorts.class);

    /** Opens a port. */
    @FunctionalInterface
    interface Port {
        void open(HostPort address) throws BindException;
    }

    private OptionalPorts() {}

    /**
     * Whether it listens.
     *
     * @param key the setting that names the port
     * @param isOptional whether the node goes on without it
     * @throws SettingsException if it can't listen, and must
     */
    static boolean open(Settings settings, String key, HostPort address, boolean isOptional, Port port) {
        try {
            port.open(address);
        } catch (BindException e) {
            if (isOptional) {
                LOGGER.warn("{}; this node runs without that listener ({})", e.getMessage(), key);
                return false;
            }
            throw AbsentAddressException.refine(
                    settings.source()
                            .refuse(
                                    key,
                                    address.toString(),
                                    e.getMessage(),
                                    "an address of this machine and a free port"),
                    address);
        }
        if (isLoopback(address)) {
            LOGGER.info("listens on {} ({})", address, key);
        } else {
            LOGGER.warn(
                    "listens on {} ({}) without passwords or TLS: anyone who can"
                            + " reach this port can read, write and delete every key",
                    address,
                    key);
        }
        return true;
    }

    /** Looks a name up. */
    static boolean isLoopback(HostPort address) {
        InetAddress host = address.resolve().getAddress();
        return host != null && host.isLoopbackAddress();
    }
}
