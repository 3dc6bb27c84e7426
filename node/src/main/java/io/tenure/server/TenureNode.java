package io.tenure.server;

import io.tenure.api.http.HttpPort;
import io.tenure.api.http.Observed;
import io.tenure.api.http.Serving;
import io.tenure.config.Settings;
import io.tenure.config.SettingsException;
import io.tenure.server.metrics.NodeMetrics;
import io.tenure.stage.Clock;
import io.tenure.stage.LatencyHistogram;
import io.tenure.stage.TaskPipeline;
import io.tenure.storage.disk.DiskFullException;
import io.tenure.storage.format.CorruptionException;
import io.tenure.storage.format.StorageException;
import io.tenure.transport.ClientMemory;
import io.tenure.transport.Network;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running node: one {@link ReplicaHost} after another. A run ends when it comes upon damage in its files; then this repairs them
 * from the peers and begins the next run, unaided, in the same process. Every other failure is the end.
 */
public final class TenureNode implements NodeProcess {
    private static final Logger LOGGER = LoggerFactory.getLogger(TenureNode.class);

    /** Pause before a start is tried again for which the disk had no room. */
    private static final long ROOM_PAUSE_MILLIS_MIN = 1_000;

    /** The pause is this many times as long as the attempt, which reads the whole log: most of the time is left to others. */
    private static final int ROOM_PAUSE_SHARE = 4;

    private static final long TELL_AGAIN_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Settings settings;
    private final Clock clock = System::nanoTime;
    private final ClientMemory clientMemory = new ClientMemory(HeapBudget.bytesHeldByClientsMax(), clock);
    private final ExecutorService resolver;
    private final ExecutorService background = prestarted(1, "tenure-background");

