package io.tenure.api.redis.script.lua;

import com.google.protobuf.ByteString;
import io.tenure.api.redis.resp.Reply;
import io.tenure.api.redis.resp.Request;
import io.tenure.api.redis.script.ScriptAbortedException;
import io.tenure.api.redis.script.ScriptEngine;
import io.tenure.protocol.proto.ScriptCall;
import io.tenure.transport.RateLimitedLog;
import java.io.EOFException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs scripts in a worker process. It starts the worker on first use, kills it when a script takes too long, and
 * replaces it.
 */
public final class LuaEngine implements ScriptEngine, AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(LuaEngine.class);

    private static final long START_NANOS_MAX = TimeUnit.SECONDS.toNanos(20);

    /** After a failed start, scripts fail at once for this long. */
    private static final long START_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final String STOPPING = "was stopped with its node";

    private static final String CANNOT_START =
            "could not run, because the Lua worker does not start. It needs Linux with glibc or macOS, "
                    + "and a temporary or data directory that is writable and not mounted with noexec. "
                    + "If Java was updated or removed, restart the node. The node's log has the cause";

    private final int millisMax;
    private final int memoryBytesMax;
    private final List<String> directories;
    private final Runnable onFirstUse;
    private final ThreadPoolExecutor scriptThread = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            daemon("tenure-scripts"),
            new ThreadPoolExecutor.DiscardPolicy());
    private final ScheduledThreadPoolExecutor timer =
            new ScheduledThreadPoolExecutor(1, daemon("tenure-script-timer"), new ThreadPoolExecutor.DiscardPolicy());
    private final Alarm alarm = new Alarm(timer);
    private final RateLimitedLog log = new RateLimitedLog(LOGGER, System::nanoTime);
    private final CallPredictor predictor = new CallPredictor();
    private final AtomicLong startupNanos = new AtomicLong();

    /** Null until first use. Only the script thread sets it. */
    private volatile WorkerProcess worker;

    /** The owner of the running script, or null. Guarded by this. */
    private String runningOwner;

    private volatile boolean isClosed;
    private long nextStartNanos = System.nanoTime();

    /**
     * Starts neither a thread nor a process yet.
     *
     * @param directories where the worker may unpack its native library. It tries them in order, because one may be
     *     read-only or forbid executable files
     * @param onFirstUse runs on the script thread before the first worker starts
     */
    public LuaEngine(int millisMax, int memoryBytesMax, List<String> directories, Runnable onFirstUse) {
        this.millisMax = millisMax;
        this.memoryBytesMax = memoryBytesMax;
        this.directories = directories;
        this.onFirstUse = onFirstUse;
    }

    private static ThreadFactory daemon(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }

    /** The thread that may call {@link #run}. It drops tasks after {@link #close}. */
    public Executor scriptThread() {
        return scriptThread;
    }

    @Override
    public ByteString run(String owner, ScriptCall script, Host host) throws ScriptAbortedException {
        WorkerProcess running = usableWorker();
        CallPredictor.Run observed = predictor.new Run(owner, script);
        long startNanos = System.nanoTime();
        long dueNanos = startNanos + TimeUnit.MILLISECONDS.toNanos(millisMax) - host.waitedNanos();
        Runnable onTimeout = () -> killAsTooSlow(running);
        setRunningOwner(owner);
        alarm.set(dueNanos + host.waitedNanos(), onTimeout);
        try {
            return running.run(owner, script, request -> {
                alarm.clear();
                observed.add(request);
                Reply reply = host.call(request);
                alarm.set(dueNanos + host.waitedNanos(), onTimeout);
                if (System.nanoTime() - (dueNanos + host.waitedNanos()) > 0) {
                    onTimeout.run(); // The alarm alone could miss a script that is nearly always in a call.
                }
                return reply;
            });
        } catch (IOException e) {
            String why = whyEnded(running, e);
            log.warn("a script {}; it had no effect (caller: {})", why, owner);
            throw new ScriptAbortedException(why);
        } catch (RuntimeException | Error e) {
            running.stop(); // The worker would wait forever for the reply to its call.
            throw e;
        } finally {
            alarm.clear();
            setRunningOwner(null);
            observed.end(System.nanoTime() - startNanos);
        }
    }

    private void killAsTooSlow(WorkerProcess running) {
        running.kill("ran for more than " + millisMax + " ms (redis.scriptMillisMax)");
    }

    @Override
    public List<Request> predictCalls(String owner, ScriptCall script) {
        return predictor.predict(owner, script);
    }

    @Override
    public List<ByteString> runBatch(String owner, List<Predicted> batch) throws ScriptAbortedException {
        WorkerProcess running = worker;
        if (running == null || !running.isUsable()) {
            return List.of();
        }
        alarm.set(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millisMax), () -> killAsTooSlow(running));
        setRunningOwner(owner);
        try {
            return running.runBatch(owner, batch);
        } catch (IOException e) {
            String why = whyEnded(running, e);
            if (why.equals(ScriptAbortedException.KILLED)) {
                log.warn("a batch of scripts {}; it had no effect (caller: {})", why, owner);
                throw new ScriptAbortedException(why);
            }
            log.warn("a batch of scripts {}; each runs again alone (caller: {})", why, owner);
            return List.of();
        } finally {
            setRunningOwner(null);
            alarm.clear();
        }
    }

    private String whyEnded(WorkerProcess ended, IOException cause) {
        int exitCode = ended.stop();
        if (ended.killedBecause() != null) {
            return ended.killedBecause();
        }
        if (exitCode == WorkerProtocol.EXIT_MEMORY) {
            return "used more than " + memoryBytesMax + " bytes of memory (redis.scriptMemoryBytesMax)";
        }
        LOGGER.debug("lost the Lua worker", cause);
        return "was stopped, because the Lua worker ended with exit code " + exitCode;
    }

    private WorkerProcess usableWorker() throws ScriptAbortedException {
        if (worker != null && worker.isUsable()) {
            return worker;
        }
        long start = System.nanoTime();
        if (start - nextStartNanos >= 0) {
            if (worker == null) {
                onFirstUse.run();
            }
            boolean hasStarted = directories.stream().anyMatch(this::start);
            startupNanos.addAndGet(System.nanoTime() - start);
            if (hasStarted) {
                return worker;
            }
            nextStartNanos = System.nanoTime() + START_PAUSE_NANOS;
        }
        throw new ScriptAbortedException(isClosed ? STOPPING : CANNOT_START);
    }

    private boolean start(String directory) {
        if (worker != null) {
            worker.stop();
        }
        try {
            WorkerProcess started = launch(directory);
            if (started == null) {
                return false;
            }
            alarm.set(System.nanoTime() + START_NANOS_MAX, () -> started.kill("waited too long for the Lua worker"));
            started.awaitGreeting();
            return true;
        } catch (IOException | OutOfMemoryError e) { // The latter means that the system has no thread left.
            if (worker != null) {
                worker.stop();
            }
            if (!isClosed) {
                LOGGER.warn(
                        "could not start the Lua worker with its native library in {}: {}",
                        directory,
                        e instanceof EOFException ? "it has exited" : e.getMessage());
            }
            return false;
        } finally {
            alarm.clear();
        }
    }

    /** Returns null once the engine is closed. */
    private WorkerProcess launch(String directory) throws IOException {
        if (isClosed) {
            return null;
        }
        worker = new WorkerProcess(directory, memoryBytesMax);
        if (isClosed) {
            worker.kill(STOPPING); // A concurrent close() may have missed this worker.
        }
        return worker;
    }

    @Override
    public long startupNanos() {
        return startupNanos.get();
    }

    private synchronized void setRunningOwner(String owner) {
        runningOwner = owner;
    }

    @Override
    public synchronized boolean kill(String owner) {
        boolean isRunning = owner.equals(runningOwner);
        if (isRunning) {
            worker.kill(ScriptAbortedException.KILLED);
        }
        return isRunning;
    }

    /** Ends the worker and the threads. */
    @Override
    public void close() {
        isClosed = true;
        scriptThread.shutdownNow();
        timer.shutdownNow();
        WorkerProcess last = worker;
        if (last != null) {
            last.kill(STOPPING);
            last.stop();
        }
    }
}
