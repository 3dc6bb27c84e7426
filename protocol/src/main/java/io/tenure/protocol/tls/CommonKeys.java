package io.tenure.protocol.tls;

import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.SslContext;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.security.interfaces.RSAKey;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/**
 * The key types that both the JDK and BoringSSL support. A node must choose between the two before it sees the client's
 * certificate, so a client announces in its first message that it will show no other type. Such a client must also
 * expect no response after it has closed its side.
 */
public final class CommonKeys {
    /** The announcement, which is a protocol name for ALPN (RFC 7301). No node selects it. */
    public static final String ANNOUNCEMENT = "tenure-common-keys";

    /** The system property whose value "jdk" turns off BoringSSL in a node, and the announcement in a client. */
    public static final String PROVIDER_PROPERTY = "tenure.tls.provider";

    private static final Set<Integer> CURVE_BITS = Set.of(256, 384);
    private static final Set<Integer> RSA_BITS = Set.of(2048, 3072, 4096);
    private static final Set<String> SIGNATURES =
            Set.of("SHA256withECDSA", "SHA384withECDSA", "SHA256withRSA", "SHA384withRSA", "SHA512withRSA");

    private CommonKeys() {}

    /** Returns whether this side's own certificates, if it has any, and their CAs use only these types. */
    public static boolean cover(TlsKeys keys) {
        for (X509Certificate own : keys.chain()) {
            Stream<X509Certificate> issuers = keys.authorities().stream()
                    .filter(ca -> ca.getSubjectX500Principal().equals(own.getIssuerX500Principal()));
            if (!hasCommonKey(own)
                    || !SIGNATURES.contains(own.getSigAlgName())
                    || !issuers.allMatch(CommonKeys::hasCommonKey)) {
                return false;
            }
        }
        return true;
    }

    private static boolean hasCommonKey(X509Certificate certificate) {
        PublicKey key = certificate.getPublicKey();
        if (key instanceof ECKey ec) {
            return CURVE_BITS.contains(ec.getParams().getOrder().bitLength());
        }
        return key instanceof RSAKey rsa
                && key.getAlgorithm().equals("RSA")
                && RSA_BITS.contains(rsa.getModulus().bitLength());
    }

    static SslContext announcedBy(SslContext client) {
        return new DelegatingSslContext(client) {
            @Override
            protected void initEngine(SSLEngine engine) {
                SSLParameters parameters = engine.getSSLParameters();
                parameters.setApplicationProtocols(new String[] {ANNOUNCEMENT});
                engine.setSSLParameters(parameters);
            }
        };
    }
}
