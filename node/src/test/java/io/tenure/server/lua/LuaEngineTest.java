package io.tenure.server.lua;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.tenure.api.redis.resp.Reply;
import io.tenure.api.redis.resp.Request;
import io.tenure.api.redis.script.ScriptAbortedException;
import io.tenure.api.redis.script.ScriptEngine;
import io.tenure.api.redis.script.ScriptValues;
import io.tenure.protocol.proto.ScriptCall;
import io.tenure.server.ClusterWithPorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The life cycle of the worker process. */
@Tag("full")
final class LuaEngineTest {
    private static final String ENDLESS = "redis.call('started') while true do end";

    @TempDir
    private Path folder;

    private static LuaEngine engine(Path... directories) {
        return new LuaEngine(
                60_000, 8 << 20, Stream.of(directories).map(Path::toString).toList());
    }

    private static Reply run(LuaEngine engine, String script, Runnable onCall) throws ScriptAbortedException {
        return run(engine, call(script, ""), onCall);
    }

    private static ScriptCall call(String script, String argument) {
        return ScriptCall.newBuilder()
                .setText(ByteString.copyFromUtf8(script))
                .addArguments(ByteString.copyFromUtf8(argument))
                .build();
    }

    private static Reply run(LuaEngine engine, ScriptCall call, Runnable onCall) throws ScriptAbortedException {
        return ScriptValues.decode(engine.run("owner", call, new ScriptEngine.Host() {
                    @Override
                    public Reply call(Request request) {
                        onCall.run();
                        return Reply.OK;
                    }

                    @Override
                    public long waitedNanos() {
                        return 0;
                    }
                }))
                .orElseThrow();
    }

    @Test
    void theWorkerUsesTheFirstWritableDirectoryAndIsReplacedAfterAKill() throws Exception {
        try (LuaEngine engine = engine(folder.resolve("absent"), folder)) {
            assertThatThrownBy(() -> run(
                            engine,
                            ENDLESS,
                            () -> assertThat(List.of(engine.kill("other"), engine.kill("owner")))
                                    .containsExactly(false, true)))
                    .isInstanceOf(ScriptAbortedException.class)
                    .hasMessageContaining("SCRIPT KILL");
            assertThat(run(engine, "return 1", () -> {})).isEqualTo(Reply.of(1));
            assertThat(folder).isEmptyDirectory();
        }
    }

    @Test
    void aBatchCountsOnlyIfEveryScriptMakesExactlyItsPredictedCalls() throws Exception {
        String script = """
                local a = ARGV[1]
                if a == 'fewer' then return 0 end
                if a == 'memory' then string.rep('x', 2^26) end
                local reply = redis.pcall(a == 'other' and 'del' or 'get', a)
                if a == 'more' then redis.pcall('get', a) end
                return reply""";
        try (LuaEngine engine = engine(folder)) {
            ClusterWithPorts.await("two quick runs", () -> {
                run(engine, call(script, "a"), () -> {});
                return engine.predictCalls("owner", call(script, "b")) != null;
            });
            assertThat(engine.predictCalls("other", call(script, "b"))).isNull();
            for (String deviation : List.of("fewer", "more", "other")) {
                assertThat(runBatch(engine, script, "b", deviation, "c"))
                        .as(deviation)
                        .isEmpty();
                assertThat(runBatch(engine, script, "b", "c")).containsExactly(Reply.of("b"), Reply.of("c"));
            }
            assertThat(runBatch(engine, script, "b", "memory")).isEmpty();
        }
    }

    /** The reply to each script's call is the script's argument. */
    private static List<Reply> runBatch(LuaEngine engine, String script, String... arguments) {
        List<ScriptEngine.Predicted> batch = Stream.of(arguments)
                .map(argument -> new ScriptEngine.Predicted(
                        call(script, argument),
                        engine.predictCalls("owner", call(script, argument)),
                        List.of(ScriptValues.encode(Reply.of(argument)))))
                .toList();
        return engine.runBatch("owner", batch).stream()
                .map(value -> ScriptValues.decode(value).orElseThrow())
                .toList();
    }

    @Test
    void aBusyWorkerEndsWhenItsNodeIsKilled() throws Exception {
        Process node = startBusyNode(System.getProperty("java.class.path"));
        List<ProcessHandle> workers = List.of();
        try {
            assertThat(node.inputReader().lines().anyMatch("started"::equals)).isTrue();
            workers = node.children().toList();
            ProcessHandle worker = workers.get(0);
            Duration before = cpuTime(worker);
            ClusterWithPorts.await(
                    "the script's loop", () -> cpuTime(worker).minus(before).toMillis() >= 100);
            node.destroyForcibly();
            // A process that has ended has no command, even if nothing has collected its exit code yet.
            ClusterWithPorts.await(
                    "the worker's end", () -> worker.info().command().isEmpty());
        } finally {
            node.destroyForcibly();
            workers.forEach(ProcessHandle::destroyForcibly);
        }
    }

    @Test
    void aLibraryThatDoesNotLoadGivesAClearErrorAndLeavesNoFiles(@TempDir Path broken) throws Exception {
        for (String name : List.of("liblua5164.so", "liblua51arm64.so", "liblua5164.dylib", "liblua51arm64.dylib")) {
            Files.writeString(broken.resolve(name), "not a library");
        }
        Process node = startBusyNode(broken + File.pathSeparator + System.getProperty("java.class.path"));
        try {
            assertThat(node.inputReader()
                            .lines()
                            .takeWhile(line -> !line.equals("started"))
                            .collect(Collectors.joining("\n")))
                    .contains(
                            "the library does not load", "UnsatisfiedLinkError", "It needs Linux with glibc or macOS");
            assertThat(folder).isEmptyDirectory();
        } finally {
            node.destroyForcibly();
        }
    }

    private Process startBusyNode(String classPath) throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        classPath,
                        BusyNode.class.getName(),
                        folder.toString())
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
    }

    private static Duration cpuTime(ProcessHandle process) {
        return process.info().totalCpuDuration().orElseThrow();
    }

    /** Stands in for a node whose worker runs an endless script. */
    static final class BusyNode {
        private BusyNode() {}

        public static void main(String[] args) throws ScriptAbortedException {
            run(engine(Path.of(args[0])), ENDLESS, () -> System.out.println("started"));
        }
    }
}
