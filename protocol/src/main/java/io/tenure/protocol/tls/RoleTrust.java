package io.tenure.protocol.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Trusts only certificates that name a role in this side's realm, because a CA may serve other programs and clusters
 * too. A server must be a node, so that a user's certificate cannot pose as one.
 */
final class RoleTrust extends X509ExtendedTrustManager {
    private final X509ExtendedTrustManager trust;
    private final Authorities authorities;
    private final Optional<String> realm;

    RoleTrust(TlsKeys keys) {
        trust = keys.trust();
        authorities = new Authorities(keys.authorities());
        realm = keys.name().map(CertificateName::realm);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        trust.checkServerTrusted(chain, authType, engine);
        authorities.requireValidNow(chain, true);
        CertificateName name = CertificateName.of(chain[0])
                .filter(found -> found.role() == CertificateName.Role.NODE)
                .orElseThrow(() -> new CertificateException(
                        "its certificate is not that of a node: it lacks the URI urn:tenure:REALM:node"));
        requireRealm(name);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        trust.checkClientTrusted(chain, authType, engine);
        authorities.requireValidNow(chain, false);
        requireRealm(
                CertificateName.of(chain[0])
                        .orElseThrow(
                                () -> new CertificateException(
                                        "its certificate names no role, or several: it needs one URI such as urn:tenure:REALM:user:NAME")));
    }

    private void requireRealm(CertificateName name) throws CertificateException {
        if (realm.isPresent() && !realm.get().equals(name.realm())) {
            throw new CertificateException(
                    "its certificate belongs to realm " + name.realm() + ", not to " + realm.get());
        }
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return trust.getAcceptedIssuers();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        throw unused();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw unused();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        throw unused();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw unused();
    }

    private static CertificateException unused() {
        return new CertificateException("only connections of Netty can be verified");
    }
}
