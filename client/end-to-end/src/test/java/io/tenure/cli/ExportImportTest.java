package io.tenure.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.KeyRange;
import io.tenure.client.TenureClient;
import io.tenure.command.CommandOutput;
import io.tenure.protocol.HiddenKeys;
import io.tenure.server.ClusterWithPorts;
import io.tenure.transport.Await;
import io.tenure.transport.FreePorts;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.SequenceInputStream;
import java.io.StringWriter;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code kv export} and {@code kv import} with real nodes. */
@Timeout(120)
@Tag("full")
final class ExportImportTest {
    @TempDir
    private Path directory;

    private final List<ClusterWithPorts> clusters = new ArrayList<>();
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final StringWriter err = new StringWriter();
    private InputStream in = InputStream.nullInputStream();
    private OutputStream target = out;
    /** The client of the most recently started cluster, which kv also connects to. */
    private TenureClient client;

    private ClusterWithPorts start(int nodes, String settings) throws IOException {
        return start(nodes, settings, "");
    }

    private ClusterWithPorts start(int nodes, String settings, String redis) throws IOException {
        ClusterWithPorts cluster =
                new ClusterWithPorts(Files.createTempDirectory(directory, "data"), nodes, settings, redis);
        clusters.add(cluster);
        client = cluster.client();
        return cluster;
    }

    @AfterEach
    void stop() {
        clusters.forEach(ClusterWithPorts::close);
    }

    private int kv(String... words) {
        out.reset();
        err.getBuffer().setLength(0);
        List<String> all = new ArrayList<>(List.of(words));
        if (!all.contains("--timeout")) {
            all.add("--timeout=60s");
        }
        Map<String, String> environment =
                Map.of("TENURE_CLUSTER", String.join(",", client.options().addresses()));
        return Kv.run(
                environment, in, new CommandOutput(target), new PrintWriter(err, true), all.toArray(String[]::new));
    }

    private String printed() {
        return out.toString(UTF_8);
    }

    private String file(String text) throws IOException {
        return Files.writeString(Files.createTempFile(directory, "keys", ".jsonl"), text)
                .toString();
    }

    private static InputStream stream(String text) {
        return new ByteArrayInputStream(text.getBytes(UTF_8));
    }

    private static String line(String key, String value) {
        return "{\"key\":\"" + key + "\",\"value\":\"" + value + "\"}\n";
    }

    private static String lines(int keys, String value) {
        return IntStream.range(0, keys)
                .mapToObj(i -> line("k" + (100_000 + i), value))
                .collect(Collectors.joining());
    }

    private static String expiring(String lines) {
        return lines.replace("}", ",\"ttlMillis\":3600000}");
    }

    private static String withoutTtlValues(String lines) {
        return lines.replaceAll("\"ttlMillis\":3[56]\\d{5}}", "\"ttlMillis\":about an hour}");
    }

    private long count() {
        return client.count(KeyRange.prefix(""));
    }

    @Test
    void anExportEqualsTheInputEvenAfterARepeatedImport() throws IOException {
        start(1, "");
        String binary = "{\"keyBase64\":\"/w==\",\"valueBase64\":\"wyg=\"}\n";
        String text = line("", "")
                + line("a", "ü😀\\n\\u0000\\\"")
                + expiring(lines(2500, "v"))
                + line("large", "x".repeat(1 << 20))
                + binary;
        client.setExpiring("a", "old", Duration.ofHours(1));
        assertThat(kv("import", file(text))).isZero();
        assertThat(printed())
                .matches(
                        "imported 2,504 keys in \\d+\\.\\d s\noverwrote 1 existing key; 1 had a different value, such as 'a'\n");
        in = stream(text);
        assertThat(kv("import", "-", "-o", "json")).isZero();
        assertThat(printed())
                .matches("\\{\"imported\":2504,\"skipped\":\\{},\"elapsedMillis\":\\d+,"
                        + "\"overwritten\":2504,\"different\":0,\"unchecked\":0,\"dryRun\":false}\n");

        assertThat(kv("export")).isZero();
        assertThat(withoutTtlValues(printed())).isEqualTo(withoutTtlValues(text));
        assertThat(kv("export", "k10000")).isZero();
        assertThat(printed()).hasLineCount(10);
    }

    @Test
    void aFileIsCheckedFirstAndAStreamIsImportedUpToItsBadLine() throws IOException {
        start(1, "");
        String text = lines(1200, "v") + "{\"key\":\"a\",\"value\":1}\n" + line("b", "v");
        assertThat(kv("import", file(text))).isEqualTo(1);
        assertThat(err.toString())
                .contains(".jsonl: line 1201, column 20: 'value' is the number 1", "nothing was imported");
        assertThat(count()).isZero();

        in = stream(text);
        assertThat(kv("import", "-")).isEqualTo(1);
        assertThat(err.toString()).contains("standard input: line 1201", "incomplete, after at least 1,200 keys");
        assertThat(count()).isEqualTo(1200);
    }

