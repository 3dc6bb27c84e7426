package io.tenure.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.cli.terminal.Deadline;
import io.tenure.cli.terminal.ProcessTree;
import io.tenure.cli.terminal.Watchdog;
import io.tenure.client.KeyRange;
import io.tenure.client.TenureClient;
import io.tenure.client.recipes.FencedLock;
import io.tenure.client.recipes.HeldKey;
import io.tenure.client.recipes.KeepAlive;
import io.tenure.command.CommandOutput;
import io.tenure.server.ClusterWithPorts;
import io.tenure.testing.AsciiClassPath;
import io.tenure.transport.Await;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code kv} as shell scripts use it, against a real node: locks, signals, pipes and exit codes. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@EnabledOnOs(OS.LINUX)
@Tag("full")
final class ScriptingTest {
    @TempDir
    private Path directory;

    private final List<ProcessHandle> started = new ArrayList<>();
    private ClusterWithPorts cluster;
    private TenureClient client;

    @BeforeEach
    void startNode() throws IOException {
        cluster = new ClusterWithPorts(directory, 1, "");
        client = cluster.client();
    }

    @AfterEach
    void stop() {
        for (ProcessHandle process : started) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
        cluster.close();
    }

    @Test
    void aCommandRunUnderALockGetsItsArgumentsStreamsAndFencingTokenAndSetsTheExitCode() throws Exception {
        Process kv = script("""
                exec $KV lock k -- sh -c 'echo $TENURE_FENCING_TOKEN; read line; printf "[%s]" "$line" "$@" >&2; exit 7' \\
                  sh -- --help -o '' 'a  b' '@file' '${HOME}' '"q"' '\\n%s' "$(printf '\\303\\251\\n.')"
                """);
        BufferedReader output = output(kv);
        long token = Long.parseLong(output.readLine());
        assertThat(client.getAll(List.of("k")).get(0).revision()).isEqualTo(token);
        assertThat(client.get("k").orElseThrow()).contains("pid " + kv.pid());
        kv.getOutputStream().write("input\n".getBytes(StandardCharsets.UTF_8));
        kv.getOutputStream().close();
        assertThat(output.lines())
                .containsExactly("[input][--][--help][-o][][a  b][@file][${HOME}][\"q\"][\\n%s][\u00e9", ".]");
        assertThat(kv.waitFor()).isEqualTo(7);
        assertThat(client.count(KeyRange.all())).isZero();
    }

    @Test
    void aCommandThatCannotStartLeavesNoLock() {
        assertThat(kv("lock", "k", "--", "no-such-program"))
                .isEqualTo("1 kv: cannot run 'no-such-program': command not found in PATH\n");
        assertThat(kv("lock", "k", "--", directory.toString())).endsWith("it is not an executable file\n");
        // An argument that is too long fails only after the lock has been acquired.
        assertThat(kv("lock", "k", "--", "true", "x".repeat(4 << 20))).startsWith("1 kv: cannot run 'true': ");
        assertThat(client.count(KeyRange.all())).isZero();
    }

    @Test
    void aLockOnAKeyWithoutATtlSaysThatItWillNotExpire() throws Exception {
        client.setBytes(new byte[] {'k'}, new byte[] {-1});
        for (String wait : List.of("0", "10ms")) {
            assertThat(kv("lock", "--wait", wait, "k", "--", "true"))
                    .startsWith("4 ")
                    .containsOnlyOnce("will not expire");
        }
        client.delete("k");
    }

