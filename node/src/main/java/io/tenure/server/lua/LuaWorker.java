package io.tenure.server.lua;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;
import party.iroiro.luajava.lua51.Lua51;

/** The worker's main program. It runs one script after another, each in the Lua state of its owner, until its input ends. */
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
     * @param args a directory for the native library, the memory limit of a script in bytes, and the node's process ID
     */
    public static void main(String[] args) {
        try {
            loadNativeLibrary(Path.of(args[0]));
        } catch (IOException | LinkageError e) {
            System.err.println("the Lua worker cannot load its native library from " + args[0] + ": " + rootCause(e));
            System.exit(1);
        }
        try {
            new LuaWorker(new Watchdog(Long.parseLong(args[1]), Long.parseLong(args[2]))).serve();
        } catch (IOException | RuntimeException | Error e) {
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

    /** The library would unpack itself under a predictable name in a directory that other users can write. */
    private static void loadNativeLibrary(Path parent) throws IOException {
        Path directory = Files.createTempDirectory(parent, "tenure-lua-").toAbsolutePath();
        System.setProperty("java.io.tmpdir", directory.toString());
        System.setProperty("user.home", directory.toString());
        try {
            new Lua51().close();
        } finally {
            try (Stream<Path> files = Files.walk(directory)) {
                files.sorted(Comparator.reverseOrder())
                        .map(Path::toFile)
                        .filter(file -> !file.delete())
                        .forEach(file -> System.err.println("the Lua worker cannot delete " + file));
            }
        }
    }

    private void serve() throws IOException {
        watchdog.start();
        // The first state loads many classes, which must not count against the time limit of a script.
        new Sandbox(in, out).close();
        out.writeInt(WorkerProtocol.GREETING);
        while (true) {
            out.flush();
            String owner = in.readUTF();
            Sandbox sandbox = leastRecentFirst.remove(owner);
            sandbox = sandbox == null ? new Sandbox(in, out) : sandbox;
            watchdog.watch(sandbox);
            byte[] result = sandbox.runNext();
            watchdog.endWatch();
            if (result == null) {
                out.writeByte(WorkerProtocol.TOO_LARGE);
            } else {
                out.writeByte(WorkerProtocol.RESULT);
                WorkerProtocol.writeBytes(out, result);
            }
            keepIfSmall(owner, sandbox);
        }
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
