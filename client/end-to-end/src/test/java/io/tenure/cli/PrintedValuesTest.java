package io.tenure.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.cli.shell.Words;
import io.tenure.client.ClientOptions;
import io.tenure.client.TenureClient;
import io.tenure.server.ClusterWithPorts;
import io.tenure.transport.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Feeds what {@code kv} and the HTTP API print back to them, with real nodes. */
@Timeout(120)
@Tag("full")
final class PrintedValuesTest {
    private static final String SHORT_HISTORY = """
            profile: lan
            history: {bytesMax: 0}
            limits: {segmentBytes: 64KiB}
            snapshots: {everyLogBytes: 1MiB, keepLogBytes: 0KiB}""";

    @TempDir
    private Path directory;

    private ClusterWithPorts cluster;

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void readingAtTheTimestampOfAHistoryRowReturnsThatRowsValueOnEveryNode() throws IOException {
        cluster = new ClusterWithPorts(directory, 3, "profile: lan");
        String[] row = new String[1];
        Await.until("a change with a time", () -> {
            kv("add n");
            row[0] = find("\n(.*)", kv("history --key n --limit 1"));
            return !row[0].startsWith("-");
        });
        String time = find("(\\S+)", row[0]);
        String value = find("n = (\\d+)", row[0]);
        for (int node = 0; node < 3; node++) {
            ClientOptions options = ClientOptions.of("127.0.0.1:" + cluster.clientPort(node));
            try (TenureClient client = TenureClient.connect(options.withTimeout(Await.TIMEOUT))) {
                assertThat(KvRun.of(client, "get", "n", "--at", time).out()).isEqualTo(value + "\n");
            }
            for (String zone : new String[] {"Z", "+0000", "%20+00:00", "+UTC"}) {
                JsonNode found =
                        http(node, "/keys/n?at=" + time.replace("T", "%20").replace("Z", zone));
                assertThat(found.get("value").asString()).isEqualTo(value);
            }
        }
    }

    @Test
    void revisionsTtlsAndAddressesAreAcceptedAsPrinted() throws IOException {
        cluster = new ClusterWithPorts(directory, 1, "");
        kv("set k v --ttl 7d12h");
        kv("expire k " + kv("ttl k").strip() + "ms");
        assertThat(cluster.client().timeToLive("k").orElseThrow())
                .isBetween(Duration.ofHours(179), Duration.ofHours(181));
        kv("set k w --if-revision " + find("(\\d+)", kv("get k --revision")));
        assertThat(kv("get k --at " + find("\"index\":(\\d+)", kv("set k x -o json"))))
                .isEqualTo("x\n");
        kv("set --hex 00ff 0a");
        assertThat(kv("get --hex " + find("(\\w+)", kv("scan --hex")))).isEqualTo("0a\n");

        Await.until("the oldest time to be readable", () -> {
            String status = kv("status");
            return status.contains("by time")
                    && run("scan --at " + find("by time to (\\S+)", status)).exitCode() == 0;
        });
        kv("scan --at " + find("back to revision (\\d+)", kv("status")));
        String nearest = run("scan --at 1d").err();
        assertThat(run("scan --at " + find("later state.*\\((.*)\\)", nearest)).err())
                .contains(find("later state is (revision \\d+)", nearest));
        assertThat(kv("history --since 1d")).contains("k = v");

        kv("get k --cluster-id " + find("\"cluster\":\"(.*?)\"", kv("status -o json")));
        kv("members update 0 --peer " + find("VOTER +(\\S+)", kv("members")));
    }

    @Test
    void aValueOlderThanTheHistoryIsListedWithARevisionAtWhichItCanBeRead() throws IOException {
        cluster = new ClusterWithPorts(directory, 1, SHORT_HISTORY);
        kv("mset limit good unchanged same");
        Await.until("the write to leave the history", () -> {
            cluster.client().set("filler", "x".repeat(300_000));
            return !kv("history limit").contains("good");
        });
        kv("mset limit bad created new");

        String revision = find("limit = bad\n- +- +(\\d+) +earlier +limit = good\n", kv("history --key limit"));
        assertThat(kv("get limit --at " + revision)).isEqualTo("good\n");
        assertThat(kv("history --key limit -o json")).contains("\"earlier\",\"key\":\"limit\",\"value\":\"good\"");
        assertThat(kv("history --key unchanged")).contains("earlier  unchanged = same");
        assertThat(kv("history --key created") + kv("history --key limit --limit 1"))
                .doesNotContain("earlier");

        JsonNode last = lastPage("/history?key=limit");
        for (String query : new String[] {"", "&limit=1", "&before=" + last.get("searchedFrom")}) {
            JsonNode earlier = lastPage("/history?key=limit" + query).path("earlier");
            assertThat(earlier.path("value").asString()).isEqualTo("good");
            assertThat(kv("get limit --at " + earlier.get("revision"))).isEqualTo("good\n");
        }
        assertThat(lastPage("/history?key=unchanged").at("/earlier/value").asString())
                .isEqualTo("same");
        assertThat(lastPage("/history?key=created").has("earlier")).isFalse();
        assertThat(lastPage("/history?key=limit&before=2").has("earlier")).isFalse();
    }

    @Test
    void removingTheMemberWithTheLongestHistoryWarns() throws IOException {
        cluster = new ClusterWithPorts(directory, 3, SHORT_HISTORY);
        cluster.stop(2);
        cluster.setSettings("profile: lan");
        cluster.start(2);
        Await.until("only node 2 to have the first revisions", () -> {
            cluster.client().set("filler", "x".repeat(300_000));
            return kv("status").matches("(?s).*without node 2, only to revision [1-9].*");
        });
        assertThat(run("members remove 0").err()).doesNotContain("history");
        KvRun removal = run("members remove 2 --yes");
        assertThat(removal.err()).contains("warning: this change shortens the history");
        assertThat(removal.exitCode()).isZero();
    }

    private JsonNode lastPage(String target) throws IOException {
        JsonNode page = http(0, target);
        return page.has("next") ? lastPage(page.get("next").asString()) : page;
    }

    private JsonNode http(int node, String target) throws IOException {
        return new ObjectMapper().readTree(cluster.httpGet(node, target));
    }

    private static String find(String pattern, String output) {
        Matcher found = Pattern.compile(pattern).matcher(output);
        assertThat(found.find()).as("%s in %s", pattern, output).isTrue();
        return found.group(1);
    }

    private String kv(String line) {
        KvRun run = run(line);
        assertThat(run.exitCode()).as("%s printed %s", line, run.err()).isZero();
        return run.out();
    }

    private KvRun run(String line) {
        return KvRun.of(cluster.client(), Words.of(line).toArray(String[]::new));
    }
}
