package io.tenure.replica;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.config.Settings;
import io.tenure.config.SettingsKeys;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.GetRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.SessionOpened;
import io.tenure.protocol.proto.SetRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Tests each setting in {@code docs/configuration.md}. The members start with different values, and are restarted with
 * the other value, first one by one and then all at once. No acknowledged write may be lost, and no retry may apply
 * twice.
 */
@Tag("full")
final class ChangedSettingsTest {
    private static final Path TABLE = Path.of("..", "docs", "configuration.md");
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `([A-Za-z.\\[\\]]+)` \\|");

    private static final int WRITES = 20;
    private static final String LONG_KEY = "k".repeat(300);
    private static final String LARGE_VALUE = "v".repeat(3000);

    /** Two values for each setting that may change. */
    private static final Map<String, List<String>> VALUES = new TreeMap<>(Map.ofEntries(
            Map.entry("profile", List.of("lan", "assignment")),
            Map.entry("heartbeatMillis", List.of("10", "100")),
            Map.entry("leaseMillis", List.of("150", "5000")),
            Map.entry("electionTimeoutMillis.min", List.of("200", "600")),
            Map.entry("electionTimeoutMillis.max", List.of("500", "3000")),
            Map.entry("strictLease", List.of("false", "true")),
            Map.entry("earlyCommit", List.of("false", "true")),
            Map.entry("preallocateLog", List.of("false", "true")),
            Map.entry("quorumReads", List.of("false", "true")),
            Map.entry("expiryGraceMillis", List.of("0", "60000")),
            Map.entry("clockDriftMax", List.of("0.001", "0.2")),
            Map.entry("members[].readLeasePrefixes", List.of("[na]", "[k, large]")),
            Map.entry("threading", List.of("shared", "dedicated")),
            Map.entry("ioThreads", List.of("0", "2")),
            Map.entry("logLevel", List.of("error", "info")),
            Map.entry("limits.keyBytesMax", List.of("10", "4096")),
            Map.entry("limits.valueBytesMax", List.of("100", "8 MiB")),
            Map.entry("limits.tunnelsMax", List.of("0", "100")),
            Map.entry("limits.connectionsMax", List.of("1", "100")),
            Map.entry("limits.clientRingBytes", List.of("64 KiB", "1 MiB")),
            Map.entry("limits.sessionsMax", List.of("1", "1000")),
            Map.entry("limits.requestWindow", List.of("4", "4096")),
            Map.entry("limits.outstandingRequestsMax", List.of("8192", "65536")),
            Map.entry("limits.outstandingPerConnectionMax", List.of("1", "8192")),
            Map.entry("limits.peerQueueBytesMax", List.of("10 MiB", "64 MiB")),
            Map.entry("limits.batchBytesMax", List.of("1 KiB", "8 MiB")),
            Map.entry("limits.inflightBytesMax", List.of("1 MiB", "64 MiB")),
            Map.entry("limits.uncommittedBytesMax", List.of("10 MiB", "64 MiB")),
            Map.entry("limits.logWindowBytesMax", List.of("1 KiB", "64 MiB")),
            Map.entry("limits.segmentBytes", List.of("4 KiB", "64 MiB")),
            Map.entry("limits.diskDeadlineMillis", List.of("100", "600000")),
            Map.entry("limits.diskReserveBytes", List.of("64 KiB", "1 GiB")),
            Map.entry("limits.dataBytesMax", List.of("1 GiB", "100 GiB")),
            Map.entry("snapshots.everyLogBytes", List.of("1 KiB", "1 GiB")),
            Map.entry("snapshots.keepLogBytes", List.of("0", "1 GiB")),
            Map.entry("snapshots.bytesPerSecondMax", List.of("64 KiB", "1 GiB")),
            Map.entry("scrub.everyMillis", List.of("50", "3600000")),
            Map.entry("scrub.bytesPerSecondMax", List.of("1 KiB", "1 GiB")),
            Map.entry("check.everyMillis", List.of("0", "1000")),
            Map.entry("history.bytesMax", List.of("0", "1 KiB")),
            Map.entry("links.congestionControl", List.of("system", "bbr")),
            Map.entry("links.compress", List.of("false", "true")),
            Map.entry("placement.preferredRegion", List.of("eu", "us")),
            Map.entry("placement.settleMillis", List.of("700", "60000")),
            Map.entry("placement.byHealth", List.of("false", "true")),
            Map.entry("placement.byLatency", List.of("false", "true")),
            Map.entry("members[].region", List.of("eu", "us")),
            Map.entry("members[].priority", List.of("0", "100")),
            Map.entry("members[].readLease", List.of("false", "true")),
            Map.entry("dump.values", List.of("false", "true")),
            Map.entry("dump.enabled", List.of("false", "true")),
            Map.entry("dump.dumpLinesPerSecond", List.of("0", "2000")),
            Map.entry("dump.fileBytesMax", List.of("4 KiB", "64 MiB")),
            Map.entry("dump.filesKept", List.of("0", "3"))));

    /** The settings that identify a node and its peers, and so cannot simply change. */
    private static final Set<String> FIXED = Set.of(
            "nodeId", "clusterId", "members[].id", "members[].peer", "members[].client", "bindAddress", "dataDir");