    @Test
    void anImportObeysSmallSizeLimitsAndReportsWhatExceedsThem() throws IOException {
        start(1, "limits: {keyBytesMax: 300, valueBytesMax: 100, requestWindow: 1}");
        String good = expiring(lines(1000, "v").replace("\"k1", "\"" + "k".repeat(200)));
        for (String bad : List.of(line("a", "v".repeat(101)), line("k".repeat(301), ""))) {
            assertThat(kv("import", file(good + bad))).isEqualTo(1);
            assertThat(err.toString())
                    .contains("line 1001, key '", "the cluster rejects it", "BytesMax", "nothing was imported");
        }
        assertThat(count()).isZero();

        assertThat(kv("import", file(good))).isZero();
        assertThat(kv("export")).isZero();
        assertThat(withoutTtlValues(printed())).isEqualTo(withoutTtlValues(good));

        in = stream(line("a", "1") + line("b", "v".repeat(101)));
        assertThat(kv("import", "-")).isEqualTo(1);
        assertThat(err.toString()).contains("line 2, key 'b'", "101 bytes", "limits.valueBytesMax");
    }

    @Test
    void anEmptyExportOrImportSaysSo() throws IOException {
        start(1, "");
        assertThat(kv("export", "out.jsonl")).isEqualTo(1);
        assertThat(err.toString()).contains("kv export > out.jsonl");
        assertThat(kv("export", "user/")).isZero();
        assertThat(err.toString()).contains("no key has the prefix 'user/'");
        in = stream("\n");
        assertThat(kv("import", "-")).isZero();
        assertThat(err.toString()).contains("the source has no keys");
    }

    @Test
    void theEmptyFileOfAKilledExportIsRefused(@TempDir Path files) throws IOException {
        start(1, "");
        assertThat(kv("import", Files.createFile(files.resolve("keys.jsonl")).toString()))
                .isOne();
        assertThat(err.toString()).contains("the input is empty");
    }

    @Test
    void aBadLineIsReportedAlthoughTheKeysBeforeItCannotBeWritten() throws IOException {
        start(1, "");
        String reserved = Base64.getEncoder().encodeToString(HiddenKeys.START.toByteArray());
        in = stream("{\"keyBase64\":\"" + reserved + "\",\"value\":\"1\"}\noops\n");

        assertThat(kv("import", "-")).isEqualTo(1);

        assertThat(err.toString()).contains("line 2", "invalid JSON", "line 1, key ", "reserved");
    }

