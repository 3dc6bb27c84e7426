package io.tenure.replica;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.gateway.GatewayFixture;
import io.tenure.protocol.NamedNumbers;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.GetRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.SessionOpened;
import io.tenure.protocol.proto.SetRequest;
import io.tenure.protocol.proto.StatusRequest;
import io.tenure.security.Identity;
import io.tenure.storage.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each test fails if a replica accepts a setting but ignores it. */
final class ReplicaSettingsTest {
    private static final String DIRECTORY = ClusterInMemory.settings(0, "").nodeFolder();

    private final ClusterInMemory cluster = new ClusterInMemory();

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void preallocateLogPadsTheLog(boolean isOn) throws IOException {
        start("preallocateLog: " + isOn);
        assertThat(read("logs.txt").endsWith(" ".repeat(100))).isEqualTo(isOn);
    }

    @ParameterizedTest
    @CsvSource({"'', true, true", "values: false, true, false", "enabled: false, false, false"})
    void theDumpShowsOnlyWhatIsAllowed(String dump, boolean hasKey, boolean hasValue) throws IOException {
        start("dump: {" + dump + "}");
        assertThat(read("dump.txt").contains("password")).isEqualTo(hasKey);
        assertThat(read("dump.txt").contains("secret")).isEqualTo(hasValue);
    }

    @Test
    void clockDriftMaxShortensTheLease() {
        start("clockDriftMax: 0.2\nleaseMillis: 3000");
        long leftNanos = cluster.node(cluster.leader()).published().lease().endNanos()
                - cluster.clock().nanoTime();
        assertThat(leftNanos / 1_000_000)
                .as("3000 ms * 0.8 since the last heartbeat")
                .isBetween(2300L, 2400L);
    }

    @Test
    void clockDriftMaxMakesStaleDataCountAsOlder() {
        start("clockDriftMax: 0.2");
        int follower = (cluster.leader() + 1) % 3;
        cluster.filter((from, to, message) -> false);
        cluster.passMillis(8000);

        ClientReply read =
                get(follower, GetRequest.newBuilder().setMode(ReadMode.BOUNDED).setStalenessMillisMax(60_000));
        assertThat(read.getAgeMillis()).as("8000 ms / 0.8").isBetween(10_000L, 11_000L);
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void withQuorumReadsALeaderThatIsCutOffServesNoRead(boolean isOn) {
        start("quorumReads: " + isOn);
        cluster.filter((from, to, message) -> false);
        assertThat(get(cluster.leader(), GetRequest.newBuilder()).getFound()).isEqualTo(!isOn);
    }

    @ParameterizedTest
    @CsvSource({"4, DONE", "3, NUMBER_TOO_OLD"})
    void requestWindowLimitsHowFarBackARetryIsRecognized(int window, Outcome retry) {
        start("limits: {requestWindow: " + window + "}");
        SessionOpened session = cluster.openSession();
        assertThat(session.getWindow()).isEqualTo(window);
        for (int number = 1; number <= 4; number++) {
            assertThat(set(session, number)).isEqualTo(Outcome.DONE);
        }
        assertThat(set(session, 1)).isEqualTo(retry);
    }

    @Test
    void theScrubRunsAtItsInterval() {
        start("scrub: {everyMillis: 1000}");
        cluster.passMillis(9000);
        ClientReply reply = cluster.ask(ClientRequest.newBuilder().setStatus(StatusRequest.getDefaultInstance()));
        assertThat(NamedNumbers.of(reply.getStatus()).get(NamedNumbers.SCRUB_PASSES))
                .isBetween(5L, 12L);
    }

    private void start(String settings) {
        IntStream.range(0, 3).forEach(id -> cluster.start(ClusterInMemory.settings(id, settings)));
        assertThat(set(cluster.openSession(), 1)).isEqualTo(Outcome.DONE);
        cluster.passMillis(1000);
    }

    private Outcome set(SessionOpened session, long number) {
        SetRequest.Builder set = SetRequest.newBuilder()
                .setSession(session.getSession())
                .setBirthIndex(session.getBirthIndex())
                .setNumber(number)
                .setKey(ByteString.copyFromUtf8("password"))
                .setValue(ByteString.copyFromUtf8("secret"));
        return cluster.ask(ClientRequest.newBuilder().setSet(set)).getOutcome();
    }

    private ClientReply get(int node, GetRequest.Builder get) {
        get.setKey(ByteString.copyFromUtf8("password"));
        return cluster.send(
                        node,
                        Identity.UNSECURED,
                        ClientRequest.newBuilder()
                                .setSentMillis(GatewayFixture.STOPPED_CLOCK_MILLIS)
                                .setGet(get))
                .get();
    }

    private String read(String name) throws IOException {
        try (DiskFile file = cluster.disk(0).open(DIRECTORY + "/" + name)) {
            byte[] bytes = new byte[Math.toIntExact(file.size())];
            file.read(0, ByteBuffer.wrap(bytes));
            return new String(bytes, StandardCharsets.UTF_8);
        }
    }
}
