package io.tenure.server;

import io.tenure.config.SettingsException;
import io.tenure.protocol.HostPort;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;

/**
 * A listen address does not exist on this machine, or its name does not resolve. At boot this may be temporary, until
 * the network or DNS is up, so it has a different exit code than invalid settings.
 */
public final class AbsentAddressException extends SettingsException {
    private static final long serialVersionUID = 1;

    private AbsentAddressException(SettingsException refused) {
        super(refused.getMessage());
        initCause(refused);
    }

    /** Converts a bind error to this exception if the address does not exist on this machine. */
    public static SettingsException refine(SettingsException refused, HostPort address) {
        return isAbsent(address.resolve()) ? new AbsentAddressException(refused) : refused;
    }

    private static boolean isAbsent(InetSocketAddress address) {
        if (address.isUnresolved()) {
            return true;
        }
        InetAddress host = address.getAddress();
        try {
            // Treat all loopback addresses as present: all of 127.0.0.0/8 can be bound, but interfaces list only one.
            return !host.isAnyLocalAddress()
                    && !host.isLoopbackAddress()
                    && NetworkInterface.getByInetAddress(host) == null;
        } catch (SocketException e) {
            return false; // The cause is unknown, so do not report it as temporary.
        }
    }
}
