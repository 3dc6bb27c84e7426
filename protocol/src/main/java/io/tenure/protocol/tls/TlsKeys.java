package io.tenure.protocol.tls;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The contents of {@link TlsFiles}.
 *
 * @param chain empty for a client without a certificate
 * @param key null if {@code chain} is empty
 */
public record TlsKeys(List<X509Certificate> authorities, List<X509Certificate> chain, PrivateKey key) {
    /** The version of TLS that Tenure speaks. Only the etcd port also accepts an older one. */
    public static final String PROTOCOL = "TLSv1.3";

    /** The sessions that a server remembers for resumption. Anybody can add one, and the JDK would keep 20,480. */
    public static final int SESSIONS_MAX = 1_024;

    /** The name in this side's own certificate. */
    public Optional<CertificateName> name() {
        return chain.stream().findFirst().flatMap(CertificateName::of);
    }

    /** Checks the dates of the CAs that follow this side's own certificate, which was read from {@code file}. */
    public void requireValidIntermediates(Path file) throws TlsFileException {
        for (X509Certificate each : chain.subList(1, chain.size())) {
            Optional<String> wrong = Authorities.wrongWithDates(each);
            if (wrong.isPresent()) {
                throw new TlsFileException(file + " includes the CA " + each.getSubjectX500Principal() + ", which "
                        + wrong.get() + "; replace it there, or issue a new certificate");
            }
        }
    }

    /** Verifies certificates against {@link #authorities}, whose own dates only {@link Authorities} checks. */
    public X509ExtendedTrustManager trust() {
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (int i = 0; i < authorities.size(); i++) {
                store.setCertificateEntry("ca" + i, authorities.get(i));
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(store);
            return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("every JVM must be able to verify certificates", e);
        }
    }

    /**
     * Returns a context for connecting. It checks the host name, the role "node", and the realm if this side has one.
     */
    public SslContext clientContext() throws TlsFileException {
        boolean wantsJdk = "jdk".equalsIgnoreCase(System.getProperty(CommonKeys.PROVIDER_PROPERTY));
        return !wantsJdk && CommonKeys.cover(this) ? CommonKeys.announcedBy(peerContext()) : peerContext();
    }

    /**
     * Like {@link #clientContext}, but it never announces {@link CommonKeys}. Nodes have few connections to each other,
     * which carry enough data for key updates. The JDK sends those in bursts (JDK-8329548) that BoringSSL refuses.
     */
    public SslContext peerContext() throws TlsFileException {
        SslContextBuilder builder = SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .protocols(PROTOCOL)
                .endpointIdentificationAlgorithm("HTTPS")
                .trustManager(new RoleTrust(this));
        try {
            return (key == null ? builder : builder.keyManager(key, chain)).build();
        } catch (SSLException e) {
            throw new TlsFileException("the certificates cannot be used for TLS: " + e.getMessage(), e);
        }
    }

    /**
     * Returns a context for accepting. A client need not show a certificate; if it does, that must name a role in this
     * side's realm.
     */
    public SslContext serverContext() throws TlsFileException {
        return serverContext(SslProvider.JDK);
    }

    /** Like {@link #serverContext()}. The caller must release a context that counts references. */
    public SslContext serverContext(SslProvider provider) throws TlsFileException {
        try {
            return SslContextBuilder.forServer(key, chain)
                    .sslProvider(provider)
                    .protocols(PROTOCOL)
                    .clientAuth(ClientAuth.OPTIONAL)
                    .sessionCacheSize(SESSIONS_MAX)
                    .trustManager(new RoleTrust(this))
                    .build();
        } catch (SSLException e) {
            throw new TlsFileException("the certificates cannot be used for TLS: " + e.getMessage(), e);
        }
    }

    @Override
    public String toString() {
        return "TlsKeys[" + name().map(CertificateName::toUri).orElse("no certificate") + "]";
    }
}
