package io.tenure.transport.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.tenure.protocol.tls.Authorities;
import io.tenure.protocol.tls.CertificateName;
import io.tenure.protocol.tls.RevocationFile;
import io.tenure.protocol.tls.Revocations;
import io.tenure.protocol.tls.TlsFileException;
import io.tenure.protocol.tls.TlsFiles;
import io.tenure.protocol.tls.TlsKeys;
import java.security.cert.CertificateException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509TrustManager;

/** One version of a node's certificate files, which is known to work. Immutable. */
public final class NodeKeys {
    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
    private static final int DIGITAL_SIGNATURE_BIT = 0;
    private static final Set<Integer> DNS_AND_IP_NAME_TYPES = Set.of(2, 7);

    /**
     * The files of a node, and what they must be fit for.
     *
     * @param hosts the hosts at which others reach the node
     * @param etcdFiles the certificate that the etcd port shows instead, and further CAs for its clients
     * @param crl the file with the revocation lists
     */
    public record Source(
            TlsFiles files,
            String realm,
            List<String> hosts,
            Optional<TlsFiles> etcdFiles,
            Optional<RevocationFile> crl) {
        /** For a node that has only its own three files. */
        public Source(TlsFiles files, String realm, List<String> hosts) {
            this(files, realm, hosts, Optional.empty(), Optional.empty());
        }
    }

    private final TlsKeys keys;
    private final X509TrustManager trust;
    private final Authorities authorities;

    /** The CA of the node's own certificate. It is empty if the CA file has that certificate itself. */
    private final Optional<X509Certificate> issuer;

    private final SslContext server;
    private final SslContext client;
    private final EtcdTls etcd;

    private NodeKeys(TlsKeys keys, TlsKeys ofEtcd) throws TlsFileException {
        this.keys = keys;
        trust = keys.trust();
        authorities = new Authorities(keys.authorities());
        issuer = authorities.issuerOf(keys.chain());
        server = keys.serverContext();
        client = keys.peerContext();
        etcd = new EtcdTls(keys, ofEtcd);
    }

    /**
     * Reads the files, and checks everything that a peer or client will check. It blocks. If the clock is behind a
     * certificate, the cause of the error is a {@link CertificateNotYetValidException}.
     */
    public static NodeKeys load(Source source) throws TlsFileException {
        TlsKeys read = source.files().load();
        TlsKeys ofEtcd = readForEtcd(source, read, List.of());
        try {
            return of(source, read, ofEtcd);
        } catch (TlsFileException e) {
            throw isNotYetValid(read) ? new TlsFileException(e.getMessage(), new CertificateNotYetValidException()) : e;
        }
    }

    /** The certificate {@code inUse} may have expired, which must not prevent the renewal of the node's own. */
    private static TlsKeys readForEtcd(Source source, TlsKeys ofNode, List<X509Certificate> inUse)
            throws TlsFileException {
        if (source.etcdFiles().isEmpty()) {
            return ofNode;
        }
        TlsKeys read = source.etcdFiles().get().load();
        if (!read.chain().equals(inUse)) {
            requireValidNow(source.etcdFiles().get(), read);
        }
        return read;
    }

    private static boolean isNotYetValid(TlsKeys keys) {
        return Stream.concat(keys.chain().stream(), new Authorities(keys.authorities()).issuerOf(keys.chain()).stream())
                .anyMatch(each -> Instant.now().isBefore(each.getNotBefore().toInstant()));
    }

    private static NodeKeys of(Source source, TlsKeys read, TlsKeys ofEtcd) throws TlsFileException {
        requireValidNow(source.files(), read);
        requireNodeOf(source, read);
        requireUsages(source.files(), read.chain().get(0));
        NodeKeys loaded = new NodeKeys(read, ofEtcd);
        loaded.requireTrusted(source.files());
        for (String host : source.hosts()) {
            loaded.requireHandshake(source.files(), host);
        }
        return loaded;
    }

