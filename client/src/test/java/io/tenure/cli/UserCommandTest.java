package io.tenure.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.cli.cluster.SecurityStatus;
import io.tenure.cli.common.ExitCode;
import io.tenure.client.ClusterStatus;
import io.tenure.client.FakeCluster;
import io.tenure.command.CommandOutput;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.Member;
import io.tenure.protocol.proto.NodeStatus;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.UserRecord;
import io.tenure.protocol.proto.UsersReply;
import io.tenure.protocol.tls.Tokens;
import io.tenure.testing.GrowingTime;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code kv user} and {@code kv status} in situations that a real cluster does not produce on demand. */
@Timeout(300)
class UserCommandTest {
    private static final int INDEX = 9;

    private final FakeCluster cluster = new FakeCluster(2);
    private final Printed out = new Printed();
    private final StringWriter err = new StringWriter();
    /** The user that the leader has received, or null. */
    private volatile UserRecord received;

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aTokenIsPrintedIfTheResponseIsLost() {
        cluster.script = (node, request) -> receive(request) ? FakeCluster.SILENCE : users(true);
        GrowingTime.fromMillis(500, timeout -> {
            cluster.disconnect(0);
            received = null;
            int exitCode = kv("user", "add", "alice", "--timeout", timeout.toMillis() + "ms");
            assertThat(exitCode).isIn(ExitCode.NOT_DONE, ExitCode.UNKNOWN);
            GrowingTime.needsTime(() -> assertThat(received).isNotNull());
            assertThat(exitCode).isEqualTo(ExitCode.UNKNOWN);
            assertIsTheReceivedToken(out.toString());
        });
    }

    @Test
    void aTokenFileIsKeptIfTheChangeIsNotCommittedInTime(@TempDir Path directory) throws IOException {
        cluster.script = (node, request) -> users(!receive(request));
        Path file = directory.resolve("token");
        GrowingTime.fromMillis(500, timeout -> {
            cluster.disconnect(0);
            received = null;
            Files.deleteIfExists(file);
            int exitCode =
                    kv("user", "add", "alice", "--token-out", file.toString(), "--timeout", timeout.toMillis() + "ms");
            assertThat(exitCode).isIn(ExitCode.NOT_DONE, ExitCode.UNKNOWN);
            GrowingTime.needsTime(() -> assertThat(received).isNotNull());
            assertThat(exitCode).isEqualTo(ExitCode.UNKNOWN);
            assertIsTheReceivedToken(Files.readString(file));
            GrowingTime.needsTime(() -> assertThat(err.toString()).contains("because it is being committed"));
        });
    }

    @Test
    void aUserChangeWaitsForAMemberThatLags() {
        AtomicInteger polls = new AtomicInteger();
        cluster.script = (node, request) -> {
            receive(request);
            return request.hasStatus()
                    ? status(node, node == 0 || polls.incrementAndGet() >= 3 ? INDEX : INDEX - 1)
                    : users(true);
        };
        assertThat(kv("user", "add", "alice", "--timeout", "30s")).isZero();
        assertThat(polls).hasValueGreaterThanOrEqualTo(3);
    }

    @Test
    void statusShowsAClusterThatIsMovingToTls() {
        Instant now = Instant.parse("2030-01-01T00:00:00Z");
        long seconds = now.getEpochSecond();
        ClusterStatus status = new ClusterStatus(
                "c",
                OptionalInt.empty(),
                List.of(
                        node(
                                0,
                                Map.of(
                                        "securityStage",
                                        2L,
                                        "plaintextConnections",
                                        4L,
                                        "certificateExpiresSeconds",
                                        seconds + 9_000_000,
                                        "caExpiresSeconds",
                                        seconds - 1,
                                        "clientCertificateExpiresSeconds:root",
                                        seconds + 900_000)),
                        node(
                                1,
                                Map.of(
                                        "securityStage",
                                        1L,
                                        "plaintextConnections",
                                        0L,
                                        "certificateExpiresSeconds",
                                        seconds + 90_000,
                                        "clientCertificateExpiresSeconds:alice",
                                        seconds + 200_000)),
                        node(2, Map.of("format", 2L))),
                Optional.empty());
        assertThat(SecurityStatus.lines(status, now))
                .containsExactly(
                        "security stage: connect on node 0, accept on node 1, off on node 2",
                        "plaintext connections: 4 on node 0, 0 on node 1",
                        "first node certificate to expire: 2030-01-02 on node 1 (in 1 day; RENEW IT SOON)",
                        "first CA certificate to expire: 2029-12-31 on node 0 (EXPIRED)",
                        "first client certificate to expire: 2030-01-03 of user alice (in 2 days; RENEW IT SOON)");
    }

    private static ClusterStatus.Node node(int id, Map<String, Long> numbers) {
        ClusterStatus.Report report =
                new ClusterStatus.Report("FOLLOWER", 1, -1, -1, 0, 0, 0, Optional.empty(), "", numbers);
        return new ClusterStatus.Node(OptionalInt.of(id), "h:1", Optional.of(report), "");
    }

    /** Returns whether the leader has received the user change. */
    private boolean receive(ClientRequest request) {
        if (request.getUsers().hasPut()) {
            received = request.getUsers().getPut();
        }
        return received != null;
    }

    private ClientReply.Builder users(boolean isSettled) {
        UsersReply.Builder users =
                UsersReply.newBuilder().setSettled(isSettled).setWaitingFor(isSettled ? "" : "it is being committed");
        if (isSettled && received != null) {
            users.setVersion(1).setIndex(INDEX).addUsers(received);
        }
        return ClientReply.newBuilder().setOutcome(Outcome.DONE).setUsers(users);
    }

    private ClientReply.Builder status(int node, long appliedIndex) {
        NodeStatus.Builder status = NodeStatus.newBuilder().setNodeId(node).setAppliedIndex(appliedIndex);
        List.of(0, 1)
                .forEach(id ->
                        status.addMembers(Member.newBuilder().setNodeId(id).setClientAddress(cluster.address(id))));
        return ClientReply.newBuilder().setOutcome(Outcome.DONE).setStatus(status);
    }

    private void assertIsTheReceivedToken(String line) {
        assertThat(received.getTokenHashesList()).containsExactly(Tokens.hash(line.strip()));
        assertThat(err.toString())
                .contains("Keep the token", Tokens.id(received.getTokenHashes(0)))
                .doesNotContain(line.strip());
    }

    private int kv(String... words) {
        out.clear();
        err.getBuffer().setLength(0);
        String[] all = Stream.concat(Stream.of("--cluster", cluster.address(0)), Stream.of(words))
                .toArray(String[]::new);
        return Kv.run(InputStream.nullInputStream(), new CommandOutput(out), new PrintWriter(err, true), all);
    }
}
