package io.tenure.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.cli.keys.AskOption;
import io.tenure.client.FakeCluster;
import io.tenure.client.RequestId;
import io.tenure.command.CommandOutput;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.LayoutForecast;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.Outlook;
import io.tenure.protocol.proto.Placement;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.ScanReply;
import io.tenure.protocol.proto.SlowWrite;
import io.tenure.protocol.proto.StepReply;
import io.tenure.protocol.proto.TransactionReply;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.protocol.proto.Waits;
import io.tenure.testing.GrowingTime;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** Tests the output and exit codes of {@code kv}. */
@Timeout(300)
@Execution(ExecutionMode.CONCURRENT)
class KvTest {
    private final FakeCluster cluster = new FakeCluster(3);
    private final Printed out = new Printed();
    private final StringWriter err = new StringWriter();
    private InputStream in = InputStream.nullInputStream();
    private Map<String, String> environment = Map.of();

    @AfterEach
    void close() {
        cluster.close();
    }

    private int kv(String... args) {
        List<String> all = new ArrayList<>(List.of("--cluster", cluster.addresses()));
        if (!List.of(args).contains("--timeout")) {
            all.add("--timeout=60s");
        }
        all.addAll(List.of(args));
        return kvWithoutCluster(all.toArray(String[]::new));
    }

    private int kvWithoutCluster(String... args) {
        out.clear();
        err.getBuffer().setLength(0);
        return Kv.run(environment, in, new CommandOutput(out), new PrintWriter(err, true), args);
    }

    @Test
    void aRequestIdThatTheClusterHasForgottenIsNotOfferedForARetry() {
        cluster.script = (node, request) ->
                request.hasSet() ? ClientReply.newBuilder().setOutcome(Outcome.SESSION_EXPIRED) : null;
        assertThat(kv("set", "a", "1", "--ask", "77.4.3")).isEqualTo(3);
        assertThat(err.toString()).contains("read the key").doesNotContain("--ask");
    }

    @Test
    void aPrintedRequestIdNamesTheFoundingOfItsCluster() {
        cluster.foundingId = 4711;
        cluster.script = (node, request) -> request.hasSet() ? FakeCluster.SILENCE : null;
        assertThat(kv("set", "a", "1", "--timeout", "2s")).isEqualTo(3);
        assertThat(err.toString()).containsPattern("--ask \\d+\\.\\d+\\.1\\.4711");
    }

    @Test
    void theLongestRequestIdThatIsPrintedIsAccepted() {
        String advice = AskOption.advice(new RequestId((1L << 62) - 1, 4, 3, "a", "1"));
        cluster.script = (node, request) -> request.hasSet() ? FakeCluster.SILENCE : null;
        String id = advice.substring(advice.lastIndexOf(' ') + 1);
        assertThat(kv("set", "a", "1", "--timeout", "200ms", "--ask", id)).isEqualTo(3);
        assertThat(err.toString()).contains(advice);
        assertThat(kv("set", "a", "1", "--ask", "9999999999999999999.4.3")).isEqualTo(1);
        assertThat(err.toString()).contains("not a request ID");
    }

    @ParameterizedTest
    @ValueSource(strings = {"scan --count --limit 1", "-h set a 1"})
    void optionsThatWouldHaveNoEffectAreRefused(String words) {
        assertThat(kv(words.split(" "))).isEqualTo(1);
        assertThat(err.toString()).containsAnyOf("cannot be combined", "nothing was done");
        assertThat(out.toString()).isEmpty();
    }

    @Test
    void theEnvironmentSuppliesTheAddressesUnlessTheClusterOptionIsGiven() {
        environment = Map.of("TENURE_CLUSTER", cluster.addresses());
        assertThat(kvWithoutCluster("--timeout", "1m", "set", "a", "1")).isZero();
        in = new ByteArrayInputStream("get a\n".getBytes(StandardCharsets.UTF_8));
        assertThat(kvWithoutCluster("--timeout=60s", "shell")).isZero();
        assertThat(out).hasToString("1\n");

        environment = Map.of("TENURE_CLUSTER", "nowhere");
        assertThat(kv("get", "a")).isZero();
        assertThat(kvWithoutCluster("get", "a", "--timeout=60s", "--cluster=" + cluster.addresses()))
                .isZero();
        assertThat(kvWithoutCluster("get", "--help")).isZero();
    }

    @Test
    @Tag("full")
    void anExportOutlastsAStallUnlessTheTimeoutIsSet() {
        long endNanos = System.nanoTime() + Duration.ofSeconds(7).toNanos();
        cluster.script = (node, request) -> request.hasScan()
                ? ClientReply.newBuilder().setOutcome(System.nanoTime() - endNanos < 0 ? Outcome.BUSY : Outcome.DONE)
                : null;
        assertThat(kv("export", "--timeout", "100ms")).isEqualTo(2);
        assertThat(kv("--timeout", "100ms", "export")).isEqualTo(2);
        assertThat(err.toString()).startsWith("kv: the export is incomplete: gave up");
        assertThat(kvWithoutCluster("--cluster", cluster.addresses(), "export")).isZero();
    }