    @Test
    void theCommandDoesNotRunWithoutTheLock() throws Exception {
        String marker = directory.resolve("ran").toString();
        try (KeepAlive keepAlive = new KeepAlive(client, Duration.ofMinutes(5));
                HeldKey held =
                        new FencedLock(keepAlive, "-k", "test").tryAcquire().orElseThrow()) {
            String refusal = "kv: the lock '-k' is taken, so the command was not run\n";
            assertThat(kv("lock", "--wait", "0", "--", "-k", "--", "touch", marker))
                    .isEqualTo("4 " + refusal);
            assertThat(kv("lock", "--wait", "100ms", "--", "-k", "--", "touch", marker))
                    .isEqualTo("4 kv: waiting for the lock '-k', held by 'test'\n" + refusal);
            Process waiter = script("exec $KV lock -- -k touch ran");
            Await.until("one waiter", () -> client.count(KeyRange.prefix("__tenure/")) == 1);
            waiter.toHandle().destroy();
            assertThat(waiter.waitFor()).isEqualTo(143);
            assertThat(client.count(KeyRange.prefix("__tenure/"))).isZero();
            assertThat(held.isHeld()).isTrue();
        }
        cluster.stopAll();
        assertThat(kv("lock", "--timeout", "100ms", "k", "--", "touch", marker)).startsWith("2 kv: ");
        assertThat(Path.of(marker)).doesNotExist();
    }

    @Test
    void onSigtermTheLockIsReleasedOnlyAfterTheCommandHasEnded() throws Exception {
        Process kv = script("""
                exec $KV lock --kill-after 5m k -- sh -c 'trap "echo stopping; read line; exit 5" TERM; echo ready; sleep 300 & wait'
                """);
        BufferedReader output = output(kv);
        assertThat(output.readLine()).isEqualTo("ready");
        Await.until(
                "the watchdog, the shell and its child", () -> kv.descendants().count() == 3);
        kv.toHandle().destroy();
        assertThat(output.readLine()).isEqualTo("stopping");
        assertThat(kv("lock", "--wait", "100ms", "k", "--", "true")).startsWith("4 ");
        kv.getOutputStream().close();
        assertThat(kv.waitFor()).isEqualTo(5);
        assertThat(client.get("k")).isEmpty();
    }

    @Test
    void aLostLockEndsTheCommandAndItsDescendantsEvenIfTheyIgnoreSigterm() throws Exception {
        Process kv = script("""
                exec $KV lock --ttl 3s k -- sh -c 'trap "" TERM; sleep 300 & echo $$ $!; wait'
                """);
        BufferedReader output = output(kv);
        List<ProcessHandle> processes = Stream.of(output.readLine().split(" "))
                .map(id -> ProcessHandle.of(Long.parseLong(id)).orElseThrow())
                .toList();
        started.addAll(processes);
        client.delete("k");
        client.set("k", "next holder");
        assertThat(kv.waitFor()).isEqualTo(3);
        assertThat(processes).noneMatch(ProcessTree::isRunning);
        assertThat(output.readLine()).startsWith("kv: the lock 'k' was lost").endsWith("the command was stopped");
        assertThat(client.get("k")).contains("next holder");
    }

    @Test
    void killingKvEndsTheCommandWithItsDescendantsAndOrphans() throws Exception {
        Process kv = script("""
                exec $KV lock --ttl 1h k -- sh -c 'trap "" TERM HUP; (sleep 300 & echo $!); env -i sleep 300 & echo $!; echo $$; wait'
                """);
        List<ProcessHandle> processes = processesNamedBy(kv, 3);

        kv.toHandle().destroyForcibly();

        Await.until("their end", () -> processes.stream().noneMatch(ProcessTree::isRunning));
        assertThat(client.get("k")).isPresent();
    }

    /** Closing it ends its input, as the death of the JVM does. */
    @Test
    void theWatchdogFindsACommandAndItsChildrenWithoutTheirEnvironment() throws Exception {
        List<ProcessHandle> processes;
        List<String> warnings = new CopyOnWriteArrayList<>();
        try (Watchdog watchdog = new Watchdog(warnings::add)) {
            Process command = script("sleep 300 & echo $!; echo $$; wait");
            watchdog.watch(command);
            processes = processesNamedBy(command, 2);
        }

        assertThat(warnings).isEmpty();
        for (ProcessHandle process : processes) {
            assertThat(new ProcessTree(process).awaitEnd(Duration.ofSeconds(20)))
                    .isTrue();
        }
    }

