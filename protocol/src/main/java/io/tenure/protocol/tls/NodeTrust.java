package io.tenure.protocol.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/** Trusts only servers with a node certificate, so that a user's certificate from the same CA cannot pose as a node. */
final class NodeTrust extends X509ExtendedTrustManager {
    private final X509ExtendedTrustManager authorities;
    private final Optional<String> realm;

    NodeTrust(X509ExtendedTrustManager authorities, Optional<String> realm) {
        this.authorities = authorities;
        this.realm = realm;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        authorities.checkServerTrusted(chain, authType, engine);
        CertificateName name = CertificateName.of(chain[0])
                .filter(found -> found.role() == CertificateName.Role.NODE)
                .orElseThrow(() -> new CertificateException(
                        "its certificate is not that of a node: it lacks the URI urn:tenure:REALM:node"));
        if (realm.isPresent() && !realm.get().equals(name.realm())) {
            throw new CertificateException(
                    "its certificate belongs to realm " + name.realm() + ", not to " + realm.get());
        }
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return authorities.getAcceptedIssuers();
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
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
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
        return new CertificateException("only connections that Netty opens can be verified");
    }
}
