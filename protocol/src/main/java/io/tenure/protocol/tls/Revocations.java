package io.tenure.protocol.tls;

import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The certificate revocation lists (CRLs) of a file. Their dates are ignored, as in etcd: a list that nobody has
 * renewed must neither admit its certificates again nor stop the cluster. The JDK's own check would refuse every
 * certificate whose CA has no current list. Immutable.
 */
public record Revocations(List<SignedList> lists) {
    public static final Revocations NONE = new Revocations(List.of());

    /** A list, and the CA that has signed it. */
    public record SignedList(X509CRL list, X509Certificate signer) {
        /** Two CAs can have the same name and give the same serial number, so the signature decides. */
        boolean revokes(X509Certificate certificate) {
            return list.isRevoked(certificate) && Authorities.hasSigned(signer, certificate);
        }
    }

    /**
     * Returns "is revoked" and a serial number if a list has a certificate of the chain, or a CA above it.
     *
     * @param authorities the trusted CAs, which a client need not show, although they may be revoked intermediate ones
     */
    public Optional<String> wrongWith(List<X509Certificate> chain, List<X509Certificate> authorities) {
        if (lists.isEmpty()) {
            return Optional.empty();
        }
        List<X509Certificate> path = new ArrayList<>(chain);
        for (int i = 0; i < path.size(); i++) {
            X509Certificate next = path.get(i);
            if (lists.stream().anyMatch(list -> list.revokes(next))) {
                return Optional.of((i == 0 ? "is revoked" : "is from a CA that is revoked") + " (serial number "
                        + next.getSerialNumber().toString(16) + ")");
            }
            for (X509Certificate ca : authorities) {
                if (!path.contains(ca) && Authorities.hasSigned(ca, next)) {
                    path.add(ca);
                }
            }
        }
        return Optional.empty();
    }
}