    @Test
    void errorsNameTheEnvironmentVariable() {
        environment = Map.of("TENURE_CLUSTER", "nowhere");
        assertThat(kvWithoutCluster("get", "a")).isEqualTo(1);
        assertThat(err.toString()).startsWith("kv: TENURE_CLUSTER is invalid: \"nowhere\" has no port");
        environment = Map.of("TENURE_CLUSTER", "");
        assertThat(kvWithoutCluster("get", "a")).isEqualTo(1);
        assertThat(err.toString()).startsWith("kv: TENURE_CLUSTER is empty");

        cluster.leader = -1;
        environment = Map.of("TENURE_CLUSTER", cluster.addresses());
        assertThat(kvWithoutCluster("get", "a", "--timeout", "100ms")).isEqualTo(2);
        assertThat(err.toString()).endsWith("(addresses from TENURE_CLUSTER)\n");
        assertThat(kv("get", "a", "--timeout", "100ms")).isEqualTo(2);
        assertThat(err.toString()).doesNotContain("TENURE_CLUSTER");
    }

    @Test
    void healthNeedsAQuorumReadAndSendsNoWrite() {
        List<ClientRequest> requests = new CopyOnWriteArrayList<>();
        cluster.script = (node, request) -> {
            requests.add(request);
            return null;
        };
        cluster.leader = 1;
        assertThat(kv("health")).isZero();
        assertThat(out.toString()).startsWith("healthy: node 1 ");
        assertThat(kv("health", "-o", "json")).isZero();
        assertThat(out).hasToString("{\"healthy\":true,\"leader\":1}\n");
        assertThat(requests)
                .filteredOn(request -> !request.hasStatus())
                .isNotEmpty()
                .allMatch(request -> request.getGetMany().getMode() == ReadMode.QUORUM);

        cluster.leader = -1;
        assertThat(kv("health", "--timeout", "200ms", "-o", "json")).isEqualTo(2);
        assertThat(out.toString()).startsWith("{\"healthy\":false,\"error\":\"not done: ");
        assertThat(err.toString()).startsWith("kv: the cluster is unhealthy: ");
    }

    @Test
    void healthWithAllWaitsUntilEveryVoterMayVote() {
        cluster.leader = 1;
        cluster.numbers = Map.of(2, Map.of("rejoining", 1L));
        assertThat(kv("health", "--except", "2")).isEqualTo(1);
        assertThat(kv("health", "--all", "--except=2,7", "-o", "json")).isZero();
        assertThat(out).hasToString("{\"healthy\":true,\"leader\":1}\n");
        assertThat(err.toString()).containsPattern("node 0 at \\S+ does not report whether it is rejoining");
        GrowingTime.fromMillis(500, timeout -> {
            assertThat(kv("health", "--all", "--timeout", timeout.toMillis() + "ms"))
                    .isEqualTo(2);
            GrowingTime.needsTime(() -> assertThat(err.toString()).containsPattern("node 2 at \\S+ cannot vote"));
        });

        AtomicInteger polls = new AtomicInteger();
        cluster.script = (node, request) -> {
            if (node == 2 && request.hasStatus() && polls.incrementAndGet() == 3) {
                cluster.numbers = Map.of();
            }
            return null;
        };
        assertThat(kv("health", "--all", "--timeout", "60s")).isZero();
        assertThat(cluster.numbers).isEmpty();
    }

    @Test
    void healthAndStatusWarnOfACutLink() {
        cluster.numbers = Map.of(1, Map.of("diskSlow", 0L, "linkTo2", 4L), 2, Map.of("diskSlow", 0L, "linkTo1", 4L));
        String warning = "warning: the link between nodes 1 and 2 is cut";
        assertThat(kv("health")).isZero();
        assertThat(err.toString()).containsOnlyOnce(warning);
        assertThat(kv("status")).isZero();
        assertThat(out.toString()).containsOnlyOnce(warning);
    }

    @Test
    void helpListsEveryCommandAndHasExamplesForIt() {
        assertThat(kvWithoutCluster("--help")).isZero();
        String overview = out.toString();
        assertThat(overview).contains("\nRead keys:\n  get ", "\nOperate the cluster:\n  health ");
        assertThat(overview.lines()).allMatch(line -> line.length() <= 80);
        for (String command : Commands.names()) {
            assertThat(overview).contains("\n  " + command + "  ");
            assertThat(kvWithoutCluster(command, "--help")).isZero();
            assertThat(out.toString()).startsWith("Usage: kv " + command).contains("\nExamples:\n  kv " + command);
        }
    }

