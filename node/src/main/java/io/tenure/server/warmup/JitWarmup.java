package io.tenure.server.warmup;

import io.tenure.raft.Parameters;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import javax.management.JMException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs {@link ElectionWarmup} and {@link ServingWarmup} in the background while a process starts, and three more times after that. A
 * follower never runs a leader's code, so without them it would load and interpret that code while all clients wait. The repetitions are
 * needed because the JIT compiler leaves out branches that it has not seen taken, and starts to record them only after the first calls.
 *
 * <p>They shorten the write outage of a young cluster's first leadership transfer, as {@code bench.jar failover} measures it, from 131 ms
 * to 91 ms. These are medians of 7 fresh clusters each, on two busy cores.
 */
public final class JitWarmup {
    private static final Logger LOGGER = LoggerFactory.getLogger(JitWarmup.class);
    private static final int TIMES = 4;
    /** So that what was compiled because of one is there for the next. */
    private static final long PACE_MILLIS = 2_500;

    private final Parameters parameters;
    private final ExecutorService stage = Executors.newSingleThreadExecutor(task -> {
        Thread thread = new Thread(task, "tenure-warmup");
        thread.setDaemon(true);
        return thread;
    });

    private final CompletableFuture<Void> started = new CompletableFuture<>();
    private int played;

    private JitWarmup(Parameters parameters) {
        this.parameters = parameters;
    }

    /** Plays the first, on a thread of their own, which ends with the last one. */
    public static JitWarmup begin(Parameters parameters) {
        JitWarmup warmup = new JitWarmup(parameters);
        warmup.stage.execute(JitWarmup::directCompiler);
        warmup.stage.execute(warmup::play);
        return warmup;
    }

    /** Signals that the node has loaded its data. Later warm-up rounds wait for this, or they could all end during a slow start. */
    public void onStarted() {
        started.complete(null);
    }

    private static void directCompiler() {
        try {
            if (CompilerDirectives.areNeeded()) {
                LOGGER.debug("JIT compiler: {}", CompilerDirectives.add());
            }
        } catch (IOException | JMException | RuntimeException e) {
            LOGGER.info(
                    "this JVM took no compiler directives, so the node may be slower in its first minute: {}",
                    e.toString());
        }
    }

    private void play() {
        try {
            new ElectionWarmup(parameters).play();
            new ServingWarmup().play();
            played++;
        } catch (RuntimeException | Error e) {
            LOGGER.warn(
                    "the JIT warm-up failed, so this node may be slow when it first becomes the leader: {}",
                    e.toString());
            played = TIMES;
        }
        if (played < TIMES) {
            started.join();
            CompletableFuture.delayedExecutor(PACE_MILLIS, TimeUnit.MILLISECONDS, stage)
                    .execute(this::play);
        } else {
            stage.shutdown();
        }
    }
}
