package io.tenure.protocol.tls;

import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CRLException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** A file with one or more certificate revocation lists, in PEM or DER. It has at most 1 MiB. */
public record RevocationFile(Path file) {
    /** Reads the lists, each of which one of {@code signers} must have signed. It blocks. */
    public Revocations read(List<X509Certificate> signers) throws TlsFileException {
        List<Revocations.SignedList> lists = new ArrayList<>();
        for (X509CRL list : parse()) {
            String described = file + " has a revocation list of " + list.getIssuerX500Principal();
            X509Certificate signer = signers.stream()
                    .filter(ca -> hasSigned(ca, list))
                    .findFirst()
                    .orElseThrow(
                            () -> new TlsFileException(
                                    described
                                            + " that no trusted CA has signed; remove that list, or add its CA to the CA file, even if it is an intermediate one"));
            if (isIndirect(list)) {
                throw new TlsFileException(
                        described + " that names certificates of another CA; use that CA's own list");
            }
            lists.add(new Revocations.SignedList(list, signer));
        }
        return new Revocations(List.copyOf(lists));
    }

    /** The JDK would skip whatever it cannot read after the first list, so each list is read by itself. */
    private List<X509CRL> parse() throws TlsFileException {
        CredentialFile contents = CredentialFile.read(file);
        if (contents.mixesPemAndDer()) {
            throw new TlsFileException(
                    file + " mixes PEM and DER; convert each list to PEM with \"openssl crl -inform DER -in LIST\"");
        }
        List<X509CRL> lists = new ArrayList<>();
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            for (byte[] block : contents.blocks("X509 CRL", "revocation list")) {
                ByteArrayInputStream in = new ByteArrayInputStream(block);
                do {
                    lists.add((X509CRL) factory.generateCRL(in));
                } while (in.available() > 0);
            }
        } catch (CertificateException | CRLException | IllegalArgumentException e) {
            throw new TlsFileException(file + " has a damaged or incomplete revocation list; copy the file again", e);
        }
        return lists;
    }

    private static boolean hasSigned(X509Certificate ca, X509CRL list) {
        if (!ca.getSubjectX500Principal().equals(list.getIssuerX500Principal())) {
            return false;
        }
        try {
            list.verify(ca.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    private static boolean isIndirect(X509CRL list) {
        Set<? extends X509CRLEntry> entries = list.getRevokedCertificates();
        return entries != null && entries.stream().anyMatch(entry -> entry.getCertificateIssuer() != null);
    }
}