    /** Opens, repairs and closes runs, one thing at a time; takes nothing more once it is shut down. */
    private final ExecutorService runner = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            task -> daemon(task, "tenure-runner"),
            new ThreadPoolExecutor.DiscardPolicy());

    private final Network network;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private final AtomicBoolean closed = new AtomicBoolean();
    private final LatencyHistogram forces = new LatencyHistogram();
    private final CorruptionHistory damages = new CorruptionHistory();

    /** When it was last told that there is no room; null if there was. Looked at by {@link #runner} only, as is all below. */
    private Long toldOfNoRoomNanos;

    private long attemptSinceNanos;

    /** Last entry that was durable when the run ended whose files are repaired; 0 if they were damaged before one began. */
    private long lastIndex;

    /** Null without an HTTP port, as is the next. */
    private Network httpNetwork;

    private HttpPort http;

    /** Opened and closed by {@link #runner} only. */
    private volatile ReplicaHost run;

    private TenureNode(Settings settings) {
        this.settings = settings;
        this.resolver = prestarted(Math.max(1, settings.peerIds().size()), "tenure-resolver");
        this.network = Network.open(task -> new Thread(task, "tenure-network"), clock, resolver, clientMemory);
    }

    /**
     * Starts a node: recovers its folder, then listens, then takes part. If the folder must be repaired first, or the disk has no
     * room for what is written at a start, this returns all the same: that takes as long as peers or operators do, and the
     * node may be closed meanwhile.
     *
     * @throws SettingsException if a port is taken; the message names it
     * @throws io.tenure.storage.format.StorageException if the folder can't be used; the message says what to do
     */
    public static TenureNode start(Settings settings) {
        TenureNode node = new TenureNode(settings);
        try {
            TaskPipeline.await(CompletableFuture.runAsync(node::openHttp, node.runner));
            TaskPipeline.await(CompletableFuture.runAsync(node::begin, node.runner));
            return node;
        } catch (RuntimeException | Error e) {
            node.close();
            throw e;
        }
    }

    /** Before the folder is read, which takes a while with much data: who probes meanwhile must not find the node dead. */
    private void openHttp() {
        settings.http().bind().ifPresent(bind -> {
            httpNetwork = HttpPort.openNetwork(task -> new Thread(task, "tenure-http"), clock, resolver, clientMemory);
            http = new HttpPort(
                    httpNetwork,
                    new Runs(),
                    ReplicaHost.clientLimits(settings, FileDescriptors.connectionsMax(settings, false)));
            OptionalPorts.open(settings, "http.port", bind, settings.http().optional(), http::open);
        });
    }

    /** Whichever run there is, as the HTTP port sees it. */
    private final class Runs implements Observed {
        private final NodeMetrics metrics = new NodeMetrics(settings, clock, forces);

        private Optional<ReplicaHost.Open> open() {
            return Optional.ofNullable(run).flatMap(ReplicaHost::serving);
        }

        @Override
        public Optional<Serving> serving() {
            return open().map(ReplicaHost.Open::serving);
        }

        @Override
        public boolean isRepairing() {
            return Optional.ofNullable(run).filter(ReplicaHost::isRepairing).isPresent();
        }

        @Override
        public String metrics() {
            return metrics.read(open().map(ReplicaHost.Open::assembly).orElse(null), isRepairing());
        }
    }

    /** Has the next run; first a repair or room for it if that is needed, which goes on after this has returned. */
    private void begin() {
        try {
            next().open();
            toldOfNoRoomNanos = null;
        } catch (CorruptionException e) {
            repair(e);
        } catch (StorageException e) {
            awaitRoom(e, this::begin);
        }
    }

    /** The run that comes now. */
    private ReplicaHost next() {
        attemptSinceNanos = clock.nanoTime();
        run = new ReplicaHost(settings, clock, network, background, forces, this::fail);
        return run;
    }

    /** Ends the run, and has the files repaired. */
    private void repair(CorruptionException damage) {
        LOGGER.error("{}. This node will try to repair it", damage.getMessage());
        run.close();
        if (failure.get() != null) {
            return; // The disk has failed, too, which is the end.
        }
        damages.add(damage, run.isScrubbed());
        lastIndex = run.lastIndex();
        beginRepair();
    }

    private void beginRepair() {
        try {
            next().openForRepair(
                            lastIndex,
                            () -> soon(() -> {
                                run.close();
                                begin();
                            }));
        } catch (StorageException e) {
            awaitRoom(e, this::beginRepair);
        }
    }

    /** Tries again later if the disk had no room for what is written at a start; everything else is the end. */
    private void awaitRoom(StorageException refused, Runnable again) {
        if (!(refused.getCause() instanceof DiskFullException)) {
            throw refused;
        }
        run.close();
        long now = clock.nanoTime();
        if (toldOfNoRoomNanos == null || now - toldOfNoRoomNanos >= TELL_AGAIN_NANOS) {
            LOGGER.warn(
                    "node {} will start as soon as its disk has free space: {}",
                    settings.nodeId(),
                    refused.getMessage());
            toldOfNoRoomNanos = now;
        }
        long tookMillis = TimeUnit.NANOSECONDS.toMillis(now - attemptSinceNanos);
        CompletableFuture.delayedExecutor(
                        Math.max(ROOM_PAUSE_MILLIS_MIN, ROOM_PAUSE_SHARE * tookMillis), TimeUnit.MILLISECONDS)
                .execute(() -> soon(again));
    }

    /** Has the runner do that; what goes wrong ends the node. */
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
     * Something that a stage can't go on with: damage that may be repaired; or a broken invariant or disk, at which the node
     * stops. What the failed stage had not finished is never acknowledged.
     */
    private void fail(Throwable cause) {
        if (cause instanceof CorruptionException damage) {
            soon(() -> repair(damage));
        } else {
            end(cause);
        }
    }

    private void end(Throwable cause) {
        if (failure.compareAndSet(null, cause)) {
            stopped.countDown();
        }
    }

    /** Where clients connect; nobody listens there while files are repaired. */
    public int clientPort() {
        return run.clientPort();
    }

    /**
     * Waits until the node is closed, or can't go on.
     *
     * @return why it can't go on, or null if it was closed
     */
    @Override
    public Throwable awaitStop() throws InterruptedException {
        stopped.await();
        return failure.get();
    }

    /** Stops taking requests, finishes the writes under way, and closes the journal. */
    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        try {
            CompletableFuture.runAsync(this::endRun, runner).join();
        } finally {
            runner.shutdown();
            network.close();
            resolver.shutdown();
            background.shutdown();
            stopped.countDown();
        }
    }

    private void endRun() {
        if (run != null) {
            run.close();
        }
        if (http != null) {
            http.close();
            httpNetwork.close();
        }
    }

    /** Has its threads from the start: later there may be none to be had, and a link would wait for its address for ever. */
    private static ExecutorService prestarted(int threads, String name) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads, threads, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> daemon(task, name));
        pool.prestartAllCoreThreads();
        return pool;
    }

    private static Thread daemon(Runnable task, String name) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }
}
