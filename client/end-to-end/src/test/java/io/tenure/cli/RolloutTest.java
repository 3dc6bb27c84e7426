package io.tenure.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.TenureClient;
import io.tenure.client.recipes.KeepAlive;
import io.tenure.client.recipes.Registry;
import io.tenure.server.ClusterWithPorts;
import io.tenure.transport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A job that waits for exporters, and {@code kv register}, against a real node. Each test has its own prefixes. */
@Tag("full")
final class RolloutTest {
    private static final String PROTECT = "--protect-registrations=1h";

    private static ClusterWithPorts cluster;
    private static TenureClient client;
    private final String prefix = UUID.randomUUID() + "/";
    private final String reports = "hosts/" + prefix;
    private final List<RunningKv> started = new CopyOnWriteArrayList<>();
    private volatile Runnable onWaiting = () -> {};

    @TempDir
    private Path source;

    @TempDir
    private Path host;

    @BeforeAll
    static void startCluster(@TempDir Path data) throws IOException {
        cluster = new ClusterWithPorts(data, 1, "");
        client = cluster.client();
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

    @AfterEach
    void stopCommands() {
        started.forEach(RunningKv::close);
    }

    @Test
    void aRestartedHostStillRejectsTheTreeUntilItIsReverted() throws Exception {
        RunningKv exporter = exporter("--check=grep -q good {}/a");
        assertThat(job("good").result().exitCode()).isZero();
        assertFails(job("typo"), "'web1' rejected");
        exporter.close();
        exporter("--check=grep -q good {}/a");
        assertFails(job("typo"), "'web1' rejected");
        assertThat(job("good").result().exitCode()).isZero();
    }

    @Test
    void aHostReportsLoadedOnlyAfterItsCommandHasSucceeded() throws Exception {
        client.set(prefix + "a", "1");
        assertThat(start("export", prefix, "--dir=" + host).result().exitCode()).isZero();
        for (int start = 0; start < 2; start++) {
            RunningKv exporter = exporter("--", "false");
            assertFails(job("1"), "'web1' failed: the command failed with exit code 1; see the log");
            exporter.close();
        }
        exporter("--", "true");
        assertThat(job("1").result().exitCode()).isZero();
    }

    @Test
    void aHostThatCannotShowAKeyFailsTheJob() throws Exception {
        Files.writeString(host.resolve("a"), "local");
        exporter();
        assertFails(job("1"), "'web1' failed");
    }

    @Test
    void aJobFailsIfHostsAreMissingOrSilentOrItsTreeIsReplaced() throws Exception {
        assertFails(job("1"), "no host reports");
        RunningKv exporter = exporter();
        assertThat(job("1").result().exitCode()).isZero();
        exporter.close();
        client.expire(reports + "web1", Duration.ofHours(1));

        RunningKv replaced = job("2");
        replaced.awaitMessage("0 of 1");
        client.set(prefix + "extra", "1");
        assertFails(replaced, "replaced");
        // The report has the right digest, but is older than the change.
        assertFails(job("1", "--wait=1s"), "'web1' timed out");

        assertFails(jobWith("3", () -> client.delete(reports + "web1")), "'web1' vanished");
    }

    @Test
    void aHostWhoseReportHasExpiredIsStillAwaited() throws Exception {
        exporter().close();
        client.expire(reports + "web1", Duration.ofHours(1));
        RunningKv job = job("1");
        job.awaitMessage("0 of 1");
        // The second host only shows when the job has read the reports.
        String stale = report();
        client.delete(reports + "web1");
        client.setExpiring(reports + "web2", stale, Duration.ofHours(1));
        job.awaitMessage("waiting for 'web1', 'web2'");
        exporter();
        client.setExpiring(reports + "web2", report(), Duration.ofHours(1));
        assertThat(job.result().exitCode()).isZero();
    }

    @Test
    void aTreeThatWasLoadedInBetweenDoesNotCount() throws Exception {
        exporter().close();
        client.expire(reports + "web1", Duration.ofHours(1));
        Runnable replaceAndRestore = () -> {
            client.set(prefix + "a", "other");
            exporter().close();
            client.set(prefix + "a", "1");
        };
        assertFails(jobWith("1", replaceAndRestore), "replaced");
    }

    @Test
    void filesInPlaceAreCheckedAndLoadedOnce() throws Exception {
        client.set(prefix + "a", "1");
        exporter("--", "true").close();
        RunningKv strict = exporter("--check=grep -q good {}/a", "--", "true");
        client.set(prefix + "a", "1");
        assertFails(job("1"), "'web1' rejected");
        strict.close();
        Files.delete(host.resolve("..kv/loaded")); // Version 0.4.0 leaves no such record.
        for (int start = 0; start < 2; start++) {
            exporter("--", "sh", "-c", "echo run >> \"$0\"/reloads", host.toString())
                    .close();
            assertThat(host.resolve("reloads")).hasContent("run");
        }
    }

    @ParameterizedTest
    @CsvSource({"0, loaded", "1, failed"})
    void aHostReportsAlthoughTheFilesChangeDuringEachRun(int exitCode, String state) {
        String awaitsChange =
                "a=$(cat \"$0\"/a) && while test \"$(cat \"$0\"/a)\" = $a; do sleep 0.02; done; exit " + exitCode;
        exporter("--retries=1", "--", "sh", "-c", awaitsChange, host.toString());
        String first = report();
        Await.until("a report", () -> {
            client.add(prefix + "a", 1);
            return !report().equals(first) && report().contains(state);
        });
    }

    @Test
    void heldFilesSurviveARestartButNotAnExportWithoutTheOption() throws Exception {
        RunningKv exporter = exporter(PROTECT);
        client.set(prefix + "web/permanent", "1");
        register("1", "a", "b", "c", "d");
        awaitFiles("permanent", "a", "b", "c", "d");
        expire("a", "b", "c");
        exporter.awaitMessage("lost the cluster: 'web/a', 'web/b', 'web/c'");
        exporter.close();
        expire("d");
        client.delete(prefix + "web/permanent");

        exporter = exporter(PROTECT);
        assertThat(report()).contains("loaded", "'web/d'");
        awaitFiles("a", "b", "c", "d");
        // The manual's way to remove one held file, and a key that needs the place of another.
        client.set(prefix + "web/a", "");
        client.delete(prefix + "web/a");
        client.set(prefix + "web/b/file", "1");
        Await.until("the directory", () -> Files.exists(host.resolve("web/b/file")));
        awaitFiles("b", "c", "d");
        exporter.close();
        assertThat(start("export", prefix, "--dir=" + host).result().exitCode()).isZero();
        awaitFiles("b");
    }

    @Test
    void aRegistrationThatFailsTheCheckKeepsItsLastGoodValueAndBlocksNoOther() throws Exception {
        register("good", "a", "c", "e");
        register("typo", "b", "d");
        exporter(PROTECT, "--check=sh -c '! grep -rq typo \"$0\"' {}");
        assertThat(report()).contains("loaded", "left out: 'web/b', 'web/d'");
        awaitFiles("a", "c", "e");
        register("typo", "a");
        expire("d");
        client.delete(prefix + "web/c");
        register("good", "b");
        awaitFiles("a", "b", "e");
        assertThat(host.resolve("web/a")).hasContent("good");
        assertThat(job("good").result().exitCode()).isZero();
        assertFails(job("typo"), "'web1' rejected");
    }

    @Test
    void aServiceWhoseOnlyReplacementHasATypoKeepsItsFileAndBlocksNoOther() throws Exception {
        String check = "--check=sh -c '! grep -rq typo \"$0\"' {}";
        client.setExpiring(prefix + "api/old", "good", Duration.ofHours(1));
        register("good", "a");
        RunningKv exporter = exporter(PROTECT, check);
        awaitFiles("a");
        client.setExpiring(prefix + "api/new", "typo", Duration.ofHours(1));
        client.delete(prefix + "api/old");
        register("good", "b");
        awaitFiles("a", "b");
        exporter.awaitMessage("until a replacement passes: 'api/old'");
        exporter.close();

        register("good", "c");
        exporter(PROTECT, check);
        awaitFiles("a", "b", "c");
        assertThat(host.resolve("api/old")).hasContent("good");
        assertThat(report()).contains("until a replacement passes: 'api/old'");
        client.setExpiring(prefix + "api/new", "good", Duration.ofHours(1));
        Await.until("the removal", () -> !Files.exists(host.resolve("api/old")));
    }

    @Test
    void aHeldFileThatStopsPassingTheCheckBlocksNoOtherService() throws Exception {
        register("1", "only");
        RunningKv exporter = exporter(PROTECT, "--check=test ! -e {}/unresolved -o ! -e {}/web/only");
        awaitFiles("only");
        expire("only");
        exporter.awaitMessage("lost the cluster: 'web/only'");
        Files.createFile(host.resolve("unresolved"));

        client.setExpiring(prefix + "api/a", "1", Duration.ofHours(1));
        exporter.awaitMessage("are removed: 'web/only'");
        assertThat(host.resolve("api/a")).hasContent("1");
    }

    @Test
    void aLiveRegistrationIsLeftOutOnlyWhileItFailsTheCheck() throws Exception {
        register("1", "only");
        exporter(PROTECT, "--retries=1", "--check=test ! -e {}/unresolved -o ! -e {}/web/only");
        String first = report();
        Files.createFile(host.resolve("unresolved"));
        client.setExpiring(prefix + "api/a", "1", Duration.ofHours(1));
        Await.until("a report", () -> !report().equals(first) && !report().contains("starting"));
        assertThat(report()).contains("loaded", "left out: 'web/only'");
        assertThat(host.resolve("api/a")).hasContent("1");
        awaitFiles();

        Files.delete(host.resolve("unresolved"));
        awaitFiles("only");
    }

    @Test
    void aCheckThatFailsOnAnyFilesIsNotBlamedOnARegistration() throws Exception {
        register("1", "a");
        exporter(PROTECT, "--check=test ! -e {}/broken");
        String first = report();
        Files.createFile(host.resolve("broken"));
        register("1", "b");
        Await.until("a report", () -> !report().equals(first) && !report().contains("starting"));
        assertThat(report()).contains("rejected");
    }

    @Test
    void aFailedCheckIsRepeatedEvenAfterItWasReported() throws Exception {
        client.set(prefix + "a", "1");
        exporter("--retries=1", "--check=test -e {}/mounted");
        assertThat(report()).contains("rejected");
        Files.createFile(host.resolve("mounted"));
        Await.until("the report", () -> report().contains("loaded"));
        assertThat(host.resolve("a")).hasContent("1");
    }

    @Test
    void anOverwrittenReportIsRepaired() {
        RunningKv exporter = exporter();
        client.set(reports + "web1", "other");
        exporter.awaitMessage("another client");
        Await.until("the report", () -> report().contains("loaded"));
    }

    @Test
    void aDirectoryThatCannotBeClaimedIsReported() throws Exception {
        Files.createDirectories(host.resolve("..kv/prefix"));
        assertThat(exporter().result().exitCode()).isOne();
        assertThat(report()).contains("failed");
    }

    @Test
    void anOversizedKeyIsRefused() throws Exception {
        String key = "é".repeat(2049);
        assertThat(start("register", key, "1", "--", "true").result().err()).contains("cannot register", "4096");
        RunningKv export = start("export", prefix, "--dir=" + host, "--follow", "--report=" + key + "/");
        assertThat(export.result().err()).contains("--report", "4096");
    }

    @Test
    void aHealthyRegistrationIsRemovedWhenItsCommandExits() throws Exception {
        String script = "while test -d \"$0\" -a ! -e \"$0\"/end; do sleep 0.05; done";
        RunningKv service = start("register", prefix + "a", "1", "--ttl=1h", "--", "sh", "-c", script, host.toString());
        Await.until("the key", () -> client.get(prefix + "a").isPresent());
        Files.createFile(host.resolve("end"));
        assertThat(service.result().exitCode()).isZero();
        Await.until("its removal", () -> client.get(prefix + "a").isEmpty());
    }

    @Test
    void aRegistrationDuringTheWaitDoesNotReplaceTheTree() throws Exception {
        exporter("--", "sh", "-c", "until test -e \"$0\"/backend -o ! -d \"$0\"; do sleep 0.05; done", host.toString());
        RunningKv job = job("1");
        job.awaitMessage("0 of 1");
        client.setExpiring(prefix + "backend", "1", Duration.ofHours(1));
        assertThat(job.result().exitCode()).isZero();
    }

    @Test
    void aQuietPeriodTurnsFiftyChangesIntoOneReload() throws IOException {
        exporter("--quiet-period=2s", "--", "sh", "-c", "echo $(cat \"$0\"/a) >> \"$0\"/reloads", host.toString());
        Path reloads = Files.createFile(host.resolve("reloads"));
        long startNanos = System.nanoTime();
        for (int i = 0; i < 50; i++) {
            client.add(prefix + "a", 1);
        }
        Await.until("the last reload", () -> Files.readAllLines(reloads).contains("50"));
        // Each reload needs its own period. Only on a busy machine is there time for a second one.
        long periods = Duration.ofNanos(System.nanoTime() - startNanos).toSeconds() / 2;
        assertThat(Files.readAllLines(reloads)).hasSizeLessThanOrEqualTo((int) periods);
    }

    @Test
    void endlessChangesAreShownAfterTheLongestDelay() {
        exporter("--quiet-period=500ms", "--max-delay=500ms");
        Await.until("the file", () -> client.add(prefix + "a", 1).held() && Files.exists(host.resolve("a")));
    }

    @Test
    void aRegistrationFollowsItsCheckAndEndsWithItsCommand() throws Exception {
        RunningKv service = start(
                "register",
                prefix + "a",
                "address",
                "--ttl=1s",
                "--check=test -e \"" + host + "/healthy\"",
                "--check-interval=100ms",
                "--",
                "sh",
                "-c",
                "while test -d \"$0\" -a ! -e \"$0\"/end; do sleep 0.05; done; exit 7",
                host.toString());
        service.awaitMessage("the check failed");
        try (KeepAlive keepAlive = new KeepAlive(client, Duration.ofMinutes(1))) {
            Registry registry = new Registry(keepAlive, prefix);
            assertThat(registry.instances()).isEmpty();
            Files.createFile(host.resolve("healthy"));
            Await.until("the key", registry::instances, Map.of("a", "address")::equals);
            client.delete(prefix + "a");
            Await.until("its return", registry::instances, Map.of("a", "address")::equals);
            Files.delete(host.resolve("healthy"));
            Await.until("its removal", registry::instances, Map::isEmpty);
        }
        Files.createFile(host.resolve("end"));
        assertThat(service.result().exitCode()).isEqualTo(7);
    }

    @Test
    void onlyFailuresInARowRemoveARegistration() throws Exception {
        // Each run takes its exit code from the next line, and the last one is repeated.
        Path codes = Files.write(host.resolve("codes"), List.of("1", "0", "2", "0", "3", "0"));
        String script = "echo >> \"$0.runs\"; exit $(head -n $(wc -l < \"$0.runs\") \"$0\" | tail -n 1)";
        RunningKv service = start(
                "register",
                prefix + "a",
                "1",
                "--ttl=1h",
                "--failures=2",
                "--check-interval=10ms",
                "--check=sh -c '" + script + "' \"" + codes + '"');
        service.awaitMessage("code 1, so the key is not registered");
        service.awaitMessage("code 3, but the key stays");
        Await.until("the key", () -> client.get(prefix + "a").isPresent());
        Files.writeString(codes, "4\n", StandardOpenOption.APPEND);
        Await.until("its removal", () -> client.get(prefix + "a").isEmpty());
    }

    @Test
    void aRegistrationNeitherOverwritesNorDeletesAnotherValue() {
        client.set(prefix + "a", "data");
        RunningKv service = start("register", prefix + "a", "address");
        service.awaitMessage("another client");
        service.close();
        assertThat(client.get(prefix + "a")).contains("data");
        start("register", prefix + "a", "data").awaitMessage("taken over");
    }

    @Test
    void aCommandStartsDuringAnOutageAndIsRegisteredAfterIt() {
        cluster.stopAll();
        try {
            start(
                            "register",
                            prefix + "a",
                            "1",
                            "--timeout=500ms",
                            "--",
                            "sh",
                            "-c",
                            "touch \"$0\"/up; exec sleep 600",
                            host.toString())
                    .awaitMessage("cannot be written");
            Await.until("the command", () -> Files.exists(host.resolve("up")));
        } finally {
            cluster.startAll();
        }
        Await.until("the key", () -> client.get(prefix + "a").isPresent());
    }

    private void register(String value, String... names) {
        Stream.of(names).forEach(name -> client.setExpiring(prefix + "web/" + name, value, Duration.ofHours(1)));
    }

    private void expire(String... names) {
        for (String name : names) {
            client.expire(prefix + "web/" + name, Duration.ofMillis(1));
            Await.until("the expiry", () -> client.get(prefix + "web/" + name).isEmpty());
        }
    }

    private void awaitFiles(String... names) {
        Await.until(
                "the files",
                () -> Stream.ofNullable(host.resolve("web").toFile().list())
                        .flatMap(Stream::of)
                        .collect(Collectors.toSet()),
                Set.of(names)::equals);
    }

    private static void assertFails(RunningKv job, String message) throws Exception {
        assertThat(job.result().err()).contains(message);
        assertThat(job.result().exitCode()).isEqualTo(4);
    }

    /** Starts an exporter, and waits for its first result. The short timeout makes it poll more often. */
    private RunningKv exporter(String... more) {
        client.delete(reports + "web1");
        RunningKv exporter = start(
                List.of(
                        "export",
                        prefix,
                        "--dir=" + host,
                        "--follow",
                        "--report",
                        reports,
                        "--report-name=web1",
                        "--timeout=1s"),
                more);
        Await.until("a report", () -> !report().contains("starting"));
        return exporter;
    }

    private String report() {
        return client.get(reports + "web1").orElse("starting");
    }

    /** Starts a job. When it begins to wait for the hosts, it is paused while the action runs. */
    private RunningKv jobWith(String content, Runnable action) throws IOException {
        onWaiting = action;
        return job(content);
    }

    private RunningKv job(String content, String... more) throws IOException {
        Files.writeString(source.resolve("a"), content);
        return start(List.of("import", "--dir=" + source, "--prefix", prefix, "--prune", "--wait-for", reports), more);
    }

    private RunningKv start(String... words) {
        return start(List.of(), words);
    }

    private RunningKv start(List<String> words, String... more) {
        RunningKv kv = new RunningKv(
                cluster.addresses(),
                message -> {
                    if (message.contains("waiting for 'web1'")) {
                        onWaiting.run();
                    }
                },
                Stream.concat(words.stream(), Stream.of(more)).toList());
        started.add(kv);
        return kv;
    }
}