    @Test
    void aSessionReadSendsTheIndexGivenWithSince() {
        List<Long> asked = new CopyOnWriteArrayList<>();
        cluster.script = (node, request) -> {
            if (request.hasGet()) {
                asked.add(request.getGet().getLeastIndex());
            }
            return null;
        };
        cluster.leader = 0;
        assertThat(kv("-o", "json", "set", "a", "1")).isZero();
        assertThat(out.toString()).endsWith("\"index\":1}\n");
        assertThat(kv("get", "a", "--read", "session", "--since", "1")).isZero();
        assertThat(out).hasToString("1\n");
        assertThat(asked).isNotEmpty().containsOnly(1L);
    }

    @Test
    void optionsMayAppearBeforeOrAfterTheCommand() {
        assertThat(kvWithoutCluster("set", "a", "1", "--timeout=60s", "--cluster", cluster.addresses(), "-o", "json"))
                .isZero();
        assertThat(out).hasToString("{\"key\":\"a\",\"outcome\":\"done\",\"node\":0,\"term\":7,\"index\":1}\n");
        assertThat(kv("-o", "json", "get", "a")).isZero();
        assertThat(out).hasToString("{\"key\":\"a\",\"found\":true,\"value\":\"1\"}\n");
        assertThat(kv("-o", "json", "get", "b")).isZero();
        assertThat(out).hasToString("{\"key\":\"b\",\"found\":false,\"value\":null}\n");
    }

    @Test
    void statusPrintsATableOrOneJsonObject() {
        cluster.leader = 1;
        cluster.kill(2);
        assertThat(kv("status")).isZero();
        assertThat(out.toString().lines().toList()).hasSize(5).satisfies(lines -> {
            assertThat(lines.get(0)).isEqualTo("cluster fake");
            assertThat(lines.get(1)).startsWith("NODE  ADDRESS").endsWith("MEMORY MIB  VERSION  FORMAT");
            assertThat(lines.get(2)).endsWith(" -        -");
            assertThat(lines.get(3))
                    .contains("LEADER")
                    .contains("320 ms")
                    .contains("50 / 350 / 400..700")
                    .endsWith("3 of 60     1.2.3    -");
            assertThat(lines.get(4)).startsWith("2 ").endsWith("connection refused");
        });
        assertThat(kv("status", "-o", "json")).isZero();
        String expected = "{\"cluster\":\"fake\",\"leader\":1,\"nodes\":["
                + "{\"id\":0,\"address\":\"A0\",\"role\":\"FOLLOWER\",\"term\":7,\"leader\":1,\"leaseLeftMillis\":null,"
                + "\"lastIndex\":0,\"commitIndex\":0,T\"error\":null,N},\"version\":null},"
                + "{\"id\":1,\"address\":\"A1\",\"role\":\"LEADER\",\"term\":7,\"leader\":1,\"leaseLeftMillis\":320,"
                + "\"lastIndex\":0,\"commitIndex\":0,T\"error\":null,N,\"version\":1002003},\"version\":\"1.2.3\"},"
                + "{\"id\":2,\"address\":\"A2\",\"role\":\"UNREACHABLE\",\"term\":null,\"leader\":null,"
                + "\"leaseLeftMillis\":null,\"lastIndex\":null,\"commitIndex\":null,\"timing\":null,"
                + "\"error\":\"connection refused\",\"version\":null}]}\n";
        expected = expected.replace(
                "T\"error",
                "\"timing\":{\"heartbeatMillis\":50,\"leaseMillis\":350,\"electionTimeoutMinMillis\":400,"
                        + "\"electionTimeoutMaxMillis\":700},\"error");
        expected = expected.replace(
                ",N", ",\"numbers\":{\"dataBytes\":4000000,\"dataBytesMax\":63000000,\"scrubPasses\":3");
        for (int node = 0; node < 3; node++) {
            expected = expected.replace("A" + node, cluster.address(node));
        }
        assertThat(out).hasToString(expected);
        try (var json = new JsonFactory().createParser(ObjectReadContext.empty(), out.toString())) {
            assertThat(json.nextToken().isStructStart()).isTrue();
        }
    }

