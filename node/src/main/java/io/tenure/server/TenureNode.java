package io.tenure.server;

import io.tenure.api.http.HttpPort;
import io.tenure.api.http.route.NodeView;
import io.tenure.api.http.route.ReplicaBridge;
import io.tenure.config.Settings;
import io.tenure.config.SettingsException;
import io.tenure.config.SettingsSecurity;
import io.tenure.config.SettingsTiming;
import io.tenure.raft.Input;
import io.tenure.raft.TransferCause;
import io.tenure.server.metrics.NodeMetrics;
import io.tenure.stage.Clock;
import io.tenure.stage.LatencyHistogram;
import io.tenure.stage.TaskPipeline;
import io.tenure.storage.disk.DiskFullException;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.disk.LibraryDirectory;
import io.tenure.storage.format.CorruptionException;
import io.tenure.storage.format.DirectoryIdentity;
import io.tenure.storage.format.StorageException;
import io.tenure.storage.wal.Rejoin;
import io.tenure.transport.NativeTransport;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The life cycle of one replica in a process. If the replica finds corrupt files, this closes it, repairs them from the
 * peers and opens it again, each time with a new {@link ReplicaHost}. If a majority has other data, it rejoins. Any
 * other failure stops the node.
 */
public final class TenureNode implements NodeProcess {
    private static final Logger LOGGER = LoggerFactory.getLogger(TenureNode.class);

    /** The pause before a start is retried after the disk was full. */
    private static final long RETRY_PAUSE_MILLIS_MIN = 1_000;

    /** Each attempt reads the whole log, so the pause is at least this many times as long as the attempt. */
    private static final int RETRY_PAUSE_SHARE = 4;

    private static final long LOG_AGAIN_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Settings settings;
    private final ProcessResources process;
    private final boolean ownsProcess;
    private final Clock clock;
    private final NodeSecurity security;

    /** Opens, repairs and closes the replica, one task at a time. It drops tasks after its shutdown. */
    private final ScheduledThreadPoolExecutor runner = new ScheduledThreadPoolExecutor(
            1, task -> ProcessResources.daemon(task, "tenure-runner"), new ThreadPoolExecutor.DiscardPolicy());

    private final CountDownLatch stopped = new CountDownLatch(1);
    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private final AtomicBoolean closed = new AtomicBoolean();
    private final LatencyHistogram fsyncTimes = new LatencyHistogram();
    private final CorruptionHistory corruptions = new CorruptionHistory();

    /** When a full disk was last logged, or null. Only {@link #runner} writes this and the fields below. */
    private Long fullDiskLoggedNanos;

    private long attemptSinceNanos;
    private boolean wasOutvoted;

    /** The last durable entry when corruption was found, or 0 if it was found at startup. */
    private long lastIndex;

    /** Null without an HTTP port. */
    private HttpPort http;

    private volatile ReplicaHost host;

    private TenureNode(Settings settings, NodeSecurity security, ProcessResources process, boolean ownsProcess) {
        this.security = security;
        this.settings = settings;
        this.process = process;
        this.ownsProcess = ownsProcess;
        clock = process.clock;
    }

    /**
     * Starts a node that has the process to itself. If the data directory needs a repair or the disk is full, this
     * returns before the node serves, because that takes as long as peers or operators do.
     *
     * @throws SettingsException if a port is taken or a certificate cannot be used; the message names it
     * @throws io.tenure.storage.format.StorageException if the directory cannot be used; the message says what to do
     */
    public static TenureNode start(Settings settings) {
        NativeTransport.load(LibraryDirectory.find(settings.dataDir()));
        ScriptWarnings.of(settings).forEach(LOGGER::warn);
        return start(new TenureNode(settings, NodeSecurity.forServing(settings), new ProcessResources(1), true));
    }

    /** Like {@link #start(Settings)}, for a node that shares a process. The caller closes {@code process}. */
    public static TenureNode start(Settings settings, ProcessResources process) {
        return start(new TenureNode(settings, NodeSecurity.forServing(settings), process, false));
    }

    private static TenureNode start(TenureNode node) {
        try {
            TaskPipeline.await(CompletableFuture.runAsync(node::openHttp, node.runner));
            TaskPipeline.await(CompletableFuture.runAsync(node::begin, node.runner));
            node.security.warmUp(); // Earlier, it would delay the start of a node with few cores.
            return node;
        } catch (RuntimeException | Error e) {
            node.close();
            throw e;
        }
    }

    /** Opens the HTTP port early, because a liveness probe must succeed while a large data directory is being read. */
    private void openHttp() {
        settings.http().bind().ifPresent(bind -> {
            http = new HttpPort(
                    process.httpNetwork().with(security.tls()),
                    new CurrentHost(),
                    Listeners.clientLimits(settings, false));
            Listeners.openOptional(settings, "http.port", bind, settings.http().optional(), http::open);
        });
    }

    /** The HTTP port's view of the current replica host, which is replaced after each repair. */
    private final class CurrentHost implements NodeView {
        private final NodeMetrics metrics =
                new NodeMetrics(settings, clock, fsyncTimes, process.network().with(security.tls()));

        private Optional<ReplicaHost.Open> open() {
            return Optional.ofNullable(host).flatMap(ReplicaHost::serving);
        }

        @Override
        public Optional<ReplicaBridge> serving() {
            return open().map(ReplicaHost.Open::serving);
        }

        @Override
        public boolean isRepairing() {
            return Optional.ofNullable(host).filter(ReplicaHost::isRepairing).isPresent();
        }

        @Override
        public boolean hasOpenMetrics() {
            return settings.security().filter(SettingsSecurity::openMetrics).isPresent();
        }