    @Test
    void aCommandEndsEvenIfKvDiesWhileStartingIt() throws Exception {
        Process kv = script("exec $KV lock --ttl 1h k -- sh -c 'echo $$ > pid; kill -9 $PPID; exec sleep 300'");
        assertThat(kv.waitFor()).isEqualTo(137);

        Optional<ProcessHandle> command = ProcessHandle.of(
                Long.parseLong(Files.readString(directory.resolve("pid")).strip()));
        command.ifPresent(started::add);
        Await.until("its end", () -> command.filter(ProcessTree::isRunning).isEmpty());
    }

    @Test
    void aWatchdogThatWasKilledIsReplaced() throws Exception {
        Process kv = script("exec $KV lock --ttl 1h k -- sh -c 'echo $$; exec sleep 300'");
        BufferedReader output = output(kv);
        ProcessHandle command =
                ProcessHandle.of(Long.parseLong(output.readLine())).orElseThrow();
        started.add(command);
        ProcessHandle watchdog =
                kv.children().filter(child -> !child.equals(command)).findAny().orElseThrow();

        watchdog.destroyForcibly();
        assertThat(output.readLine()).contains("watchdog", "has been replaced");
        kv.toHandle().destroyForcibly();

        Await.until("the end of the command", () -> !ProcessTree.isRunning(command));
    }

    @Test
    void aCommandThatExitsByItselfLeavesItsBackgroundProcessesRunning() throws Exception {
        Process kv = script("exec $KV lock k -- sh -c 'sleep 300 & echo $!'");
        ProcessHandle background = processesNamedBy(kv, 1).get(0);

        assertThat(kv.waitFor()).isZero();
        assertThat(new ProcessTree(background).awaitEnd(Duration.ofMillis(200))).isFalse();
    }

    /** Reads one process ID from each of the next lines of output. */
    private List<ProcessHandle> processesNamedBy(Process kv, int count) {
        List<ProcessHandle> processes = output(kv)
                .lines()
                .limit(count)
                .map(id -> ProcessHandle.of(Long.parseLong(id)).orElseThrow())
                .toList();
        started.addAll(processes);
        return processes;
    }

    @Test
    void anOutageEndsTheCommandRunUnderALockWithoutWaitingForTheCluster() throws Exception {
        Process kv = script("exec $KV lock --ttl 3s k -- sh -c 'echo $$; exec sleep 300'");
        BufferedReader output = output(kv);
        ProcessHandle command =
                ProcessHandle.of(Long.parseLong(output.readLine())).orElseThrow();
        started.add(command);
        cluster.stopAll();
        // The request timeout is 60 s, so an exit within 30 s proves that kv detected the lock's expiry by its own
        // clock.
        assertThat(command.onExit()).succeedsWithin(Duration.ofSeconds(30));
        assertThat(output.readLine()).startsWith("kv: the lock 'k' was lost");
    }

    @ParameterizedTest
    @CsvSource({
        "register k v --forward-hup, USR1 USR2 WINCH ALRM HUP, TERM",
        "register k v, USR1, HUP",
        "lock k, USR1, HUP"
    })
    void signalsReachTheCommand(String command, String forwarded, String stopping) throws Exception {
        Process kv = script("""
                exec env --default-signal $KV %s --ttl 1h -- sh -c '
                  for name in %s; do trap "echo $name" $name; done
                  trap "exit 5" TERM; sleep 300 & echo ready; until wait; do :; done'
                """.formatted(command, forwarded));
        BufferedReader output = output(kv);
        assertThat(output.readLine()).isEqualTo("ready");
        started.addAll(kv.descendants().toList());
        for (String name : forwarded.split(" ", -1)) {
            signal(name, kv.pid());
            assertThat(output.readLine()).isEqualTo(name);
        }
        signal(stopping, kv.pid());
        assertThat(kv.waitFor()).isEqualTo(5);
    }

    @Test
    void aRegisteredServiceStartsWithoutBlockedSignals() throws Exception {
        Process kv = script("exec $KV register k v -- grep SigBlk /proc/self/status");
        assertThat(output(kv).readLine()).matches("SigBlk:\\s0+");
    }

