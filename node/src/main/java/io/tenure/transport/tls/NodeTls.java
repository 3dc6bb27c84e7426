package io.tenure.transport.tls;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.tenure.protocol.tls.CertificateName;
import io.tenure.protocol.tls.CommonKeys;
import io.tenure.protocol.tls.Dialer;
import io.tenure.protocol.tls.Revocations;
import io.tenure.protocol.tls.TlsFileException;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds TLS to the connections of one node, and reloads its certificates. Its owner supplies the threads. Thread-safe.
 */
public final class NodeTls implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(NodeTls.class);

    /**
     * After a certificate reload, connections to other nodes are closed this far apart, so that a majority stays
     * connected.
     */
    private static final long RECONNECT_PAUSE_MILLIS = 500;

    /** An estimate of the memory that an engine, its session and its ciphers use, on and off the heap. */
    public static final long ENGINE_BYTES = 12 << 10;

    private static final byte[] ANNOUNCEMENT = CommonKeys.ANNOUNCEMENT.getBytes(StandardCharsets.US_ASCII);

    /** So many clients need the CPU for their handshakes, and their requests warm the ciphers too. */
    private static final int WARMUP_CONNECTIONS_MAX = 100;

    /**
     * Whether a node accepts plaintext and dials with TLS, at its current stage of the migration to TLS.
     *
     * @param usesCommonNames whether the etcd port takes the common name of a certificate without a role for a user
     * @param etcdUser the user of the certificates of etcd's CA that name none
     */
    public record Rules(
            boolean acceptsPlaintext, boolean dialsTls, boolean usesCommonNames, Optional<String> etcdUser) {
        /** For a node that takes only roles from certificates. */
        public Rules(boolean acceptsPlaintext, boolean dialsTls) {
            this(acceptsPlaintext, dialsTls, false, Optional.empty());
        }
    }

    /** The ports whose handshakes differ. */
    public enum Port {
        /** It has its own threads. */
        PEERS,
        /** It may use BoringSSL. */
        SDK,
        /** It follows {@link EtcdTls}. */
        ETCD,
        OTHER
    }

    /** The certificate that the other side of an open connection has shown. */
    private record Shown(List<X509Certificate> chain, Port port, boolean isDialed, boolean hasDefaultUser) {
        void verifyWith(NodeKeys keys) throws CertificateException {
            X509Certificate[] certificates = chain.toArray(X509Certificate[]::new);
            if (port == Port.ETCD) {
                keys.etcd().verify(certificates);
                if (hasDefaultUser && !keys.etcd().isOfEtcdCa(certificates)) {
                    throw new CertificateException("its certificate is not signed by a CA in security.etcdCa");
                }
            } else {
                keys.verify(certificates, isDialed);
            }
        }
    }

    private interface Reading<T> {
        T read() throws TlsFileException;
    }

    private interface Check {
        void verify(Shown shown) throws CertificateException;
    }

    private final NodeKeys.Source source;
    private final Rules rules;
    private final TlsProvider provider;
    private final BoringSsl boringSsl = new BoringSsl();
    private final AtomicLong handshakes = new AtomicLong();
    private final Map<Channel, Shown> connections = new ConcurrentHashMap<>();
    private final ClientCertificates clientCertificates = new ClientCertificates();
    private final AtomicInteger plaintextConnections = new AtomicInteger();
    private final AtomicInteger tlsConnections = new AtomicInteger();
    private final ScheduledExecutorService reloads;

    /** Peers have their own queue, so that they never wait behind a burst of clients. */
    private final HandshakeQueue peerSteps = new HandshakeQueue();

    private final HandshakeQueue clientSteps = new HandshakeQueue();

    private volatile NodeKeys keys;
    private volatile Revocations revocations;

    /** Why the lists revoke this node's own certificate. It is kept, so that a health check verifies no signature. */
    private volatile Optional<String> whyRevoked = Optional.empty();

    /** What was wrong at the last reload. Only the reload thread writes it. */
    private volatile List<String> problems = List.of();

    /**
     * Loads the files. It blocks.
     *
     * @param reloads a single thread that may block
     */
    public NodeTls(NodeKeys.Source source, Rules rules, TlsProvider provider, ScheduledExecutorService reloads)
            throws TlsFileException {
        this.source = source;
        this.rules = rules;
        this.reloads = reloads;
        this.provider = provider;
        NodeKeys loaded = NodeKeys.load(source);
        revocations = loaded.readRevocations(source);
        Optional<String> revoked = loaded.whyRevokedBy(revocations);
        if (revoked.isPresent()) {
            throw new TlsFileException(
                    revoked.get() + "; replace " + source.files().certificate());
        }
        use(loaded);
    }

    private void use(NodeKeys next) {
        if (provider != TlsProvider.JDK && next != keys) {
            boringSsl.load(next, source.hosts().get(0));
        }
        keys = next;
    }

    /** From now on, reads the files again at this interval. */
    @SuppressWarnings("FutureReturnValueIgnored") // A reload logs its own failures.
    public void reloadEvery(int millis) {
        reloads.scheduleWithFixedDelay(this::reload, millis, millis, TimeUnit.MILLISECONDS);
    }

    /** Runs the handshakes of the peer port and of outgoing connections, until the thread is interrupted. */
    public void servePeerHandshakes() {
        peerSteps.serve();
    }

    /** Runs the handshakes of the other ports, until the thread is interrupted. Several threads may call it. */
    public void serveClientHandshakes() {
        clientSteps.serve();
    }

    /**
     * Has the JVM compile the ciphers, so that the first large writes do not hold up the event loop. It takes a few
     * seconds of CPU time, unless its thread is interrupted.
     */
    public void warmUp() {
        CipherWarmUp warmUp = CipherWarmUp.ofThisThread();
        warmUp.awaitTurn(ManagementFactory.getRuntimeMXBean().getUptime());
        if (!isWarmUpWanted()) {
            return;
        }
        try (MemoryConnection connection =
                new MemoryConnection(keys, source.hosts().get(0))) {
            warmUp.run(connection::send, this::isWarmUpWanted);
        } catch (SSLException e) {
            LOGGER.warn("the warm-up of TLS failed, so this node may be slow at first: {}", e.getMessage());
        }
    }

    private boolean isWarmUpWanted() {
        return tlsConnections() < WARMUP_CONNECTIONS_MAX
                && !Thread.currentThread().isInterrupted();
    }

    /** The certificates that are in use. */
    public NodeKeys keys() {
        return keys;
    }

    /** Whether the files could not be used when they were last read. */
    public boolean isReloadFailing() {
        return !problems.isEmpty();
    }

    /**
     * Returns an explanation if others must refuse this node's certificate, for its dates or a revocation. It is quick.
     */
    public Optional<String> whyCertificateIsInvalid() {
        return whyRevoked.or(keys::whyOutOfDate);
    }

    public ClientCertificates clientCertificates() {
        return clientCertificates;
    }

    public Rules rules() {
        return rules;
    }

    /** How the node opens connections: in plaintext or with TLS, depending on its stage of the migration to TLS. */
    public Dialer dialer() {
        return rules.dialsTls() ? this::dial : Dialer.PLAINTEXT;
    }

    private void dial(Channel channel, InetSocketAddress address) {
        HandshakeSteps steps = new HandshakeSteps(
                nothing -> keys.newClientEngine(address.getHostString(), address.getPort()),
                chain -> track(channel, chain, Port.PEERS, true));
        channel.pipeline().addLast(new TlsHandshake(steps, peerSteps.of(channel), true));
    }

    /**
     * Returns the handler for the front of an accepted connection. It fires each {@link TlsWait}, and then
     * {@link TlsEstablished} or an {@link SSLException}.
     */
    public ChannelHandler accept(Channel channel, Port port) {
        boolean isPeerPort = port == Port.PEERS;
        if (!isPeerPort) {
            tlsConnections.incrementAndGet();
            channel.closeFuture().addListener(closed -> tlsConnections.decrementAndGet());
        }
        HandshakeSteps steps =
                new HandshakeSteps(hello -> newServerEngine(hello, port), chain -> track(channel, chain, port, false));
        return new TlsHandshake(steps, (isPeerPort ? peerSteps : clientSteps).of(channel), false);
    }

    private SSLEngine newServerEngine(ByteBuf hello, Port port) {
        handshakes.incrementAndGet();
        if (port == Port.ETCD) {
            return keys.etcd().newEngine();
        }
        // No parser is needed: a client that sends these bytes elsewhere gains nothing, as both libraries verify alike.
        boolean suitsBoringSsl =
                port == Port.SDK && ByteBufUtil.indexOf(Unpooled.wrappedBuffer(ANNOUNCEMENT), hello) >= 0;
        return suitsBoringSsl ? boringSsl.newEngine().orElseGet(keys::newServerEngine) : keys.newServerEngine();
    }

    /** The open TLS connections of all ports for clients, including those in a handshake. */
    public int tlsConnections() {
        return tlsConnections.get();
    }

    /** The handshakes of accepted connections on which the node has begun to work. */
    public long handshakes() {
        return handshakes.get();
    }

    /** The memory that TLS holds for a connection, apart from unsent bytes. Call it on the connection's event loop. */
    public static long heldBytes(Channel channel) {
        TlsRecords records = channel.pipeline().get(TlsRecords.class);
        if (records != null) {
            return ENGINE_BYTES + records.bufferBytes();
        }
        TlsHandshake handshake = channel.pipeline().get(TlsHandshake.class);
        return handshake == null ? 0 : ENGINE_BYTES + handshake.bufferBytes();
    }

    /** Counts a client that has connected without TLS, until it disconnects. */
    public void countPlaintext(Channel channel) {
        plaintextConnections.incrementAndGet();
        channel.closeFuture().addListener(closed -> plaintextConnections.decrementAndGet());
    }

    /** The number of clients that are connected without TLS, and are served. */
    public int plaintextConnections() {
        return plaintextConnections.get();
    }

    /**
     * Registers the connection and then checks its certificate. In this order, a concurrent reload either sees the
     * connection or has replaced the keys and lists already. Returns {@link TlsEstablished#hasDefaultUser}.
     */
    private boolean track(Channel channel, X509Certificate[] chain, Port port, boolean isDialed)
            throws CertificateException {
        boolean hasDefaultUser =
                port == Port.ETCD && rules.etcdUser().isPresent() && keys.etcd().isOfEtcdCa(chain);
        Shown shown = new Shown(List.of(chain), port, isDialed, hasDefaultUser);
        connections.put(channel, shown);
        channel.closeFuture().addListener(closed -> connections.remove(channel));
        shown.verifyWith(keys);
        requireNotRevoked(shown);
        clientCertificates.track(channel, shown.chain());
        return hasDefaultUser;
    }

    private void requireNotRevoked(Shown shown) throws CertificateException {
        Optional<String> wrong =
                revocations.wrongWith(shown.chain(), keys.etcd().authorities());
        if (wrong.isPresent()) {
            throw new CertificateException("its certificate " + wrong.get());
        }
    }

    /** The certificates and the revocation lists are read apart, so that a fault in one cannot hold up the other. */
    private void reload() {
        NodeKeys old = keys;
        Revocations oldLists = revocations;
        List<String> faults = new ArrayList<>();
        NodeKeys next = readOrKeep(() -> old.reload(source), old, "certificates", faults);
        revocations = readOrKeep(() -> next.readRevocations(source), oldLists, "revocation lists", faults);
        Optional<String> revoked = next.whyRevokedBy(revocations);
        revoked.ifPresent(why -> faults.add(why + "; replace " + source.files().certificate()));
        if (revoked.isEmpty() || next.hasSameCertificate(old)) {
            use(next);
        }
        whyRevoked = keys.whyRevokedBy(revocations);
        boolean hasNewLists = !revocations.equals(oldLists);
        if (hasNewLists) {
            LOGGER.info("reloaded the revocation lists");
        }
        faults.stream().filter(fault -> !problems.contains(fault)).forEach(LOGGER::warn);
        if (keys != old || (faults.isEmpty() && isReloadFailing())) {
            LOGGER.info("reloaded the certificates; this node's certificate expires at {}", keys.certificateExpiry());
        }
        problems = List.copyOf(faults);
        if (!keys.trustsAllAuthoritiesOf(old)) {
            closeUnless(shown -> shown.verifyWith(keys), "the CA file");
        }
        if (hasNewLists || keys != old) {
            closeUnless(this::requireNotRevoked, "the revocation lists");
        }
        if (!keys.hasSameCertificate(old)) {
            reconnectNodes();
        }
    }

    private static <T> T readOrKeep(Reading<T> reading, T old, String what, List<String> faults) {
        try {
            return reading.read();
        } catch (TlsFileException | RuntimeException e) {
            faults.add("cannot reload the " + what + ", so this node keeps using those that it has: "
                    + (e instanceof TlsFileException ? e.getMessage() : e.toString()));
            return old;
        }
    }

    private void closeUnless(Check check, String changed) {
        connections.forEach((channel, shown) -> {
            try {
                check.verify(shown);
            } catch (CertificateException e) {
                LOGGER.warn(
                        "closed the connection with {} after {} changed: {}",
                        channel.remoteAddress(),
                        changed,
                        TlsErrors.inWords(e));
                close(channel);
            }
        });
    }

    /**
     * Reconnects to the other nodes, which must see the new certificate before they stop trusting the old certificate's
     * CA.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // Closing throws nothing.
    private void reconnectNodes() {
        List<Channel> withNodes = connections.entrySet().stream()
                .filter(each -> CertificateName.of(each.getValue().chain().get(0))
                        .filter(name -> name.role() == CertificateName.Role.NODE)
                        .isPresent())
                .map(Map.Entry::getKey)
                .toList();
        LOGGER.info(
                "reopening {} connections with other nodes, one at a time, so that they use the new certificate",
                withNodes.size());
        for (int i = 0; i < withNodes.size(); i++) {
            Channel channel = withNodes.get(i);
            reloads.schedule(() -> close(channel), i * RECONNECT_PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Frees the native memory that no open connection needs. */
    @Override
    public void close() {
        boringSsl.close();
    }

    private static void close(Channel channel) {
        if (channel.isOpen()) {
            channel.close().addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
        }
    }
}