    @Test
    void slowCommandPrintsTheLatencyBreakdownOfEachNode() {
        assertThat(kv("slow")).isZero();
        assertThat(out).hasToString("the responding nodes have recorded no writes since they started\n");
        SlowWrite.Builder slowWrite =
                SlowWrite.newBuilder().setAgeMillis(61_500).setQueueMicros(20).setApplyMicros(300);
        cluster.slowWrites.put(
                0, slowWrite.setIndex(7).setCommitMicros(4_000).setClosedBy(2).build());
        cluster.slowWrites.put(
                1,
                slowWrite
                        .setIndex(9)
                        .setCommitMicros(81_000)
                        .setOwnForceMicros(900)
                        .build());
        assertThat(kv("slow")).isZero();
        assertThat(out).hasToString("""
                AGO   LEADER  INDEX  TOTAL MS  QUEUE  COMMIT  APPLY  OWN DISK  WAITED FOR
                61 s  1       9      81.32     0.02   81.00   0.30   0.90      node 2
                61 s  0       7      4.32      0.02   4.00    0.30   later     node 2
                """);
        assertThat(kv("slow", "-o", "json")).isZero();
        assertThat(out.toString())
                .endsWith("{\"leader\":0,\"ageMillis\":61500,\"index\":7,\"totalMillis\":4.32,\"queueMillis\":0.02,"
                        + "\"commitMillis\":4.0,\"applyMillis\":0.3,\"ownForceMillis\":null,\"closedBy\":2}]}\n");
        cluster.script = (node, request) -> FakeCluster.SILENCE;
        assertThat(kv("--timeout", "200ms", "slow")).isEqualTo(2);
        assertThat(err.toString()).startsWith("kv: not done: ");
    }

    @Test
    void slowCommandWarnsAboutUnreachableNodes() {
        assertThat(kv("slow")).isZero();
        assertThat(err.toString()).isEmpty();
        cluster.kill(2);
        GrowingTime.fromMillis(500, timeout -> {
            int exitCode = kv("--timeout", timeout.toMillis() + "ms", "slow");
            GrowingTime.needsTime(() -> assertThat(exitCode).isNotEqualTo(2));
            assertThat(exitCode).isZero();
            GrowingTime.needsTime(() -> assertThat(err.toString())
                    .startsWith("kv: the writes of node 2 are missing from this list: ")
                    .hasLineCount(1));
        });
    }

    @Test
    void placementPrintsTheExpectedLatencyForEachPossibleLeader() {
        assertThat(kv("placement")).isEqualTo(2);
        assertThat(err).hasToString("kv: not done: no leader responded with latency measurements\n");
        cluster.leader = 1;
        cluster.placement = Placement.newBuilder()
                .setReads(300)
                .setWrites(100)
                .addOutlooks(outlook(0, 93, 100, 126, 133).setRegion("us-east1").setRank(2))
                .addOutlooks(outlook(1, 83, 155, 176, 248).setRegion("europe-west1"))
                .addOutlooks(Outlook.newBuilder().setNodeId(2))
                .build();
        assertThat(kv("placement")).isZero();
        assertThat(out).hasToString("""
                NODE  REGION        READ MS  P99    WRITE MS  P99    RANK
                0     us-east1      93.0     100.0  126.0     133.0  2     fastest
                1     europe-west1  83.0     155.0  176.0     248.0  0     leader
                2     -             -        -      -         -      0     cannot become leader now
                based on 300 recent reads and 100 recent writes, and on 100 requests spread evenly over the voters
                """);
        assertThat(kv("placement", "-o", "json")).isZero();
        assertThat(out.toString())
                .startsWith("{\"leader\":1,\"fastest\":0,\"reads\":300,\"writes\":100,\"nodes\":[{\"id\":0,"
                        + "\"region\":\"us-east1\",\"rank\":2,\"fit\":true,\"readMeanMillis\":93.0,"
                        + "\"readP99Millis\":100.0,\"writeMeanMillis\":126.0,\"writeP99Millis\":133.0}")
                .endsWith(
                        "{\"id\":2,\"region\":null,\"rank\":0,\"fit\":false,\"readMeanMillis\":null,"
                                + "\"readP99Millis\":null,\"writeMeanMillis\":null,\"writeP99Millis\":null}],\"readLeases\":[],\"layouts\":[]}\n");
    }

    @Test
    void placementPrintsALatencyForecastForEachClusterLayout() {
        cluster.placement = Placement.newBuilder()
                .addLayouts(LayoutForecast.newBuilder().setName("current").setKeys("all"))
                .addLayouts(LayoutForecast.newBuilder()
                        .setName("early commit")
                        .setKeys("all")
                        .setReadWaitMicrosMax(93_000)
                        .addLatencies(LayoutForecast.Latency.newBuilder()
                                .setNodeId(2)
                                .setReadMicros(300)
                                .setWriteMicros(155_600)))
                .build();

        assertThat(kv("placement")).isZero();
        assertThat(out.toString()).contains("""
                LAYOUT        KEYS  NODE 2   READ WAIT
                current       all   -        0
                early commit  all   0 / 156  93
                """);
        assertThat(kv("placement", "-o", "json")).isZero();
        assertThat(out.toString())
                .contains(
                        "\"readWaitMillisMax\":93.0,\"latencies\":[{\"id\":2,\"readMillis\":0.3,\"writeMillis\":155.6}]");
    }

