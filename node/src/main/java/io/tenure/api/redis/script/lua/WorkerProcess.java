package io.tenure.api.redis.script.lua;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tenure.api.redis.resp.Reply;
import io.tenure.api.redis.resp.Request;
import io.tenure.api.redis.script.ScriptAbortedException;
import io.tenure.api.redis.script.ScriptEngine;
import io.tenure.api.redis.script.ScriptValues;
import io.tenure.command.Processes;
import io.tenure.protocol.OneLine;
import io.tenure.protocol.proto.ScriptCall;
import io.tenure.protocol.tls.Tokens;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The node's end of one worker. The script thread uses it, and any thread may {@link #kill} it. */
final class WorkerProcess {
    private static final Logger LOGGER = LoggerFactory.getLogger(WorkerProcess.class);

    private static final List<String> JVM_OPTIONS = List.of(
            "-Xms8m",
            "-Xmx128m",
            // Lua's parser and pattern matcher recurse on the stack of the thread that calls them.
            "-Xss8m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:-UsePerfData",
            // A crash leaves no files, and nothing but the protocol appears on standard output.
            "-XX:+SuppressFatalErrorMessage",
            "-XX:-CreateCoredumpOnCrash",
            "-XX:+DisableAttachMechanism",
            "-XX:+DisplayVMOutputToStderr",
            "-Xlog:disable",
            "--enable-native-access=ALL-UNNAMED");

    private static final int BATCH_RESULTS_BYTES_MAX = 1 << 20;

    private final Path directory;
    private final Process process;
    private final DataInputStream in;
    private final DataOutputStream out;

    /** Why the worker was killed, or null. */
    private final AtomicReference<String> killedBecause = new AtomicReference<>();

    /** Starts a worker that unpacks the native library below {@code parent}. {@link #awaitGreeting} comes next. */
    WorkerProcess(String parent, int memoryBytesMax) throws IOException {
        directory = WorkerDirectory.createIn(parent);
        try {
            process = builder(directory, memoryBytesMax).start();
        } catch (IOException | OutOfMemoryError e) {
            deleteDirectory();
            throw e;
        }
        in = new DataInputStream(new BufferedInputStream(process.getInputStream(), WorkerProtocol.BUFFER_BYTES));
        out = new DataOutputStream(new BufferedOutputStream(process.getOutputStream(), WorkerProtocol.BUFFER_BYTES));
    }

    private static ProcessBuilder builder(Path directory, int memoryBytesMax) {
        List<String> command = new ArrayList<>();
        // Some distributions install an update of Java in a new directory, and delete the one of the running node.
        Path programs = Path.of(System.getProperty("java.home"), "bin");
        command.add(Files.isDirectory(programs) ? programs.resolve("java").toString() : "java");
        command.addAll(JVM_OPTIONS);
        command.addAll(List.of(
                "-Djava.io.tmpdir=" + directory,
                "-Duser.home=" + directory,
                LuaWorker.class.getName(),
                directory.toString(),
                Integer.toString(memoryBytesMax),
                Long.toString(ProcessHandle.current().pid())));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        // The node's environment may contain secrets, JVM options, or a locale that changes how Lua prints numbers.
        Map<String, String> environment = builder.environment();
        environment.keySet().retainAll(Set.of("LD_LIBRARY_PATH", "SystemRoot"));
        environment.put("CLASSPATH", absoluteClassPath());
        Stream.of("LC_ALL", "LC_CTYPE", "LANG")
                .map(System::getenv)
                .filter(locale -> locale != null && !locale.isEmpty())
                .findFirst()
                .ifPresent(locale -> environment.put("LC_CTYPE", locale)); // The JVM decodes paths with LC_CTYPE.
        return builder;
    }

