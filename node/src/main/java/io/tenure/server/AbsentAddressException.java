package io.tenure.server;

import io.tenure.config.SettingsException;
import io.tenure.protocol.HostPort;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;

/**
 * An address to listen on that this machine does not have, or a name that does not resolve. At boot that may pass by itself, as
 * networks and name services come up when they like; so the exit code tells it from settings that stay wrong.
 */
public final class AbsentAddressException extends SettingsException {
    private static final long serialVersionUID = 1;

    private AbsentAddressException(SettingsException refused) {
        super(refused.getMessage());
        initCause(refused);
    }

    /** The complaint of an address that could not be bound, as one of this kind if it is absent. */
    static SettingsException refine(SettingsException refused, HostPort address) {
        return isAbsent(address.resolve()) ? new AbsentAddressException(refused) : refused;
    }

    private static boolean isAbsent(InetSocketAddress address) {
        if (address.isUnresolved()) {
            return true;
        }
        InetAddress host = address.getAddress();
        try {
            // All of 127.0.0.0/8 can be bound, but only one of them is listed.
            return !host.isAnyLocalAddress()
                    && !host.isLoopbackAddress()
                    && NetworkInterface.getByInetAddress(host) == null;
        } catch (SocketException e) {
            return false; // who can't tell does not promise that it passes
        }
    }
}
