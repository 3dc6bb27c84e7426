package io.tenure.cli.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.tenure.client.ClientOptions;
import io.tenure.client.FakeCluster;
import io.tenure.client.KeyRange;
import io.tenure.client.TenureClient;
import io.tenure.client.Watch;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.HistoryReply;
import io.tenure.protocol.proto.KeyState;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.PastScanReply;
import io.tenure.protocol.proto.ScanReply;
import io.tenure.protocol.proto.WatchReply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The past of these nodes always contradicts the files, so an export succeeds only if it does not read the past. */
final class ExportPositionTest {
    private static final KeyRange RANGE = KeyRange.prefix("app/");
    private static final String CONTRADICTION = "history contradicts the files";

    @TempDir
    Path state;

    private final FakeCluster cluster = new FakeCluster(2);

    /** The value of the only key at each revision. */
    private final List<String> values = new CopyOnWriteArrayList<>(List.of("", "old"));

    private volatile boolean changesWithEachRequest;
    private TenureClient client;
    private Watch watch;
    private ExportPosition position;

    @BeforeEach
    void exportFromNode0() throws IOException {
        cluster.bootId = 10;
        cluster.script = (node, request) -> respond(request);
        startAt(0);
        advance();
        position.save();
    }

    @AfterEach
    void close() {
        client.close();
        cluster.close();
    }

    @Test
    void theSameProcessNeedsNoProofAfterAnOutageOrARestartOfTheExport() throws IOException {
        values.add("new");
        position.onOutage();
        advance();
        startAt(0);
        advance();
    }

    @Test
    void theWitnessVouchesForAnotherNode() throws IOException {
        values.add("new");
        startAt(1);
        advance();
    }

    @Test
    void theWitnessVouchesForKeysThatChangeAllTheTime() throws IOException {
        changesWithEachRequest = true;
        startAt(1);
        advance();
    }

    @Test
    void aRestartedWitnessVouchesForNoNode() throws IOException {
        restartNodes();
        values.add("new");
        for (int node = 0; node < 2; node++) {
            startAt(node);
            assertThatThrownBy(this::advance).hasMessageContaining(CONTRADICTION);
        }
    }

    @Test
    void aWitnessThatIsDownVouchesForNoNode() throws IOException {
        cluster.kill(0);
        values.add("new");
        startAt(1);
        assertThatThrownBy(this::advance).hasMessageContaining(CONTRADICTION);
    }

    @Test
    void aRestartedNodeWithTheSameKeysBecomesTheWitness() throws IOException {
        restartNodes();
        advance();
        values.add("new");
        startAt(0);
        advance();
    }

    @Test
    void aWatchWithoutChangesDoesNotShowThatTheKeysAreTheSame() {
        restartNodes();
        values.set(1, "of another cluster");
        assertThatThrownBy(this::advance).hasMessageContaining(CONTRADICTION);
    }

    @Test
    void anotherClusterDoesNotBecomeTheWitnessEvenIfNoCallHasFailed() {
        cluster.bootId = 11;
        cluster.disconnect(0);
        values.set(1, "of another cluster");

        assertThatThrownBy(this::advance).hasMessageContaining(CONTRADICTION);
    }

    @Test
    void aWatchThatMovesToAnotherProcessOfTheClusterReadsNoPast() throws IOException {
        cluster.bootId = 11;
        cluster.disconnect(0);
        changesWithEachRequest = true;

        advance();
    }

    @Test
    void aWitnessFileThatIsCorruptOrOfAnotherPositionIsIgnored() throws IOException {
        Path file = state.resolve("witness");
        String line = Files.readString(file);
        values.add("new");
        for (String text : List.of("", "\0é", line.substring(0, 30), "9" + line, line.replace(":", ":x"))) {
            Files.writeString(file, text);
            startAt(1);
            assertThatThrownBy(this::advance).as(text).hasMessageContaining(CONTRADICTION);
        }
    }

    private void restartNodes() {
        cluster.bootId = 11;
        cluster.disconnect(0);
        position.onOutage();
    }

    private void startAt(int node) throws IOException {
        if (client != null) {
            client.close();
        }
        cluster.leader = node;
        client = TenureClient.connect(ClientOptions.of(cluster.address(node)).withTimeout(Duration.ofSeconds(30)));
        watch = client.listAndWatch(RANGE);
        position = new ExportPosition(client, RANGE, state);
        position.load();
    }

    private void advance() throws IOException {
        assertThat(position.advance(watch.next())).isTrue();
    }

    private ClientReply.Builder respond(ClientRequest request) {
        if (changesWithEachRequest) {
            values.add("value " + values.size());
        }
        int now = values.size() - 1;
        ClientReply.Builder done =
                ClientReply.newBuilder().setOutcome(Outcome.DONE).setIndex(now);
        return switch (request.getOperationCase()) {
            case SCAN -> done.setScan(ScanReply.newBuilder().addKeys(keyAt(now)).setCount(1));
            case WATCH -> {
                WatchReply.Builder changes = WatchReply.newBuilder();
                for (int revision = (int) request.getWatch().getAfterIndex() + 1; revision <= now; revision++) {
                    changes.addChanges(keyAt(revision));
                }
                yield done.setWatch(changes);
            }
            case HISTORY -> done.setHistory(HistoryReply.newBuilder().setScan(PastScanReply.getDefaultInstance()));
            default -> null;
        };
    }

    private KeyState.Builder keyAt(int revision) {
        return KeyState.newBuilder()
                .setKey(ByteString.copyFromUtf8("app/a"))
                .setVersion(KeyVersion.newBuilder()
                        .setValue(ByteString.copyFromUtf8(values.get(revision)))
                        .setRevision(revision));
    }
}
