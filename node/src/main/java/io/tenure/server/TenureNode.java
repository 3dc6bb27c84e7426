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
 * The life cycle of one replica in a process. If the replica finds corrupt files, this closes it, repairs them from the peers and
 * opens it again, each time with a new {@link ReplicaHost}. Any other failure stops the node.
 */
public final class TenureNode implements NodeProcess {
    private static final Logger LOGGER = LoggerFactory.getLogger(TenureNode.class);

    /** Pause before a start is tried again for which the disk had no room. */
    private static final long ROOM_PAUSE_MILLIS_MIN = 1_000;

    /** The pause is this many times as long as the attempt, which reads the whole log: most of the time is left to others. */
    private static final int ROOM_PAUSE_SHARE = 4;

    private static final long TELL_AGAIN_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Settings settings;
    private final ProcessResources process;
    private final boolean ownsProcess;
    private final Clock clock;

    /** Opens, repairs and closes runs, one thing at a time; takes nothing more once it is shut down. */
    private final ExecutorService runner = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            task -> ProcessResources.daemon(task, "tenure-runner"),
            new ThreadPoolExecutor.DiscardPolicy());

    private final CountDownLatch stopped = new CountDownLatch(1);
    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private final AtomicBoolean closed = new AtomicBoolean();
    private final LatencyHistogram fsyncTimes = new LatencyHistogram();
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

    private TenureNode(Settings settings, ProcessResources process, boolean ownsProcess) {
        this.settings = settings;
        this.process = process;
        this.ownsProcess = ownsProcess;
        clock = process.clock;
    }

    /**
     * Starts a node that has the process to itself. If the data directory needs a repair or the disk is full, this returns before the
     * node serves, because that takes as long as peers or operators do.
     *
     * @throws SettingsException if a port is taken; the message names it
     * @throws io.tenure.storage.format.StorageException if the folder can't be used; the message says what to do
     */
    public static TenureNode start(Settings settings) {
        return start(new TenureNode(
                settings, new ProcessResources(1, settings.peerIds().size()), true));
    }

    /** Like {@link #start(Settings)}, for a node that shares a process. The caller closes {@code process}. */
    public static TenureNode start(Settings settings, ProcessResources process) {
        return start(new TenureNode(settings, process, false));
    }

    private static TenureNode start(TenureNode node) {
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
            httpNetwork = HttpPort.openNetwork(task -> new Thread(task, "tenure-http"), process.network());
            http = new HttpPort(httpNetwork, new Runs(), Listeners.clientLimits(settings, false));
            Listeners.openOptional(settings, "http.port", bind, settings.http().optional(), http::open);
        });
    }

    /** Whichever run there is, as the HTTP port sees it. */
    private final class Runs implements Observed {
        private final NodeMetrics metrics =
                new NodeMetrics(settings, clock, fsyncTimes, process.network().traffic());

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
            return metrics.read(open().map(ReplicaHost.Open::replica).orElse(null), isRepairing());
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
        run = new ReplicaHost(settings, process, fsyncTimes, this::fail);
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
            if (ownsProcess) {
                process.close();
            }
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
}