    private static Outlook.Builder outlook(int node, int read, int readP99, int write, int writeP99) {
        return Outlook.newBuilder()
                .setNodeId(node)
                .setFit(true)
                .setWaits(Waits.newBuilder()
                        .setReadMeanMicros(read * 1000L)
                        .setReadP99Micros(readP99 * 1000L)
                        .setWriteMeanMicros(write * 1000L)
                        .setWriteP99Micros(writeP99 * 1000L));
    }

    @Test
    void transferPrintsTheNewLeader() {
        assertThat(kv("transfer", "2")).isZero();
        assertThat(out).hasToString("node 2 leads\n");
        assertThat(cluster.leader).isEqualTo(2);
        cluster.leader = 0;
        assertThat(kv("transfer", "-o", "json")).isZero();
        assertThat(out).hasToString("{\"outcome\":\"done\",\"leader\":1,\"term\":7}\n");
    }

    @Test
    void aLeadershipTransferThatIsRefusedSaysWhy() {
        cluster.script = (node, request) -> ClientReply.newBuilder()
                .setOutcome(Outcome.NOT_TRANSFERRED)
                .setReason("the log of the node asked for is too far behind");
        assertThat(kv("transfer", "2")).isEqualTo(2);
        assertThat(err.toString()).contains("not done: the log of the node asked for is too far behind");
        cluster.script = (node, request) ->
                ClientReply.newBuilder().setOutcome(Outcome.INVALID).setReason("no such member");
        assertThat(kv("transfer", "7")).isEqualTo(1);
        assertThat(kv("transfer", "-1")).isEqualTo(1);
        assertThat(kv("transfer", "one")).isEqualTo(1);
    }

    @Test
    void statusShowsAMemberWithoutATermAsWaiting() {
        cluster.leader = -1;
        cluster.term = -1;
        kv("status");
        assertThat(out.toString()).containsPattern("\n0 +\\S+ +WAITING +- +- ").doesNotContain("FOLLOWER");
    }

    @Test
    void statusOfAnUnreachableClusterExitsWith2() {
        for (int node = 0; node < 3; node++) {
            cluster.kill(node);
        }
        assertThat(kv("status")).isEqualTo(2);
        assertThat(out.toString()).contains("UNREACHABLE").contains("connection refused");
    }

    @Test
    void statusRetriesASlowNodeWithinTheTimeout() {
        cluster.leader = 0;
        AtomicInteger asked = new AtomicInteger();
        // The first connection stays silent, also to the client's own questions.
        cluster.script = (node, request) -> {
            boolean isFull =
                    node == 2 && request.hasStatus() && !request.getStatus().getBrief();
            int count = asked.addAndGet(isFull ? 1 : 0);
            return node == 2 && count == 1 ? FakeCluster.SILENCE : null;
        };
        assertThat(kv("--timeout", "50s", "status")).isZero();
        assertThat(out.toString()).doesNotContain("UNREACHABLE");
        assertThat(asked).hasValueGreaterThan(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"get a", "set a 1"})
    void withoutALeaderTheErrorSuggestsKvHealth(String command) {
        cluster.leader = -1;
        GrowingTime.fromMillis(1500, timeout -> {
            assertThat(kv(("--timeout " + timeout.toMillis() + "ms " + command).split(" ")))
                    .isEqualTo(2);
            GrowingTime.needsTime(() -> assertThat(err.toString()).contains("; run 'kv health' for the next step"));
        });
    }

