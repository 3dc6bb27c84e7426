package io.tenure.api.redis.script.lua;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.File;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import party.iroiro.luajava.lua51.Lua51;

/**
 * The worker's main program. It runs one script after another, each in the Lua state of its owner, until its input
 * ends.
 */
final class LuaWorker {
    private static final int SANDBOXES_MAX = 16;

    private final DataInputStream in = new DataInputStream(
            new BufferedInputStream(new FileInputStream(FileDescriptor.in), WorkerProtocol.BUFFER_BYTES));
    private final DataOutputStream out = new DataOutputStream(
            new BufferedOutputStream(new FileOutputStream(FileDescriptor.out), WorkerProtocol.BUFFER_BYTES));
    private final Map<String, Sandbox> leastRecentFirst = new LinkedHashMap<>();
    private final Watchdog watchdog;

    private LuaWorker(Watchdog watchdog) {
        this.watchdog = watchdog;
    }

    /**
     * Runs the worker.
     *
     * @param args its {@link WorkerDirectory}, the memory limit of a script in bytes, and the node's process ID
     */
    public static void main(String[] args) {
        // Ctrl-C and some service managers signal the worker too. It must go on until the node has finished its
        // scripts.
        Thread main = Thread.currentThread();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> awaitEnd(main)));
        try {
            LuaWorker worker = new LuaWorker(new Watchdog(Long.parseLong(args[1]), Long.parseLong(args[2])));
            if (worker.loadNativeLibrary(new File(args[0]))) {
                worker.serve();
            }
        } catch (IOException | RuntimeException | Error e) {
            halt(e);
        }
    }

    private static void awaitEnd(Thread main) {
        try {
            main.join();
        } catch (InterruptedException e) {
            halt(e);
        }
    }

    private static Throwable rootCause(Throwable thrown) {
        return thrown.getCause() == null ? thrown : rootCause(thrown.getCause());
    }

    /** Ends the worker. A broken pipe needs no message, because the node has ended or has given up on it. */
    static void halt(Throwable cause) {
        if (cause instanceof OutOfMemoryError) {
            Runtime.getRuntime().halt(WorkerProtocol.EXIT_MEMORY);
        }
        if (!(cause instanceof IOException)) {
            System.err.println("the Lua worker has failed: " + cause);
        }
        Runtime.getRuntime().halt(1);
    }

    /** Returns false once it has told the node why the library does not load. */
    private boolean loadNativeLibrary(File directory) throws IOException {
        try {
            new Lua51().close();
            return true;
        } catch (LinkageError e) {
            out.writeInt(WorkerProtocol.NO_LIBRARY);
            out.writeUTF(rootCause(e).toString());
        } finally {
            WorkerDirectory.delete(directory); // If that fails, the node tries again and reports it.
        }
        out.flush();
        return false;
    }

    private void serve() throws IOException {
        watchdog.start();
        // The first state loads many classes, which must not count against the time limit of a script.
        new Sandbox(in, out).close();
        out.writeInt(WorkerProtocol.GREETING);
        while (true) {
            out.flush();
            String owner = in.readUTF();
            int batchSize = in.readInt();
            if (batchSize == 0) {
                runNext(owner, null);
            }
            for (int i = 0; i < batchSize; i++) {
                runNext(owner, new PredictedCalls(in));
            }
        }
    }

    private void runNext(String owner, PredictedCalls predicted) throws IOException {
        Sandbox sandbox = leastRecentFirst.remove(owner);
        sandbox = sandbox == null ? new Sandbox(in, out) : sandbox;
        watchdog.watch(sandbox);
        byte[] result = sandbox.runNext(predicted);
        watchdog.endWatch();
        if (predicted != null && !predicted.wereExact()) {
            out.writeByte(WorkerProtocol.DEVIATED);
        } else if (result == null) {
            out.writeByte(WorkerProtocol.TOO_LARGE);
        } else {
            out.writeByte(WorkerProtocol.RESULT);
            WorkerProtocol.writeBytes(out, result);
        }
        keepIfSmall(owner, sandbox);
    }

    private void keepIfSmall(String owner, Sandbox sandbox) {
        if (!sandbox.isSmall()) {
            sandbox.close();
            return;
        }
        leastRecentFirst.put(owner, sandbox);
        if (leastRecentFirst.size() > SANDBOXES_MAX) {
            leastRecentFirst.remove(leastRecentFirst.keySet().iterator().next()).close();
        }
    }
}
