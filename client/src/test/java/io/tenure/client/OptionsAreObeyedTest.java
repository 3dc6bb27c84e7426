package io.tenure.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.client.driver.ClientThread;
import io.tenure.client.recipes.Election;
import io.tenure.client.recipes.KeepAlive;
import io.tenure.protocol.Transport;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ScanReply;
import io.tenure.protocol.proto.TransactionReply;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks that the SDK never silently ignores an option: each option takes effect or is refused. */
@Timeout(300)
final class OptionsAreObeyedTest {
    private final FakeCluster cluster = new FakeCluster(3);
    private final ClientOptions options = cluster.options();

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aSessionReadRefusesAStalenessBound() {
        assertThatThrownBy(() -> new ReadOptions(ReadMode.SESSION, Duration.ofMillis(100)))
                .hasMessageStartingWith("SESSION reads cannot enforce maxStaleness");
    }

    /** This crowd calls for a first pause of at least 377 ms. A budget of the default 10 s allows at most 255 ms. */
    @Test
    void aLongTimeoutLetsAClientInACrowdPauseBeforeItsRetry() {
        List<Long> attemptNanos = new CopyOnWriteArrayList<>();
        cluster.clientConnections = 4_000;
        cluster.script = (node, request) -> {
            if (!request.hasGet()) {
                return null;
            }
            attemptNanos.add(System.nanoTime());
            return attemptNanos.size() == 1 ? ClientReply.newBuilder().setOutcome(Outcome.BUSY) : null;
        };
        try (TenureClient client = TenureClient.connect(cluster.options(0).withAttemptTimeout(FakeCluster.TIMEOUT))) {
            client.set("a", "1");
            assertThat(client.get("a")).contains("1");
        }
        assertThat(Duration.ofNanos(attemptNanos.get(1) - attemptNanos.get(0))).isGreaterThan(Duration.ofMillis(350));
    }

    @Test
    void aClientConfiguredForQuorumReadsNeverSendsLeaseReads() {
        List<String> modes = new CopyOnWriteArrayList<>();
        cluster.script = (node, request) -> {
            ClientReply.Builder done = ClientReply.newBuilder().setOutcome(Outcome.DONE);
            if (request.hasScan()) {
                modes.add("scan " + request.getScan().getMode());
                return done.setScan(ScanReply.getDefaultInstance());
            }
            if (request.hasGet()) {
                modes.add("get " + request.getGet().getMode());
            }
            return request.hasTransaction()
                    ? done.setTransaction(TransactionReply.newBuilder().setSettled(true))
                    : null;
        };
        try (TenureClient client = TenureClient.connect(options.withReadMode(ReadMode.QUORUM));
                KeepAlive keepAlive = new KeepAlive(client, Duration.ofMinutes(1))) {
            assertThat(new Election(keepAlive, "leader").leader()).isEmpty();
            assertThat(client.count(KeyRange.all())).isZero();
        }
        assertThat(modes).containsOnly("get QUORUM", "scan QUORUM");
    }

    @Test
    void aThreadIsSharedOnlyWithClientsOfItsTransport() {
        ClientThread nio = new ClientThread(ClientThread.NAME, false);
        ClientThread best = nio.withTransport(true);
        try {
            assertThat(nio.withTransport(false)).isSameAs(nio);
            assertThat(best.transport().channel()).isEqualTo(Transport.best().channel());
        } finally {
            nio.leave(this, null);
            best.leave(this, null);
        }
    }

    @Test
    void theBackgroundClientSharesTheSessionAndTheLearnedAddresses() {
        try (TenureClient client = TenureClient.connect(cluster.options(1))) {
            client.set("a", "1");
            cluster.kill(1);

            long index = client.backgroundClient().set("b", "2").index();

            assertThat(client.sessionIndex()).isEqualTo(index);
        }
    }
}
