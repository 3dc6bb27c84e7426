package io.tenure.server.certs;

import java.util.List;

/**
 * The certificates that a directory should contain, in addition to those of the CA, root and monitor.
 *
 * @param realm the realm that the certificates name, or an empty string for the realm of the CA in the directory
 * @param nodes for each node certificate, a host name, a wildcard name or an IP address
 * @param extraNames further names or addresses that each of these node certificates is valid for
 * @param users the users that get a certificate
 * @param days how long a new certificate is valid, from 1 to {@link #DAYS_MAX}. It never outlasts its CA.
 * @param renews whether existing certificates are replaced. Without nodes and users, this applies to all in the
 *     directory.
 */
public record CertsRequest(
        String realm, List<String> nodes, List<String> extraNames, List<String> users, int days, boolean renews) {
    /** Two years. Apple's systems reject server certificates that are valid for more than 825 days. */
    public static final int DAYS_DEFAULT = 730;

    /** About 100 years. */
    public static final int DAYS_MAX = 36_500;

    /** Copies the lists. */
    public CertsRequest {
        nodes = List.copyOf(nodes);
        extraNames = List.copyOf(extraNames);
        users = List.copyOf(users);
    }

    /** Returns a request for node certificates of the default validity, which keeps those that exist. */
    public static CertsRequest forNodes(String realm, List<String> nodes, List<String> extraNames) {
        return new CertsRequest(realm, nodes, extraNames, List.of(), DAYS_DEFAULT, false);
    }
}