    /** Like {@link #load}, but returns this object if the contents of the files are the same. */
    NodeKeys reload(Source source) throws TlsFileException {
        TlsKeys read = source.files().load();
        TlsKeys ofEtcd = readForEtcd(source, read, etcd.shown().chain());
        // A new CA must be trusted before its certificates arrive, also if the old CA has expired meanwhile.
        boolean addsAuthority = !read.equals(keys)
                && read.equals(new TlsKeys(read.authorities(), keys.chain(), keys.key()))
                && read.authorities().containsAll(keys.authorities());
        if (addsAuthority && whyOutOfDate().isPresent()) {
            return new NodeKeys(read, ofEtcd);
        }
        requireValidNow(source.files(), read);
        return read.equals(keys) && ofEtcd.equals(etcd.shown()) ? this : of(source, read, ofEtcd);
    }

    /** When the node's certificate expires, or an intermediate one or that of the etcd port if that is earlier. */
    public Instant certificateExpiry() {
        return earliestExpiry(Stream.concat(keys.chain().stream(), etcd.shown().chain().stream())
                .toList());
    }

    /** When the first certificate of the CA files expires. */
    public Instant caExpiry() {
        return earliestExpiry(etcd.authorities());
    }

    /**
     * Returns an explanation if the node's certificate or its CA has expired or is not valid yet. It only compares
     * dates, so it is quick.
     */
    public Optional<String> whyOutOfDate() {
        return keys.chain().stream()
                .flatMap(each -> Authorities.wrongWithDates(each).stream())
                .findFirst()
                .or(() -> issuer.flatMap(Authorities::wrongWithDates).map(wrong -> "is from a CA that " + wrong))
                .map(wrong -> "the node's certificate " + wrong);
    }

    /** Reads the revocation lists, which any CA in these files may have signed. It blocks. */
    Revocations readRevocations(Source source) throws TlsFileException {
        if (source.crl().isEmpty()) {
            return Revocations.NONE;
        }
        List<X509Certificate> signers = Stream.of(
                        etcd.authorities(), keys.chain(), etcd.shown().chain())
                .flatMap(List::stream)
                .toList();
        return source.crl().get().read(signers);
    }

    /** Returns an explanation if these lists revoke the node's own certificate. */
    Optional<String> whyRevokedBy(Revocations lists) {
        return lists.wrongWith(keys.chain(), etcd.authorities()).map(wrong -> "the node's certificate " + wrong);
    }

    TlsKeys contents() {
        return keys;
    }

    boolean hasSameCertificate(NodeKeys other) {
        return keys.chain().equals(other.keys.chain());
    }

    boolean trustsAllAuthoritiesOf(NodeKeys other) {
        return keys.authorities().containsAll(other.keys.authorities())
                && etcd.shown().authorities().containsAll(other.etcd.shown().authorities());
    }

    EtcdTls etcd() {
        return etcd;
    }

    SSLEngine newServerEngine() {
        return server.newEngine(ByteBufAllocator.DEFAULT);
    }

    SSLEngine newClientEngine(String host, int port) {
        return client.newEngine(ByteBufAllocator.DEFAULT, host, port);
    }

    /** Checks that a certificate is valid now, and is signed by a trusted CA that is also valid now. */
    void verify(X509Certificate[] chain, boolean isOfServer) throws CertificateException {
        Authorities.verify(trust, chain, isOfServer);
        authorities.requireValidNow(chain, isOfServer);
    }