        @Override
        public String metrics() {
            Optional<ReplicaHost.Open> open = open();
            return metrics.read(
                    open.map(ReplicaHost.Open::replica).orElse(null),
                    open.flatMap(ReplicaHost.Open::etcd),
                    isRepairing());
        }
    }

    /** Opens the replica. A repair, or waiting for disk space, continues after this has returned. */
    private void begin() {
        try {
            next();
            resumeRejoin();
            host.open();
            fullDiskLoggedNanos = null;
        } catch (CorruptionException e) {
            repair(e);
        } catch (StorageException e) {
            retryIfDiskFull(e, this::begin);
        }
    }

    private void resumeRejoin() {
        if (Rejoin.resume(
                new FileDisk(),
                settings.nodeFolder(),
                identity(),
                SettingsTiming.LEASE_MILLIS_MAX,
                new SecureRandom())) {
            LOGGER.warn("node {} was interrupted while it moved its files aside, and now rejoins", settings.nodeId());
        }
    }

    private DirectoryIdentity identity() {
        return new DirectoryIdentity(settings.clusterId(), settings.nodeId());
    }

    private ReplicaHost next() {
        attemptSinceNanos = clock.nanoTime();
        host = new ReplicaHost(settings, security, process, fsyncTimes, this::fail);
        return host;
    }

    private void repair(CorruptionException corruption) {
        LOGGER.error("{}. This node will try to repair it", corruption.getMessage());
        host.close();
        if (failure.get() != null) {
            return; // The disk has also failed, so the node stops.
        }
        corruptions.add(corruption, host.isScrubbed());
        lastIndex = host.lastIndex();
        beginRepair();
    }

    /**
     * Sets the data directory aside. Only the first time does the node start again, so that it cannot fill its disk
     * with copies.
     */
    private void rejoin(OutvotedException outvoted) {
        if (failure.get() != null) {
            return; // The disk has also failed, so the node stops.
        }
        next();
        String old;
        try {
            old = Rejoin.begin(
                    new FileDisk(),
                    settings.nodeFolder(),
                    identity(),
                    SettingsTiming.LEASE_MILLIS_MAX,
                    new SecureRandom());
        } catch (StorageException e) {
            retryIfDiskFull(e, () -> rejoin(outvoted));
            return;
        }
        String done = outvoted.getMessage() + ", so it has stopped serving, and has moved its files to " + old;
        if (wasOutvoted) {
            throw new StorageException(done
                    + ". This is the second time, so test the memory of this machine before you start the node again");
        }
        wasOutvoted = true;
        LOGGER.error("{}. It now rejoins. See docs/failures.md#if-a-member-differs", done);
        begin();
    }

    private void beginRepair() {
        try {
            next().openForRepair(
                            lastIndex,
                            () -> soon(() -> {
                                host.close();
                                begin();
                            }));
        } catch (StorageException e) {
            retryIfDiskFull(e, this::beginRepair);
        }
    }

    /** Retries later if the disk was full, and rethrows any other failure. */
    private void retryIfDiskFull(StorageException refused, Runnable again) {
        if (!(refused.getCause() instanceof DiskFullException)) {
            throw refused;
        }
        host.close();
        long now = clock.nanoTime();
        if (fullDiskLoggedNanos == null || now - fullDiskLoggedNanos >= LOG_AGAIN_NANOS) {
            LOGGER.warn(
                    "node {} will start as soon as its disk has free space: {}",
                    settings.nodeId(),
                    refused.getMessage());
            fullDiskLoggedNanos = now;
        }
        long tookMillis = TimeUnit.NANOSECONDS.toMillis(now - attemptSinceNanos);
        var _ = runner.schedule(
                () -> soon(again),
                Math.max(RETRY_PAUSE_MILLIS_MIN, RETRY_PAUSE_SHARE * tookMillis),
                TimeUnit.MILLISECONDS);
    }

    /** Runs a task on the runner. If it fails, the node stops. */
    private void soon(Runnable task) {
        runner.execute(() -> {
            try {
                if (!closed.get()) {
                    task.run();
                }
            } catch (RuntimeException | Error e) {
                end(e);
            }
        });
    }

    /**
     * Corrupt or wrong data is replaced, and any other failure stops the node. Work that the failed stage left is never
     * acknowledged.
     */
    private void fail(Throwable cause) {
        if (cause instanceof CorruptionException corruption) {
            soon(() -> repair(corruption));
        } else if (cause instanceof OutvotedException outvoted) {
            soon(() -> {
                host.close();
                rejoin(outvoted);
            });
        } else {
            end(cause);
        }
    }

    private void end(Throwable cause) {
        if (failure.compareAndSet(null, cause)) {
            stopped.countDown();
        }
    }

    /** The port for clients, which is closed while files are repaired. */
    public int clientPort() {
        return host.clientPort();
    }

    /** Returns the index of the last applied entry, or 0 while the node does not serve. */
    long appliedIndex() {
        return host.serving().map(open -> open.replica().store().appliedIndex()).orElse(0L);
    }

    @Override
    public void transferLeadership() {
        host.serving()
                .ifPresent(open -> open.replica()
                        .offerOptional(new Input.Transfer(
                                Input.NO_TICKET, Input.Transfer.ANY, Long.MAX_VALUE, TransferCause.OPERATOR)));
    }

    @Override
    public Throwable awaitStop() throws InterruptedException {
        stopped.await();
        return failure.get();
    }

    /** Stops accepting requests, finishes the writes in flight, and closes the journal. */
    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        try {
            CompletableFuture.runAsync(this::closeHost, runner).join();
        } finally {
            runner.shutdown();
            security.close();
            if (ownsProcess) {
                process.close();
            }
            stopped.countDown();
        }
    }

    private void closeHost() {
        if (host != null) {
            host.close();
        }
        if (http != null) {
            http.close();
        }
    }
}
