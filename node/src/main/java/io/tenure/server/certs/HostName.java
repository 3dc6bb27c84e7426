package io.tenure.server.certs;

import io.tenure.protocol.OneLine;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * A DNS name or an IP address for which a node's certificate is valid.
 *
 * @param text in the form in which the JDK reports it from a certificate, so that equal names are equal
 */
record HostName(boolean isAddress, String text) {
    private static final int CHARS_MAX = 253;
    private static final String OCTET = "(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])";
    private static final String LABEL = "[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?";
    private static final Pattern DNS_NAME = Pattern.compile("(\\*\\.)?" + LABEL + "(\\." + LABEL + ")*");

    /** Parses a DNS name or an IP address, without a DNS lookup. */
    static HostName parse(String typed) {
        InetAddress address = literal(typed);
        if (address != null && address.isAnyLocalAddress()) {
            throw invalid(typed, "use the name or address that other machines connect to");
        }
        if (address != null) {
            return new HostName(true, address.getHostAddress());
        }
        if (typed.matches("([^:]+|\\[.*]):[0-9]+")) {
            throw invalid(typed, "omit the port");
        }
        String name = typed.toLowerCase(Locale.ROOT);
        if (name.length() > CHARS_MAX || !DNS_NAME.matcher(name).matches() || name.matches("[0-9.]+")) {
            throw invalid(
                    typed,
                    "use an IP address, or a DNS name of letters, digits, dashes and dots that may begin with \"*.\"");
        }
        return new HostName(false, name);
    }

    /** Returns null unless the text is an IP address. The JDK looks up neither of these two forms. */
    private static InetAddress literal(String text) {
        boolean isIpv6 = text.matches("\\[?[0-9A-Fa-f]*:[0-9A-Fa-f:.]*]?");
        if (!isIpv6 && !text.matches(OCTET + "(\\." + OCTET + "){3}")) {
            return null;
        }
        try {
            return InetAddress.getByName(isIpv6 && !text.startsWith("[") ? "[" + text + "]" : text);
        } catch (UnknownHostException e) {
            return null;
        }
    }

    private static CertsException invalid(String typed, String advice) {
        return new CertsException("\"" + OneLine.of(typed, CHARS_MAX) + "\" is not a valid host; " + advice);
    }

    /** The name as keytool takes it in a list of subject alternative names. */
    String forKeytool() {
        return (isAddress ? "ip:" : "dns:") + text;
    }

    @Override
    public String toString() {
        return text;
    }
}