    private static String absoluteClassPath() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .map(entry -> new File(entry).getAbsolutePath())
                .collect(Collectors.joining(File.pathSeparator));
    }

    void awaitGreeting() throws IOException {
        int greeting = in.readInt();
        if (greeting == WorkerProtocol.NO_LIBRARY) {
            throw new IOException("the library does not load: " + in.readUTF());
        }
        if (greeting != WorkerProtocol.GREETING) {
            throw new IOException("it is of another version; restart the node");
        }
    }

    /** Runs a script to its end. After an {@link IOException}, the worker must be {@linkplain #stop stopped}. */
    ByteString run(String owner, ScriptCall script, Function<Request, Reply> calls)
            throws IOException, ScriptAbortedException {
        out.writeUTF(owner);
        out.writeInt(0);
        write(script);
        while (true) {
            out.flush();
            byte message = in.readByte();
            switch (message) {
                case WorkerProtocol.CALL ->
                    ScriptValues.write(calls.apply(new Request(WorkerProtocol.readCall(in))), out);
                case WorkerProtocol.LOG -> logLine(owner);
                case WorkerProtocol.RESULT -> {
                    return UnsafeByteOperations.unsafeWrap(WorkerProtocol.readBytes(in, ScriptValues.BYTES_MAX));
                }
                case WorkerProtocol.TOO_LARGE ->
                    throw new ScriptAbortedException("returned more than " + ScriptValues.BYTES_MAX + " bytes or "
                            + ScriptValues.VALUES_MAX + " values");
                default -> throw new IOException("an unknown message " + message);
            }
        }
    }

    /**
     * As {@link ScriptEngine#runBatch}. After an {@link IOException}, the worker must be {@linkplain #stop stopped}.
     */
    List<ByteString> runBatch(String owner, List<ScriptEngine.Predicted> batch) throws IOException {
        out.writeUTF(owner);
        out.writeInt(batch.size());
        for (ScriptEngine.Predicted predicted : batch) {
            out.writeInt(predicted.calls().size());
            for (int i = 0; i < predicted.calls().size(); i++) {
                write(predicted.calls().get(i).from(0));
                write(predicted.replies().get(i));
            }
            write(predicted.script());
        }
        out.flush();
        List<ByteString> values = new ArrayList<>();
        long bytes = 0;
        for (int i = 0; i < batch.size(); i++) {
            byte[] value = readResultInBatch(owner);
            bytes += value == null ? 0 : value.length;
            if (value != null && bytes <= BATCH_RESULTS_BYTES_MAX) {
                values.add(UnsafeByteOperations.unsafeWrap(value));
            }
        }
        return values.size() == batch.size() ? values : List.of();
    }

    /** Returns null if the script has no result that can be used. */
    private byte[] readResultInBatch(String owner) throws IOException {
        byte message = in.readByte();
        for (; message == WorkerProtocol.LOG; message = in.readByte()) {
            logLine(owner);
        }
        return switch (message) {
            case WorkerProtocol.RESULT -> WorkerProtocol.readBytes(in, ScriptValues.BYTES_MAX);
            case WorkerProtocol.DEVIATED, WorkerProtocol.TOO_LARGE -> null;
            default -> throw new IOException("an unknown message " + message);
        };
    }

    private void write(ScriptCall script) throws IOException {
        out.writeBoolean(script.getCompileOnly());
        write(script.getText());
        write(script.getKeysList());
        write(script.getArgumentsList());
    }

    private void write(List<ByteString> words) throws IOException {
        out.writeInt(words.size());
        for (ByteString word : words) {
            write(word);
        }
    }

    private void write(ByteString bytes) throws IOException {
        out.writeInt(bytes.size());
        bytes.writeTo(out);
    }

    private void logLine(String owner) throws IOException {
        String text = new String(WorkerProtocol.readBytes(in, WorkerProtocol.LOG_BYTES_MAX), StandardCharsets.UTF_8);
        LOGGER.debug(
                "a script has logged (caller: {}): {}",
                owner,
                Tokens.redact(OneLine.of(text, WorkerProtocol.LOG_BYTES_MAX)));
    }

    boolean isUsable() {
        return killedBecause.get() == null && process.isAlive();
    }

    /** Makes the running script fail. {@code why} completes "the script ...". It does not wait. */
    void kill(String why) {
        killedBecause.compareAndSet(null, why);
        // Unlike the process, its handle does not close the streams, on which the script thread may be blocked.
        process.toHandle().destroyForcibly();
    }

    /** The first reason that was given to {@link #kill}, or null. */
    String killedBecause() {
        return killedBecause.get();
    }

    /** Ends the worker if it has not ended, closes its pipes, and returns its exit code. */
    int stop() {
        int exitCode = Processes.exitCodeOf(process.destroyForcibly());
        deleteDirectory();
        return exitCode;
    }

    private void deleteDirectory() {
        if (!WorkerDirectory.delete(directory.toFile())) {
            LOGGER.warn("could not delete {}, the directory of a Lua worker that has ended", directory);
        }
    }
}