    @Test
    void exitCodesDistinguishNotDoneUnknownAndInvalid() {
        cluster.leader = -1;
        GrowingTime.fromMillis(300, timeout -> {
            assertThat(kv("--timeout", timeout.toMillis() + "ms", "set", "a", "1"))
                    .isEqualTo(2);
            GrowingTime.needsTime(() -> assertThat(err.toString())
                    .startsWith("kv: not done: gave up after ")
                    .hasLineCount(1));
        });
        cluster.leader = 0;
        AtomicInteger writes = new AtomicInteger();
        cluster.script = (node, request) -> {
            if (!request.hasSet()) {
                return null;
            }
            writes.incrementAndGet();
            return FakeCluster.SILENCE;
        };
        GrowingTime.fromMillis(500, timeout -> {
            int exitCode = kv("--timeout", timeout.toMillis() + "ms", "set", "a", "1");
            if (exitCode == 2) {
                GrowingTime.needsTime(() -> assertThat(writes).hasPositiveValue());
            }
            assertThat(exitCode).isEqualTo(3);
            assertThat(err.toString()).startsWith("kv: outcome unknown: ").hasLineCount(1);
        });
        assertThat(kv("set", "k".repeat(5_000), "1")).isEqualTo(1);
        assertThat(err).hasToString("kv: key of 5000 bytes: the limit is 4096\n");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "''|kv: a command is required: get, mget, scan, watch, ttl, set, mset, add, expire, delete, delete-prefix, txn, lock, register, history, revert, purge-history, backup, export, import, health, status, check, members, user, clients, slow, placement, transfer, init, shell, help",
                "restore f|kv: 'restore' is a command of the node; run 'tenure restore', as docs/backup.md describes",
                "put a 1|kv: unknown command 'put'; use 'kv set KEY VALUE'",
                "upgrade-format|kv: unknown command 'upgrade-format'",
                "sett a 1|kv: unknown command 'sett'; did you mean 'set'?",
                "--clutser h:1 get a|kv: unknown option '--clutser'",
                "help put|kv: unknown command 'put'; use 'kv set KEY VALUE'",
                "set a|kv: either VALUE or --file FILE is required",
                "set a 1 --file f|kv: VALUE cannot be combined with --file",
                "set a 1 2|kv: unexpected argument '2'; quote text that contains spaces",
                "set a --flag|kv: unknown option '--flag'; put -- before arguments that begin with a dash, as in: kv set -- KEY VALUE",
                "set a -Xmx1g|kv: unknown option '-Xmx1g'; put -- before arguments that begin with a dash, as in: kv set -- KEY VALUE",
                "get --flag|kv: unknown option '--flag'; put -- before arguments that begin with a dash, as in: kv get -- KEY",
                "mget a --at 10m|kv: unknown option '--at'; get, scan and export accept it, as in: kv get KEY --at 10m. For history use --until, and for revert use --to",
                "revert a --at 10m|kv: unknown option '--at'; get, scan and export accept it, as in: kv get KEY --at 10m. For history use --until, and for revert use --to",
                "import --dir d|kv: name a directory and a prefix, as in: kv import --dir config/ --prefix app/",
                "import --dir d --prefix app --prune|kv: --prune requires --dir, and a --prefix that ends in /",
                "export app --dir d|kv: name a prefix that ends in / and a directory, as in: kv export app/ --dir /etc/app",
                "export app/ --dir d --protect-registrations 20s|kv: --protect-registrations requires --follow, and a time above 0",
                "export app/ --dir d --retries 1|kv: --retries requires a check or a command, and a number from 0",
                "export app/ --follow|kv: --follow and --mode require --dir",
                "export app/ --dir d --follow --report app/hosts/|kv: --report requires a prefix that ends in / and does not overlap that of the files",
                "export app/ --dir d --report hosts/|kv: --report requires --follow",
                "export app/ --dir d --check true|kv: --check requires {} for the new files, or it would check the old ones",
                "export app/ --dir d --check true&&{}|kv: --check is invalid: it runs without a shell, so quote the '&', or use sh -c",
                "import --dir d --prefix app/ --wait 1s|kv: --wait requires --wait-for",
                "import --dir d --prefix app/ --exclude [ab]|kv: --exclude is invalid: '[ab]' is not a path with the wildcards *, ** and ?",
                "register k v --failures 2|kv: --failures requires --check, and a number from 1",
                "register k v --check true --failures 0|kv: --failures requires --check, and a number from 1",
                "register k v --drain 1s|kv: --drain requires a command",
                "register k v --forward-hup|kv: --forward-hup requires a command",
                "register k -- ls|kv: give a key and one value, as in: kv register KEY 'THE VALUE' -- COMMAND",
                "register k two words|kv: give a key and one value, as in: kv register KEY 'THE VALUE' -- COMMAND",
                "export app/ --dir d --mode 999|kv: --mode needs three octal digits that let the owner read, such as 640",
                "export app/ --dir d reboot|kv: unexpected argument 'reboot'; to run a command, write: kv export PREFIX --dir DIR -- COMMAND",
                "import|kv: name one source: a FILE, - for standard input, --dir DIR, or --from-redis URL",
                "import f --from-redis redis://127.0.0.1|kv: name one source: a FILE, - for standard input, --dir DIR, or --from-redis URL",
                "import redis://:secret@127.0.0.1|kv: put --from-redis before a Redis URL",
                "import f --single-node|kv: --single-node requires --from-redis",
                "lock k|kv: a command is required after --, as in: kv lock KEY -- COMMAND",
                "lock k --|kv: a command is required after --, as in: kv lock KEY -- COMMAND",
                "lock k ls -o json|kv: a command is required after --, as in: kv lock KEY -- COMMAND",
                "lock k ls -- x|kv: a command is required after --, as in: kv lock KEY -- COMMAND",
                "lock k ls -l|kv: unknown option '-l'; put -- before arguments that begin with a dash, as in: kv lock KEY -- COMMAND",
                "lock --ttl 999ms k -- ls|kv: --ttl must be between 1s and 1d",
                "sett get|kv: unknown command 'sett'; did you mean 'set'?",
                "get|kv: Missing required parameter: 'KEY'",
                "get a --read dirty|kv: Invalid value for option '--read': expected one of [LEASE, QUORUM, FOLLOWER, SESSION, BOUNDED]"
                        + " (case-insensitive) but was 'dirty'",
                "set a 1 --raw|kv: --raw applies only to --file FILE; to type a value of any bytes, use --hex",
                "-V set a 1|kv: --version cannot be combined with a command; nothing was done",
                "get a --since 5|kv: --since requires --read session and a log index of 0 or more",
                "get a -o xml|kv: Invalid value for option '--output': expected one of [TEXT, JSON]"
                        + " (case-insensitive) but was 'xml'",
                "get a --timeout 5|kv: Invalid value for option '--timeout': '5' is not a duration; use units (d, h, m, s, ms) as in 5s or 1h30m, for whole milliseconds up to 99999999d",
                "get a --timeout 0s|kv: timeout is 0 ms; it must be 1 ms to 1 day",
                "get a --cluster nowhere|kv: \"nowhere\" has no port; write host:port",
                "get a --cluster ,|kv: no address given; use the form host:port,host:port",
                "get a --cluster h:99999|kv: \"h:99999\" has no valid port; it is a number in 0..65535",
            })
    void badUsageIsRefusedInOneSentence(String args, String message) {
        assertThat(args.isEmpty() ? kvWithoutCluster() : kvWithoutCluster(args.split(" ")))
                .isEqualTo(1);
        assertThat(err.toString())
                .startsWith(message + "\nTry 'kv ")
                .endsWith("--help'.\n")
                .hasLineCount(2);
        assertThat(out.toString()).isEmpty();
        assertThat(kvWithoutCluster("--version")).isZero();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"@sam", "@@sam", "-", "-5", "", "a b", "\\", "$HOME", "~/x", "'q'", "gr\u00fcn \ud83d\ude00"})
    void specialCharactersInAValueAreStoredUnchanged(String value) {
        assertThat(kv("set", "a", value)).isZero();
        assertThat(kv("get", "a")).isZero();
        assertThat(out).hasToString(value + "\n");
    }

    @Test
    void twoDashesEndTheOptions() {
        for (String value : List.of("--flag", "-Xmx1g", "-h", "--help", "--")) {
            assertThat(kv("set", "--", "--key", value)).isZero();
            assertThat(kv("get", "--", "--key")).isZero();
            assertThat(out).hasToString(value + "\n");
        }
    }

    @Test
    void theFileOptionReadsTheValueFromAFileOrStandardInput(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("value");
        Files.writeString(file, "gr\u00fcn\n\n");
        assertThat(kv("set", "a", "--file", file.toString())).isZero();
        assertThat(kv("get", "a")).isZero();
        assertThat(out).hasToString("gr\u00fcn\n\n\n");

        in = new ByteArrayInputStream("in".getBytes(StandardCharsets.UTF_8));
        assertThat(kv("set", "a", "--file", "-")).isZero();
        assertThat(kv("get", "a")).isZero();
        assertThat(out).hasToString("in\n");

        Files.write(file, new byte[] {'a', (byte) 0xff});
        assertThat(kv("set", "a", "--file", file.toString())).isEqualTo(1);
        assertThat(err).hasToString("kv: " + file + " is not UTF-8 from byte 2 on; to store any bytes, add --raw\n");
        assertThat(kv("set", "a", "--file", directory.toString())).isEqualTo(1);
        assertThat(err).hasToString("kv: " + directory + " is a directory\n");
        assertThat(kv("set", "a", "--file", directory + "/none")).isEqualTo(1);
        assertThat(err).hasToString("kv: " + directory + "/none does not exist\n");
        in = new ByteArrayInputStream(new byte[(8 << 20) + 1]);
        assertThat(kv("set", "a", "--file", "-")).isEqualTo(1);
        assertThat(err.toString()).startsWith("kv: standard input is larger than 8388608 bytes");
        assertThat(kv("get", "a")).isZero();
        assertThat(out).hasToString("in\n");
    }

    /** A write takes effect even if its output is lost, so it must not exit with 2 (not done). */
    @ParameterizedTest
    @CsvSource({"get a,2", "status,2", "--help,2", "--version,2", "set a 2,3", "transfer,3"})
    void aFailureToWriteTheOutputFailsTheCommand(String args, int code) {
        cluster.leader = 0;
        String[] all = ("--timeout 60s --cluster " + cluster.addresses() + " " + args).split(" ");
        OutputStream full = new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw new IOException("no space");
            }
        };
        assertThat(Kv.run(in, new CommandOutput(full), new PrintWriter(err, true), all))
                .isEqualTo(code);
        assertThat(err.toString()).startsWith("kv: ").endsWith("the output could not be written: no space\n");
    }

    @Test
    void helpWorksAsAnOptionAndAsACommand() {
        for (List<String> asked : List.of(List.of("set", "--help"), List.of("set", "-h"), List.of("help", "set"))) {
            assertThat(kvWithoutCluster(asked.toArray(String[]::new))).isZero();
            assertThat(out.toString()).startsWith("Usage: kv set ").contains("kv set -- KEY VALUE");
        }
        assertThat(kvWithoutCluster("help")).isZero();
        assertThat(out.toString()).startsWith("Usage: kv ").contains("placement");
        // A script may pass "-h" as a value, and must not conclude that the value was written.
        assertThat(kvWithoutCluster("set", "a", "-h")).isEqualTo(1);
        assertThat(err.toString()).startsWith("kv: nothing was done, because an argument is a help option");
        assertThat(out.toString()).isEmpty();
    }

    @Test
    void helpAndVersionOptionsPrintAndExitWithZero() {
        assertThat(kvWithoutCluster("--help")).isZero();
        assertThat(out.toString())
                .contains("--cluster")
                .contains("outcome unknown")
                .contains("7200,127.0.0.1:7201");
        assertThat(kvWithoutCluster("--version")).isZero();
        assertThat(out.toString()).startsWith("tenure ");
    }

    /** Responds to every transaction with this result. Returns a live list of the transactions received. */
    private List<TransactionRequest> respondToTransactions(TransactionReply.Builder result) {
        List<TransactionRequest> asked = new CopyOnWriteArrayList<>();
        cluster.script = (node, request) -> request.hasTransaction() && asked.add(request.getTransaction())
                ? ClientReply.newBuilder().setOutcome(Outcome.DONE).setIndex(9).setTransaction(result.setSettled(true))
                : null;
        return asked;
    }

    @Test
    void txnAcceptsKeywordsAsKeysAndPrintsALinePerStep() {
        List<TransactionRequest> asked = respondToTransactions(TransactionReply.newBuilder()
                .setHeld(true)
                .addSteps(StepReply.newBuilder())
                .addSteps(StepReply.newBuilder().setNumber(-2))
                .addSteps(StepReply.newBuilder().setChanged(true)));
        assertThat(kv(
                        "txn",
                        "--ask",
                        "77.4.3",
                        "if-revision",
                        "set",
                        "5",
                        "set",
                        "add",
                        "del",
                        "add",
                        "n",
                        "-3",
                        "del",
                        ""))
                .isZero();
        assertThat(out).hasToString("OK\n-2\n1\n");
        assertThat(asked.get(0).toString())
                .isEqualToIgnoringWhitespace(
                        "session: 77 birth_index: 4 number: 3 resent: true conditions {key: \"set\" revision: 5}"
                                + " steps {kind: SET key: \"add\" value: \"del\"} steps {kind: ADD key: \"n\" amount: -3} steps {kind: DELETE}");
    }

    @ParameterizedTest
    @CsvSource({"scan name*, ''", "scan name?1 --count, 0", "delete-prefix name* --dry-run, 0"})
    void aPatternThatFindsNothingIsExplainedOnStandardError(String words, String printed) {
        cluster.script = (node, request) -> request.hasScan()
                ? ClientReply.newBuilder().setOutcome(Outcome.DONE).setScan(ScanReply.getDefaultInstance())
                : null;
        assertThat(kv(words.split(" "))).isZero();
        assertThat(out.toString().strip()).isEqualTo(printed);
        assertThat(err.toString())
                .contains("a prefix has no wildcards, and 'name' selects all keys that begin with it");
        assertThat(kv(words.replaceAll("[*?]", "").split(" "))).isZero();
        assertThat(err.toString()).doesNotContain("wildcards");
    }

    @ParameterizedTest
    @CsvSource({
        "add n 1.5, not a 64-bit integer",
        "mset a 1 b, is missing",
        "txn set a, an argument is missing",
        "txn put a 1, not a condition or a step",
        "txn get a if-absent b, follows a step",
        "delete --hex f, not hex",
        "add n --ask 7, not a request ID"
    })
    void malformedWritesAreRefusedBeforeAnythingIsSent(String words, String message) {
        assertThat(kv(words.split(" "))).isEqualTo(1);
        assertThat(err.toString()).contains(message).hasLineCount(1);
        assertThat(cluster.requests).hasValue(0);
    }
}
