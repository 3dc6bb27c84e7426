package io.tenure.server.lua;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tenure.api.redis.resp.Reply;
import io.tenure.api.redis.resp.Request;
import io.tenure.api.redis.script.ScriptAbortedException;
import io.tenure.api.redis.script.ScriptValues;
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

    private final Path directory;
    private final Process process;
    private final DataInputStream in;
    private final DataOutputStream out;

    /** Why it was killed, or null. */
    private final AtomicReference<String> killedBecause = new AtomicReference<>();

    /** Starts a worker that unpacks the native library below {@code parent}. {@link #awaitGreeting} comes next. */
    WorkerProcess(String parent, int memoryBytesMax) throws IOException {
        directory = WorkerDirectory.createIn(parent);
        try {
            process = builder(directory, memoryBytesMax).start();
        } catch (IOException e) {
            deleteDirectory();
            throw e;
        }
        in = new DataInputStream(
                new BufferedInputStream(process.getInputStream(), WorkerProtocol.BUFFER_BYTES));
        out = new DataOutputStream(new BufferedOutputStream(process.getOutputStream(), WorkerProtocol.BUFFER_BYTES));
    }

    private static ProcessBuilder builder(Path directory, int memoryBytesMax) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(JVM_OPTIONS);
        command.addAll(List.of(
                "-Djava.io.tmpdir=" + directory,
                "-Duser.home=" + directory,
                LuaWorker.class.getName(),
                directory.toString(),
                Integer.toString(memoryBytesMax),
                Long.toString(ProcessHandle.current().pid())));
        ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile()).redirectError(ProcessBuilder.Redirect.INHERIT);
        // The node's environment may contain secrets, JVM options, or a locale that changes how Lua prints numbers.
        Map<String, String> environment = builder.environment();
        environment.keySet().retainAll(Set.of("LD_LIBRARY_PATH", "SystemRoot"));
        environment.put("CLASSPATH", absoluteClassPath());
        Stream.of("LC_ALL", "LC_CTYPE", "LANG")
                .map(System::getenv)
                .filter(locale -> locale != null && !locale.isEmpty())
                .findFirst()
                .ifPresent(locale -> environment.put("LC_CTYPE", locale)); // The JVM decodes paths by it.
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
        out.writeBoolean(script.getCompileOnly());
        write(script.getText());
        write(script.getKeysList());
        write(script.getArgumentsList());
        while (true) {
            out.flush();
            byte message = in.readByte();
            switch (message) {
                case WorkerProtocol.CALL -> ScriptValues.write(calls.apply(readCall()), out);
                case WorkerProtocol.LOG -> LOGGER.debug("a script of {} has logged: {}", owner, readLogLine());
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

    private Request readCall() throws IOException {
        byte[][] words = new byte[WorkerProtocol.readCount(in, WorkerProtocol.CALL_WORDS_MAX)][];
        if (words.length == 0) {
            throw new IOException("a call without a command");
        }
        int bytesLeft = WorkerProtocol.CALL_BYTES_MAX;
        for (int i = 0; i < words.length; i++) {
            words[i] = WorkerProtocol.readBytes(in, bytesLeft);
            bytesLeft -= words[i].length;
        }
        return new Request(words);
    }

    private String readLogLine() throws IOException {
        String text = new String(WorkerProtocol.readBytes(in, WorkerProtocol.LOG_BYTES_MAX), StandardCharsets.UTF_8);
        return Tokens.redact(OneLine.of(text, WorkerProtocol.LOG_BYTES_MAX));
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
        int exitCode = process.destroyForcibly().onExit().join().exitValue();
        deleteDirectory();
        return exitCode;
    }

    private void deleteDirectory() {
        if (!WorkerDirectory.delete(directory.toFile())) {
            LOGGER.warn("could not delete {}, the directory of a Lua worker that has ended", directory);
        }
    }
}