    /** The settings of ports, which a cluster in memory lacks. The tests of the etcd port turn it on and off. */
    private static final Pattern OF_LISTENERS = Pattern.compile("(redis|http|etcd|security)\\..*");

    @Test
    void theConfigurationManualHasATableRowForEachSetting() throws IOException {
        Set<String> all = new LinkedHashSet<>(SettingsKeys.all());
        Set<String> rows = new LinkedHashSet<>();
        Matcher row = ROW.matcher(Files.readString(TABLE));
        while (row.find()) {
            assertThat(rows.add(row.group(1))).as(row.group(1)).isTrue();
        }

        assertThat(rows).containsExactlyInAnyOrderElementsOf(all);
        all.removeIf(OF_LISTENERS.asMatchPredicate());
        assertThat(Stream.concat(VALUES.keySet().stream(), FIXED.stream())).containsExactlyInAnyOrderElementsOf(all);
    }

    @TestFactory
    Stream<DynamicTest> noWriteIsLostWhenASettingDiffersOrChanges() {
        return VALUES.entrySet().stream()
                .map(row -> DynamicTest.dynamicTest(row.getKey(), () -> new Run(row.getKey(), row.getValue()).run()));
    }

    /** Tests one setting in its own cluster. */
    private static final class Run {
        private final String key;
        private final List<String> values;
        private final ClusterInMemory cluster = new ClusterInMemory();
        /** Which of the two values each node has. */
        private final int[] chosen = {0, 1, 1};

        private SessionOpened session;

        Run(String key, List<String> values) {
            this.key = key;
            this.values = values;
        }

        void run() {
            for (int id = 0; id < chosen.length; id++) {
                cluster.start(settings(id));
            }
            session = cluster.openSession();
            for (int number = 1; number <= WRITES; number++) {
                assertThat(write("name", "v" + number, number).getOutcome()).isEqualTo(Outcome.DONE);
            }
            boolean isLong = write(LONG_KEY, "long", WRITES + 1).getOutcome() == Outcome.DONE;
            boolean isLarge = write("large", LARGE_VALUE, WRITES + 2).getOutcome() == Outcome.DONE;
            Runnable check = () -> {
                // Repeat the earlier writes, as if the network had delayed copies of them.
                for (int number = 1; number < WRITES; number++) {
                    write("name", "v" + number, number);
                }
                assertThat(read("name")).isEqualTo("v" + WRITES);
                assertThat(read(LONG_KEY)).isEqualTo(isLong ? "long" : "");
                assertThat(read("large")).isEqualTo(isLarge ? LARGE_VALUE : "");
            };
            check.run();
            for (int id = 0; id < chosen.length; id++) {
                cluster.settle();
                cluster.stop(id);
                check.run();
                change(id);
                check.run();
            }
            cluster.settle();
            for (int id = 0; id < chosen.length; id++) {
                cluster.stop(id);
            }
            for (int id = 0; id < chosen.length; id++) {
                change(id);
            }
            check.run();
        }

        private void change(int id) {
            chosen[id] = 1 - chosen[id];
            cluster.start(settings(id));
        }

        private ClientReply write(String name, String value, int number) {
            return cluster.ask(ClientRequest.newBuilder()
                    .setSet(SetRequest.newBuilder()
                            .setSession(session.getSession())
                            .setBirthIndex(session.getBirthIndex())
                            .setNumber(number)
                            .setKey(ByteString.copyFromUtf8(name))
                            .setValue(ByteString.copyFromUtf8(value))));
        }

        private String read(String name) {
            ClientReply reply = cluster.ask(
                    ClientRequest.newBuilder().setGet(GetRequest.newBuilder().setKey(ByteString.copyFromUtf8(name))));
            assertThat(reply.getOutcome()).as(reply.getReason()).isEqualTo(Outcome.DONE);
            return reply.getValue().toStringUtf8();
        }

        private Settings settings(int id) {
            Map<String, Map<String, String>> groups = new TreeMap<>();
            groups.put("snapshots", new TreeMap<>(Map.of("everyLogBytes", "1 KiB", "keepLogBytes", "0")));
            String value = values.get(chosen[id]);
            String member = "";
            int dot = key.indexOf('.');
            if (key.startsWith("members")) {
                member = ", " + key.substring(dot + 1) + ": " + value;
            } else {
                groups.computeIfAbsent(dot < 0 ? "" : key.substring(0, dot), each -> new TreeMap<>())
                        .put(key.substring(dot + 1), value);
            }
            if (key.endsWith("preferredRegion")) {
                member = ", region: " + value;
            }
            StringBuilder text = new StringBuilder("nodeId: " + id + "\nclusterId: test\nmembers:\n");
            for (int each = 0; each < chosen.length; each++) {
                text.append(
                        "  - {id: " + each + ", peer: 'h" + each + ":1', client: 'h" + each + ":2'" + member + "}\n");
            }
            groups.forEach((group, fields) -> {
                text.append(group.isEmpty() ? "" : group + ":\n");
                fields.forEach(
                        (name, each) -> text.append(group.isEmpty() ? "" : "  ").append(name + ": " + each + "\n"));
            });
            return Settings.parse("node" + id + ".yaml", text.toString());
        }
    }
}