    @Test
    void aDrainRemovesTheKeyThenSignalsTheMasterAndThenItsWorkers() throws Exception {
        Process kv = script("""
                exec $KV register k v --ttl 1h --drain 1s --kill-after 5m -- \\
                  sh -c 'trap "echo draining; read line; exit 5" TERM; sleep 300 & echo $!; wait' 2> errors
                """);
        BufferedReader output = output(kv);
        ProcessHandle worker =
                ProcessHandle.of(Long.parseLong(output.readLine())).orElseThrow();
        started.add(worker);
        Await.until("the key", () -> client.get("k").isPresent());
        Deadline drain = Deadline.after(Duration.ofSeconds(1));
        kv.toHandle().destroy();
        assertThat(output.readLine()).isEqualTo("draining");
        assertThat(drain.hasPassed()).isTrue();
        Await.until("its removal", () -> client.get("k").isEmpty());
        assertThat(new ProcessTree(worker).awaitEnd(Duration.ofMillis(200))).isFalse();
        kv.getOutputStream().close();
        assertThat(kv.waitFor()).isEqualTo(5);
        assertThat(ProcessTree.isRunning(worker)).isFalse();
    }

    private void signal(String name, long pid) throws Exception {
        assertThat(script("kill -s " + name + " " + pid).waitFor()).isZero();
    }

    @Test
    void aClosedPipeEndsAWatchQuietlyButAFullDiskIsAnError() throws Exception {
        client.set("a", "1");
        Process watch = script("exec $KV watch --list 2> errors");
        assertThat(output(watch).readLine()).isEqualTo("RESYNC");
        watch.getInputStream().close();
        client.set("b", "2");
        assertThat(watch.waitFor()).isZero();
        assertThat(directory.resolve("errors")).isEmptyFile();

        Process scan = script("exec $KV scan > /dev/full");
        assertThat(output(scan).readLine()).startsWith("kv: the output could not be written: ");
        assertThat(scan.waitFor()).isEqualTo(2);
    }

    @Test
    void healthAndGetWithRequireWriteNothingToTheCluster() throws IOException {
        client.set("a", "1");
        Path log = directory.resolve("logs_node_0/logs.txt");
        String before = Files.readString(log);
        assertThat(kv("health")).startsWith("0 healthy");
        assertThat(kv("get", "--require", "--raw", "a")).isEqualTo("0 1");
        assertThat(kv("get", "--require", "--hex", "62")).isEqualTo("4 kv: the key '62' is absent\n");
        assertThat(log).hasContent(before);
    }

    /**
     * Starts a script in an ASCII locale, as under cron. In it, {@code $KV} runs kv with the node's address in
     * TENURE_CLUSTER.
     */
    private Process script(String script) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", script)
                .directory(directory.toFile())
                .redirectErrorStream(true);
        builder.environment()
                .put("PATH", Path.of(System.getProperty("java.home"), "bin") + ":" + System.getenv("PATH"));
        builder.environment().put("LC_ALL", "C");
        builder.environment().put("TENURE_CLUSTER", cluster.addresses());
        builder.environment().put("CLASSPATH", AsciiClassPath.get());
        builder.environment()
                .put("KV", "java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC " + Kv.class.getName() + " --timeout 60s");
        Process process = builder.start();
        started.add(process.toHandle());
        return process;
    }

    private static BufferedReader output(Process process) {
        return process.inputReader(StandardCharsets.UTF_8);
    }

    /** Runs kv in this process, and returns its exit code followed by all that it printed. */
    private String kv(String... words) {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        CommandOutput out = new CommandOutput(printed);
        String[] all = Stream.concat(Stream.of("--cluster", cluster.addresses()), Stream.of(words))
                .toArray(String[]::new);
        return Kv.run(InputStream.nullInputStream(), out, out, all) + " " + printed.toString(StandardCharsets.UTF_8);
    }
}
