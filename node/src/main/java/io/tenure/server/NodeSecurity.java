package io.tenure.server;

import io.tenure.config.RequiredSecurity;
import io.tenure.config.Settings;
import io.tenure.config.SettingsException;
import io.tenure.config.SettingsSecurity;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.NamedNumbers;
import io.tenure.protocol.tls.CommonKeys;
import io.tenure.protocol.tls.Dialer;
import io.tenure.protocol.tls.TlsFileException;
import io.tenure.storage.disk.CLibrary;
import io.tenure.transport.tls.NodeKeys;
import io.tenure.transport.tls.NodeTls;
import io.tenure.transport.tls.TlsProvider;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Applies the {@code security} settings of one node, or of a command that acts for it. Without them, it only checks
 * that the node may run so. Thread-safe.
 */
public final class NodeSecurity implements AutoCloseable {
    private static final int CLIENT_THREADS_MAX = 4;
    private static final long CLOSE_SECONDS_MAX = 5;

    /**
     * Whether the ciphers have been warmed up. The flag is static, because all nodes of a process share the
     * JIT-compiled code.
     */
    private static final AtomicBoolean IS_WARM = new AtomicBoolean();

    /** These executors start no thread before their first task. */
    private final ScheduledExecutorService reloads =
            Executors.newSingleThreadScheduledExecutor(task -> ProcessResources.daemon(task, "tenure-tls-reload"));

    private final ExecutorService workers =
            Executors.newCachedThreadPool(task -> ProcessResources.daemon(task, "tenure-tls"));

    private final Settings settings;
    private final Optional<NodeTls> tls;

    /**
     * Loads the certificates, and starts the threads for handshakes and reloads.
     *
     * @throws io.tenure.config.SettingsException if the files cannot be used, or if the node may not run without them;
     *     the message names the file, the cause and the remedy
     */
    public NodeSecurity(Settings settings) {
        this(settings, hostsOf(settings), TlsProvider.JDK);
        RequiredSecurity.checkPorts(settings);
    }

    private NodeSecurity(Settings settings, List<String> hosts, TlsProvider provider) {
        this.settings = settings;
        tls = settings.security().map(security -> start(security, hosts, provider));
    }

    /** For a node that serves clients. Only their handshakes are worth the time that BoringSSL takes to load. */
    static NodeSecurity forServing(Settings settings) {
        RequiredSecurity.checkPorts(settings);
        // BoringSSL's library is built for glibc. With a layer such as Alpine's gcompat, it could crash the JVM.
        String usual = settings.security().isPresent() && CLibrary.isMusl() ? "jdk" : "auto";
        return new NodeSecurity(
                settings, hostsOf(settings), providerNamed(System.getProperty(CommonKeys.PROVIDER_PROPERTY, usual)));
    }

    private static TlsProvider providerNamed(String name) {
        return Stream.of(TlsProvider.values())
                .filter(each -> each.name().equalsIgnoreCase(name))
                .findAny()
                .orElseThrow(() -> new SettingsException("-D" + CommonKeys.PROVIDER_PROPERTY
                        + " must be auto or jdk, not " + SettingsException.quote(name)));
    }

    private static List<String> hostsOf(Settings settings) {
        if (settings.security().isEmpty()) {
            return List.of();
        }
        HostPort etcd = settings.security().get().etcdFiles().isEmpty() ? EtcdListener.announced(settings) : null;
        return Stream.of(settings.self().peer(), settings.self().client(), etcd)
                .filter(Objects::nonNull)
                .map(HostPort::host)
                .distinct()
                .toList();
    }

    /** For a command that only connects to other nodes, and may not know the addresses of its own. */
    public static NodeSecurity forDialing(Settings settings) {
        return new NodeSecurity(settings, List.of(), TlsProvider.JDK);
    }

    private NodeTls start(SettingsSecurity security, List<String> hosts, TlsProvider provider) {
        NodeKeys.Source source = new NodeKeys.Source(
                security.files(), security.realm(), hosts, security.etcdFiles(), security.crlFile());
        NodeTls loaded;
        try {
            loaded = new NodeTls(
                    source,
                    new NodeTls.Rules(
                            security.stage().acceptsPlaintext(),
                            security.stage().dialsTls(),
                            security.commonNames(),
                            Optional.ofNullable(security.etcdUser())),
                    provider,
                    reloads);
        } catch (TlsFileException e) {
            SettingsException refused = settings.unusableCertificates(e.getMessage());
            refused.initCause(e.getCause());
            throw refused;
        }
        loaded.reloadEvery(security.reloadMillis());
        workers.execute(loaded::servePeerHandshakes);
        // Half of the cores stay free for the event loop and the disk.
        int clientThreads =
                Math.max(1, Math.min(CLIENT_THREADS_MAX, Runtime.getRuntime().availableProcessors() / 2));
        for (int i = 0; i < clientThreads; i++) {
            workers.execute(loaded::serveClientHandshakes);
        }
        return loaded;
    }

    /** Warms up the ciphers in the background, once in a process. Only the optimizing compiler makes them faster. */
    void warmUp() {
        boolean hasOptimizingCompiler =
                !ManagementFactory.getRuntimeMXBean().getInputArguments().contains("-XX:TieredStopAtLevel=1");
        if (tls.isPresent() && hasOptimizingCompiler && IS_WARM.compareAndSet(false, true)) {
            workers.execute(tls.get()::warmUp);
        }
    }

    public Optional<NodeTls> tls() {
        return tls;
    }

    /** How the node connects to other nodes. */
    public Dialer dialer() {
        return tls.map(NodeTls::dialer).orElse(Dialer.PLAINTEXT);
    }

    /** The numbers that the node adds to its status. */
    Map<String, LongSupplier> statusNumbers() {
        return tls.map(node -> Map.<String, LongSupplier>of(
                        NamedNumbers.CERTIFICATE_EXPIRES_SECONDS,
                        () -> node.keys().certificateExpiry().getEpochSecond(),
                        NamedNumbers.CA_EXPIRES_SECONDS,
                        () -> node.keys().caExpiry().getEpochSecond(),
                        NamedNumbers.SECURITY_STAGE,
                        settings.security().orElseThrow().stage()::number,
                        NamedNumbers.PLAINTEXT_CONNECTIONS,
                        node::plaintextConnections,
                        NamedNumbers.TLS_CONNECTIONS,
                        node::tlsConnections,
                        NamedNumbers.TLS_HANDSHAKES,
                        node::handshakes))
                .orElse(Map.of());
    }

    /**
     * Returns the warning for a cluster that has users, or empty if a node with these settings enforces their rights.
     */
    public static Optional<String> warningAboutUsers(Settings settings) {
        String danger = "the cluster has users, but their rights are not enforced: anyone who can reach this node can"
                + " read, write and delete every key. ";
        if (settings.security().isEmpty()) {
            return Optional.of(
                    danger + "To enforce them, add certificates with the security setting (docs/security.md)");
        }
        return settings.security()
                .filter(security -> security.stage().acceptsPlaintext())
                .map(security -> danger + "To enforce them, set security.stage: require");
    }

    /** Waits for the running steps of handshakes, because they still use the event loop that the caller stops next. */
    @Override
    public void close() {
        reloads.shutdownNow();
        workers.shutdownNow();
        try {
            workers.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        tls.ifPresent(NodeTls::close);
    }
}