    static Instant earliestExpiry(List<X509Certificate> certificates) {
        return certificates.stream()
                .map(NodeKeys::expiryOf)
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    private static Instant expiryOf(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }

    private static void requireValidNow(TlsFiles files, TlsKeys keys) throws TlsFileException {
        Instant now = Instant.now();
        Instant begin = keys.chain().get(0).getNotBefore().toInstant();
        Instant end = expiryOf(keys.chain().get(0));
        if (now.isAfter(end)) {
            throw new TlsFileException(files.certificate() + " expired at " + end + "; issue a new certificate");
        }
        if (now.isBefore(begin)) {
            throw new TlsFileException(files.certificate() + " is not valid before " + begin
                    + "; check the clocks of this machine and of the issuer");
        }
        keys.requireValidIntermediates(files.certificate());
        Optional<String> wrong =
                new Authorities(keys.authorities()).issuerOf(keys.chain()).flatMap(Authorities::wrongWithDates);
        if (wrong.isPresent()) {
            throw new TlsFileException(files.certificate() + " is from a CA that " + wrong.get()
                    + "; check the clock, or add a valid CA to " + files.ca() + " and issue a new certificate with it");
        }
    }

    private static void requireNodeOf(Source source, TlsKeys keys) throws TlsFileException {
        String needed = new CertificateName(source.realm(), CertificateName.Role.NODE, "").toUri();
        String file = String.valueOf(source.files().certificate());
        CertificateName name = keys.name()
                .orElseThrow(() ->
                        new TlsFileException(file + " names no role, or several; issue a certificate that has the URI "
                                + needed + " among its subject alternative names"));
        if (name.role() != CertificateName.Role.NODE) {
            throw new TlsFileException(file + " is not a node's certificate, but that of " + name.toUri()
                    + "; use a certificate for " + needed);
        }
        if (!name.realm().equals(source.realm())) {
            throw new TlsFileException(file + " belongs to realm " + name.realm() + ", but this node's realm is "
                    + source.realm() + "; set security.realm: " + name.realm()
                    + " if it is the right certificate, for example after a restore");
        }
    }

    private static void requireUsages(TlsFiles files, X509Certificate certificate) throws TlsFileException {
        List<String> extended;
        try {
            extended = certificate.getExtendedKeyUsage();
        } catch (CertificateParsingException e) {
            throw new TlsFileException(files.certificate() + " has an invalid extended key usage; issue it again", e);
        }
        boolean[] usage = certificate.getKeyUsage();
        String missing = usage != null && !usage[DIGITAL_SIGNATURE_BIT]
                ? "digitalSignature"
                : extended != null && !extended.contains(SERVER_AUTH)
                        ? "serverAuth"
                        : extended != null && !extended.contains(CLIENT_AUTH) ? "clientAuth" : null;
        if (missing != null) {
            throw new TlsFileException(
                    files.certificate() + " lacks the key usage " + missing
                            + "; a node both accepts and opens connections, so issue it with digitalSignature, serverAuth and clientAuth");
        }
    }

    private void requireTrusted(TlsFiles files) throws TlsFileException {
        try {
            verify(keys.chain().toArray(X509Certificate[]::new), true);
        } catch (CertificateException e) {
            if (issuer.isPresent()) {
                throw new TlsFileException(
                        files.certificate() + " is signed by a CA in " + files.ca()
                                + ", but Java refuses it: " + (e.getCause() == null ? e : e.getCause()).getMessage()
                                + "; issue a new certificate",
                        e);
            }
            throw new TlsFileException(
                    files.certificate() + " is not signed by a CA in " + files.ca() + "; its issuer is "
                            + keys.chain().get(0).getIssuerX500Principal()
                            + ". Add that CA to the CA file, or append the intermediate certificates to the certificate file",
                    e);
        }
    }

    /**
     * Checks that the certificate matches the host by running a handshake, because the JDK has no other public way to
     * do that.
     */
    private void requireHandshake(TlsFiles files, String host) throws TlsFileException {
        try {
            new MemoryConnection(this, host).close();
        } catch (SSLException e) {
            boolean isName = String.valueOf(e.getMessage()).matches(".*No (subject alternative|name matching).*");
            throw new TlsFileException(
                    files.certificate()
                            + (isName
                                    ? " is not valid for " + host
                                            + ", at which others reach this node; it is valid for " + hostNames()
                                            + ". Issue a certificate for that host, or change the node's addresses"
                                    : " cannot be used for TLS with host " + host + ": " + e.getMessage()),
                    e);
        }
    }

    private String hostNames() {
        try {
            String names = keys.chain().get(0).getSubjectAlternativeNames().stream()
                    .filter(name -> DNS_AND_IP_NAME_TYPES.contains(name.get(0)))
                    .map(name -> name.get(1).toString())
                    .collect(Collectors.joining(", "));
            return names.isEmpty() ? "no host" : names;
        } catch (CertificateParsingException e) {
            throw new IllegalStateException("the role was read from the same names", e);
        }
    }
}
