package io.tenure.api.redis.script.lua;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.tenure.api.redis.resp.Reply;
import io.tenure.api.redis.resp.Request;
import io.tenure.api.redis.script.ScriptAbortedException;
import io.tenure.api.redis.script.ScriptEngine;
import io.tenure.api.redis.script.ScriptValues;
import io.tenure.protocol.proto.ScriptCall;
import io.tenure.transport.Await;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the life cycle of the Lua worker process. */
@Tag("full")
final class LuaEngineTest {
    private static final String ENDLESS = "redis.call('started') while true do end";
    private static final List<String> SPACES = List.of("", "\n", "--a, end ')\n", "--[ (\r", "--[==[ ]] \n do, ]==]");

    /** Lua statements that have no effect, but could confuse a scanner of source text or bytecode. */
    private static final List<String> STATEMENTS = List.of(
            "local select, rest, _end, end1 = t == nil, t == true, 1. - -0.5e-3, t[ [[end]] ]",
            "assert(#'function(a, b, ...) end' == 23)",
            "local s = '\\' end \\\\' .. \"' \\\n if --\" .. '' .. '\0'",
            "local s = [=[ ]] end " + "x".repeat(300) + "]=]",
            "if t then do end elseif p then else end for i = 1, 2 do repeat until true end",
            "assert((function(a, b, ...) return arg.n end)(1, 2, nil, nil) == 2)",
            "(function(a, b)end)(...)");

    @TempDir
    private Path folder;

    private static LuaEngine engine(Path... directories) {
        return new LuaEngine(
                60_000, 8 << 20, Stream.of(directories).map(Path::toString).toList(), () -> {});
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
    void aBatchSucceedsOnlyIfEveryScriptMakesExactlyItsPredictedCalls() throws Exception {
        String script = """
                local a = ARGV[1]
                if a == 'fewer' then return 0 end
                if a == 'memory' then string.rep('x', 2^26) end
                local reply = redis.pcall(a == 'other' and 'del' or 'get', a)
                if a == 'more' then redis.pcall('get', a) end
                return reply""";
        try (LuaEngine engine = engine(folder)) {
            Await.until("two quick runs", () -> {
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

    @Test
    void scriptKillStopsABatch() throws Exception {
        try (LuaEngine engine = engine(folder)) {
            run(engine, "return 1", () -> {});
            FutureTask<List<ByteString>> batch = new FutureTask<>(() -> engine.runBatch(
                    "owner", List.of(new ScriptEngine.Predicted(call("while true do end", ""), List.of(), List.of()))));
            engine.scriptThread().execute(batch);
            Await.until("a batch to kill", () -> engine.kill("owner"));
            assertThatThrownBy(batch::get).hasMessageContaining("SCRIPT KILL");
            assertThat(engine.kill("owner")).isFalse();
        }
    }

    /** The reply to each script's call is the script's argument. */
    private static List<Reply> runBatch(LuaEngine engine, String script, String... arguments)
            throws ScriptAbortedException {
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

    /**
     * These indexes cannot crash the worker even if the range check is missing, because Lua truncates them to 32 bits.
     */
    @Test
    void unpackChecksItsRangeBeforeLuaDoes() throws Exception {
        try (LuaEngine engine = engine(folder)) {
            for (String range : List.of("2^32 + 1, 2", "1, 2^32 + 2", "'4294967297'", "1 - 2^32", "0/0")) {
                assertThat(run(engine, "return (select(2, pcall(unpack, {7, 8}, " + range + ")))", () -> {}))
                        .as(range)
                        .isEqualTo(Reply.of("bad argument to 'unpack' (an index must fit into 32 bits)"));
            }
            assertThat(run(engine, "return select('#', unpack({}, -1, 7995))", () -> {}))
                    .isEqualTo(Reply.of(7_997));
            assertThat(run(engine, "return (select(2, pcall(function() unpack({}, 1, 9000) end)))", () -> {}))
                    .isEqualTo(Reply.of("user_script:1: too many results to unpack"));
        }
    }

    /**
     * The body of a rewritten function runs in a tail call, so it does not know the line of its caller. Each call here
     * passes all its arguments, so it cannot crash the worker even if the rewrite is missing.
     */
    @Test
    void randomFunctionsWithNamedAndVariableArgumentsAreRewrittenAndKeepTheirResults() throws Exception {
        Random random = new Random(1);
        try (LuaEngine engine = engine(folder)) {
            for (int i = 0; i < 300; i++) {
                String body = "return ''";
                String expected = "";
                for (int depth = random.nextInt(5); depth >= 0; depth--) {
                    int names = random.nextInt(8);
                    String dot = random.nextBoolean() ? ":" : ".";
                    body = """
                            local t, p = {}, '-' function t%sf%s(%s...%s) %s
                              local _, line = pcall(error, '', 4)
                              return tostring(line == '') .. p .. table.concat({...}) .. (function() %s end)()
                            end return '' .. t%sf(%s%d, 9)""".formatted(
                                    dot,
                                    oneOf(SPACES, random),
                                    ("p," + oneOf(SPACES, random)).repeat(names),
                                    oneOf(SPACES, random),
                                    oneOf(STATEMENTS, random),
                                    body,
                                    dot,
                                    "'+', ".repeat(names),
                                    depth);
                    expected = (names > (dot.equals(":") ? 0 : 1)) + (names > 0 ? "+" : "-") + depth + 9 + expected;
                }
                ScriptCall call = random.nextBoolean() ? call(body, "") : call("return loadstring(ARGV[1])()", body);
                assertThat(run(engine, call, () -> {})).as(body).isEqualTo(Reply.of(expected));
            }
        }
    }

    private static String oneOf(List<String> choices, Random random) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Ctrl-C and some service managers signal all processes of a node, which then still finishes its scripts. */
    @Test
    void aSignalToStopDoesNotEndARunningScript() throws Exception {
        try (LuaEngine engine = engine(folder)) {
            Runnable signal = () -> {
                ProcessHandle worker = ProcessHandle.current()
                        .children()
                        .filter(child -> child.info().commandLine().orElse("").contains(folder.toString()))
                        .findFirst()
                        .orElseThrow();
                assertThat(worker.destroy()).isTrue();
                assertThat(worker.onExit()).failsWithin(1, TimeUnit.SECONDS);
            };
            assertThat(run(engine, "redis.call('started') return 1", signal)).isEqualTo(Reply.of(1));
        }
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
            Await.until("the script's loop", () -> cpuTime(worker).minus(before).toMillis() >= 100);
            node.destroyForcibly();
            // A process that has ended has no command, even if nothing has collected its exit code yet.
            Await.until("the worker's end", () -> worker.info().command().isEmpty());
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
