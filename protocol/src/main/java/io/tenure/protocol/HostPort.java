package io.tenure.protocol;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * A host, by name or address, and a port. The {@link Resolver} looks a name up for each connection.
 *
 * @param port 0 only where a free port is to be chosen
 */
public record HostPort(String host, int port) {
    private static final int CHARS_MAX = 300;

    /** Validates the host and the port. */
    public HostPort {
        if (host.isBlank()) {
            throw new IllegalArgumentException("a host must not be empty");
        }
        if (port < 0 || port > 65_535) {
            throw new IllegalArgumentException("port " + port + " is not in 0..65535");
        }
    }

    /**
     * Parses {@code host:port}; an IPv6 address stands in brackets.
     *
     * @throws IllegalArgumentException whose message quotes the text and says what is wrong
     */
    public static HostPort parse(String text) {
        if (text.contains("://")) {
            throw new IllegalArgumentException("\"" + text + "\" is a URL; write only host:port");
        }
        int colon = text.lastIndexOf(':');
        if (colon < 0) {
            throw new IllegalArgumentException("\"" + text + "\" has no port; write host:port");
        }
        String host = text.substring(0, colon);
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        } else if (host.indexOf(':') >= 0) {
            boolean isList = host.strip().chars().anyMatch(c -> c == ';' || c == ',' || Character.isWhitespace(c));
            String problem = isList
                    ? "is not one address; in a list, separate the addresses with commas"
                    : "is ambiguous; write an IPv6 address as [address]:port";
            throw new IllegalArgumentException("\"" + text + "\" " + problem);
        }
        if (host.isBlank()) {
            throw new IllegalArgumentException("\"" + text + "\" has no host; write host:port");
        }
        return new HostPort(host, parsePort(text, text.substring(colon + 1)));
    }

    /** Whether {@link #parse} accepts the text, and one can connect to its port. */
    public static boolean isDialable(String text) {
        try {
            return text.length() <= CHARS_MAX && parse(text).port() > 0;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private static int parsePort(String text, String digits) {
        if (digits.isEmpty() || digits.length() > 5 || !digits.chars().allMatch(c -> c >= '0' && c <= '9')) {
            throw new IllegalArgumentException("\"" + text + "\" has no valid port; it is a number in 0..65535");
        }
        int port = Integer.parseInt(digits);
        if (port > 65_535) {
            throw new IllegalArgumentException("\"" + text + "\" has no valid port; it is a number in 0..65535");
        }
        return port;
    }

    /**
     * Returns the first address of the host, or an unresolved one. This may block, so do not call it on an event loop.
     */
    public InetSocketAddress resolve() {
        return resolveAll().stream().findFirst().orElseGet(() -> InetSocketAddress.createUnresolved(host, port));
    }

    /** Like {@link #resolve}, but returns all addresses, or none. */
    public List<InetSocketAddress> resolveAll() {
        return Resolver.ofProcess().await(this).addresses();
    }

    /**
     * Returns whether the host is a loopback address or {@code localhost}. No other name counts, because many systems
     * resolve their own public name to a loopback address.
     */
    public boolean namesLoopback() {
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
        return literal == null ? host.equalsIgnoreCase("localhost") : literal.isLoopbackAddress();
    }

    /** Returns the form that {@link #parse} accepts. */
    @Override
    public String toString() {
        return host.indexOf(':') >= 0 ? "[" + host + "]:" + port : host + ":" + port;
    }
}
