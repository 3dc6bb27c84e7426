package io.tenure.transport.tls;

import io.netty.channel.Channel;
import io.tenure.protocol.NamedNumbers;
import io.tenure.protocol.proto.NodeStatus;
import io.tenure.protocol.tls.CertificateName;
import java.security.cert.X509Certificate;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * When the certificates of connected clients expire. They are kept in order, because a status request runs on the
 * network thread and must not search thousands of connections. Thread-safe.
 */
public final class ClientCertificates {
    /**
     * The expiry of a certificate, or of an intermediate CA that was shown with it and expires earlier.
     *
     * @param user the user's name, or "root" or "monitor"
     */
    public record Expiry(long epochSeconds, String user) {}

    /** The number of open connections with each expiry. */
    private final NavigableMap<Expiry, Integer> connections =
            new TreeMap<>(Comparator.comparingLong(Expiry::epochSeconds).thenComparing(Expiry::user));

    ClientCertificates() {}

    /** Counts a verified chain until its connection closes. Nodes are left out, because each reports its own. */
    void track(Channel channel, List<X509Certificate> chain) {
        CertificateName name = CertificateName.of(chain.get(0)).orElse(null);
        if (name == null || name.role() != CertificateName.Role.NODE) {
            String user = name == null
                    ? EtcdTls.commonNameOf(chain.get(0))
                            .filter(common -> CertificateName.wrongWithUser(common) == null)
                            .orElse("unknown")
                    : name.user().isEmpty() ? name.role().name().toLowerCase(Locale.ROOT) : name.user();
            Expiry expiry = new Expiry(NodeKeys.earliestExpiry(chain).getEpochSecond(), user);
            count(expiry, 1);
            channel.closeFuture().addListener(closed -> count(expiry, -1));
        }
    }

    private synchronized void count(Expiry expiry, int change) {
        if (connections.merge(expiry, change, Integer::sum) == 0) {
            connections.remove(expiry);
        }
    }

    /** Returns the earliest expiry, or empty if no connected client has shown a certificate. */
    public synchronized Optional<Expiry> earliest() {
        return Optional.ofNullable(connections.firstEntry()).map(Map.Entry::getKey);
    }

    /** Adds the earliest expiry to a status. */
    public void addTo(NodeStatus.Builder status) {
        earliest()
                .ifPresent(expiry -> status.addNumbersBuilder()
                        .setName(NamedNumbers.CLIENT_CERTIFICATE_EXPIRES_SECONDS_OF + expiry.user())
                        .setValue(expiry.epochSeconds()));
    }
}
