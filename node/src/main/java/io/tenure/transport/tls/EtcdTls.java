package io.tenure.transport.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.tenure.protocol.tls.Authorities;
import io.tenure.protocol.tls.CertificateName;
import io.tenure.protocol.tls.TlsFileException;
import io.tenure.protocol.tls.TlsKeys;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.naming.InvalidNameException;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509TrustManager;

/**
 * TLS for the etcd port, whose clients bring older libraries, and certificates that name no role. A role counts only if
 * the node's own CA has signed it, so etcd's old CA cannot issue one. Immutable.
 */
final class EtcdTls implements X509TrustManager {
    /** Go's client before 3.5.8 and nginx before 1.23.4 offer nothing newer. */
    static final String OLD_PROTOCOL = "TLSv1.2";

    /** Those of TLS 1.2 have forward secrecy and authenticated encryption, like all of TLS 1.3. */
    private static final List<String> CIPHERS = List.of(
            "TLS_AES_128_GCM_SHA256",
            "TLS_AES_256_GCM_SHA384",
            "TLS_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256");

    private final TlsKeys node;
    private final TlsKeys shown;
    private final X509TrustManager ownTrust;
    private final X509TrustManager anyTrust;
    private final X509TrustManager etcdTrust;
    private final SslContext server;

    /** {@code shown} has the port's certificate and further CAs. Without files for the port, it is {@code node}. */
    EtcdTls(TlsKeys node, TlsKeys shown) throws TlsFileException {
        this.node = node;
        this.shown = shown;
        ownTrust = node.trust();
        anyTrust = new TlsKeys(authorities(), List.of(), null).trust();
        etcdTrust = shown.trust();
        try {
            server = SslContextBuilder.forServer(shown.key(), shown.chain())
                    .sslProvider(SslProvider.JDK)
                    .protocols(TlsKeys.PROTOCOL, OLD_PROTOCOL)
                    .ciphers(CIPHERS, SupportedCipherSuiteFilter.INSTANCE)
                    .clientAuth(ClientAuth.OPTIONAL)
                    .sessionCacheSize(TlsKeys.SESSIONS_MAX)
                    .trustManager(this)
                    .build();
        } catch (SSLException e) {
            throw new TlsFileException("the certificates cannot be used for the etcd port: " + e.getMessage(), e);
        }
    }

    TlsKeys shown() {
        return shown;
    }

    List<X509Certificate> authorities() {
        return Stream.concat(node.authorities().stream(), shown.authorities().stream())
                .distinct()
                .toList();
    }

    SSLEngine newEngine() {
        SSLEngine engine = server.newEngine(ByteBufAllocator.DEFAULT);
        engine.setHandshakeApplicationProtocolSelector((_, offered) -> httpVersionOf(offered));
        return engine;
    }

    /** A proxy offers both versions, and may then send gRPC, which needs HTTP/2. An empty name selects none. */
    private static String httpVersionOf(List<String> offered) {
        return offered.contains("h2") ? "h2" : offered.contains("http/1.1") ? "http/1.1" : "";
    }

    /** Checks a client's certificate. */
    void verify(X509Certificate[] chain) throws CertificateException {
        Optional<CertificateName> name = CertificateName.of(chain[0]);
        Authorities.verify(name.isPresent() ? ownTrust : anyTrust, chain, false);
        new Authorities(name.isPresent() ? node.authorities() : authorities()).requireValidNow(chain, false);
        String realm = node.name().orElseThrow().realm();
        if (name.isPresent() && !name.get().realm().equals(realm)) {
            throw new CertificateException(
                    "its certificate belongs to realm " + name.get().realm() + ", not to " + realm);
        }
    }

    /**
     * Whether a chain names no role, and is valid with only the port's own CAs. Any client can append their
     * certificates.
     */
    boolean isOfEtcdCa(X509Certificate[] chain) {
        try {
            Authorities.verify(etcdTrust, chain, false);
            new Authorities(shown.authorities()).requireValidNow(chain, false);
            return CertificateName.of(chain[0]).isEmpty();
        } catch (CertificateException e) {
            return false;
        }
    }

    /** Returns the common name of a certificate; empty if it has none, or several. */
    static Optional<String> commonNameOf(X509Certificate certificate) {
        try {
            List<String> names = new LdapName(
                            certificate.getSubjectX500Principal().getName())
                    .getRdns().stream()
                            .map(part -> part.toAttributes().get("CN"))
                            .filter(Objects::nonNull)
                            .map(EtcdTls::onlyValueOf)
                            .toList();
            return names.size() == 1 ? Optional.of(names.get(0)) : Optional.empty();
        } catch (InvalidNameException e) {
            return Optional.empty();
        }
    }

    private static String onlyValueOf(Attribute attribute) {
        try {
            return attribute.size() == 1 && attribute.get() instanceof String text ? text : "";
        } catch (NamingException e) {
            throw new IllegalStateException("the attribute is in memory", e);
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        verify(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw new CertificateException("the etcd port opens no connections");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return anyTrust.getAcceptedIssuers();
    }
}