    @Test
    void anInterruptedImportSaysThatItIsIncomplete() throws Exception {
        start(1, "");
        Path output = directory.resolve("output");
        Process kv = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Kv.class.getName(),
                        "import",
                        "-",
                        "--timeout=60s",
                        "--cluster=" + client.options().addresses().get(0))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            kv.getOutputStream().write(lines(2000, "v").getBytes(UTF_8));
            kv.getOutputStream().flush();
            Await.until("the first keys", () -> count() > 0);
            kv.toHandle().destroy();
            assertThat(kv.waitFor()).isEqualTo(143);
            assertThat(output).content().contains("kv: interrupted; some keys may have been imported");
        } finally {
            kv.destroyForcibly();
        }
    }

    @Test
    void theHttpPortIsNotMistakenForTheClientPort() throws IOException {
        int port = start(1, "").httpPort(0);
        assertThat(kv("import", "-", "--cluster", "127.0.0.1:" + port)).isEqualTo(2);
        assertThat(err.toString()).contains("use the node's client port");
    }

    /** Runs an action when the import has read everything before this point of its input. */
    private static InputStream then(Runnable action) {
        return new InputStream() {
            @Override
            public int read() {
                action.run();
                return -1;
            }

            @Override
            public int read(byte[] bytes, int offset, int length) {
                return read();
            }
        };
    }

    @Test
    void anImportSurvivesTheLossOfTheLeaderAndReportsTheLossOfTheMajority() throws IOException {
        ClusterWithPorts cluster = start(3, "");
        in = new SequenceInputStream(
                new SequenceInputStream(stream(lines(6000, "old")), then(() -> cluster.stop(cluster.leader()))),
                stream(lines(6000, "new")));
        assertThat(kv("import", "-")).isZero();
        assertThat(kv("export")).isZero();
        assertThat(printed()).isEqualTo(lines(6000, "new"));

        in = new SequenceInputStream(
                new SequenceInputStream(stream(lines(6000, "a")), then(() -> cluster.stop(cluster.leader()))),
                stream(lines(6000, "b")));
        assertThat(kv("import", "-", "--timeout", "3s")).isEqualTo(3);
        assertThat(err.toString()).contains("the import is incomplete").doesNotContain("--ask");
    }

    @Test
    void withoutAClusterExportAndImportFailAsNotDone() throws IOException {
        start(1, "").stop(0);
        assertThat(kv("import", file(line("a", "1")), "--timeout", "200ms")).isEqualTo(2);
        assertThat(err.toString()).contains("nothing was imported");
        assertThat(kv("export", "--timeout", "200ms")).isEqualTo(2);
        assertThat(err.toString()).contains("the export is incomplete");
    }

    @Test
    void anExportIntoAClosedPipeFails() throws IOException {
        start(1, "");
        client.set("a", "1");
        Pipe pipe = Pipe.open();
        pipe.source().close();
        try (OutputStream closed = Channels.newOutputStream(pipe.sink())) {
            target = closed;
            assertThat(kv("export")).isEqualTo(2);
        }
        assertThat(err.toString()).contains("the export is incomplete", "closed the pipe");
    }

    @Test
    void stringsAreCopiedFromARedisPort() throws IOException {
        ClusterWithPorts redis = start(1, "");
        String text =
                line("a", "") + expiring(lines(2500, "v")) + "{\"keyBase64\":\"/w==\",\"valueBase64\":\"wyg=\"}\n";
        assertThat(kv("import", file(text))).isZero();

        start(1, "");
        assertThat(kv("import", "--from-redis", "redis://127.0.0.1:" + redis.redisPort(0)))
                .isZero();
        assertThat(kv("export")).isZero();
        assertThat(withoutTtlValues(printed())).isEqualTo(withoutTtlValues(text));
        assertThat(kv(
                        "import",
                        "--from-redis",
                        "redis://127.0.0.1:" + FreePorts.find(1).get(0)))
                .isEqualTo(2);
        assertThat(err.toString()).contains("connection refused", "nothing was imported");
    }

    @Test
    void theShellRunsExportAndImportButKeepsItsStandardInput() throws IOException {
        start(1, "");
        String etcd =
                file("{\"kvs\":[{\"key\":\"YQ==\",\"value\":\"MQ==\"},{\"key\":\"Yg==\",\"lease\":7}],\"count\":2}");
        in = stream("import '" + etcd + "'\nimport -\nexport\nget a\n");
        assertThat(kv("shell")).isEqualTo(1);
        assertThat(printed())
                .startsWith("imported 1 key in")
                .contains("skipped 1 key with an etcd lease")
                .endsWith(line("a", "1") + "1\n");
        assertThat(err.toString()).contains("'import -' is not available in the shell");
    }

    @Test
    void redisDatabasesGetThePrefixesOfTheTargetCluster() throws IOException {
        String url = "redis://127.0.0.1:"
                + start(1, "", "databases: {0: a/, 1: b/, 2: c/}").redisPort(0);
        List.of("a", "b", "c").forEach(database -> client.set(database + "/k", database));

        start(1, "", "databases: {0: app/, 1: cache/}");
        assertThat(kv("import", "--from-redis", url)).isZero();
        assertThat(kv("import", "--from-redis", url + "/1")).isZero();
        assertThat(err.toString()).contains("the prefix 'cache/'").doesNotContain("warning");
        assertThat(kv("import", "--from-redis", url + "/2", "--dry-run")).isZero();
        assertThat(err.toString()).contains("warning: redis.databases has no prefix for database 2");
        assertThat(kv("import", "--from-redis", url + "/1", "--prefix", "old/")).isZero();
        assertThat(err.toString()).contains("warning: Redis clients of database 1 will not see");
        assertThat(kv("export")).isZero();
        assertThat(printed()).isEqualTo(line("app/k", "a") + line("cache/k", "b") + line("old/k", "b"));
    }

    @Test
    void aDryRunCountsKeysAndWritesNothing() throws IOException {
        ClusterWithPorts cluster = start(1, "");
        // Together, these values exceed the limit for one response.
        IntStream.range(0, 9).forEach(i -> client.set("p/k10000" + i, "x".repeat(1 << 20)));
        client.set("p/k101100", "v");
        int entries = cluster.log(0).size();

        assertThat(kv("import", file(lines(1200, "v")), "--prefix", "p/", "--dry-run"))
                .isZero();
        assertThat(printed())
                .contains(
                        "would import 1,200 keys",
                        "would overwrite 10 existing keys; 9 had a different value, such as 'p/k100000'");
        assertThat(kv("delete-prefix", "p/k100", "--dry-run")).isZero();
        assertThat(printed()).isEqualTo("9\n");
        assertThat(kv("import", file(line("a", "1") + line("ab", "1")), "--prefix", "p".repeat(4095)))
                .isEqualTo(1);
        assertThat(err.toString()).contains("line 2", "4097 bytes", "nothing was imported");
        assertThat(cluster.log(0).size()).isEqualTo(entries);
    }

    @Test
    void anImportFromAPipeStopsIfItsOwnKeysComeBackAsInput() throws IOException {
        start(1, "");
        String text = line("a", "1") + line("z/a", "1");
        in = stream(text);
        assertThat(kv("import", "-", "--prefix", "z/")).isEqualTo(1);
        assertThat(err.toString()).contains("line 2", "save the input to a file");
        assertThat(kv("import", file(text), "--prefix", "z/")).isZero();
    }
}
