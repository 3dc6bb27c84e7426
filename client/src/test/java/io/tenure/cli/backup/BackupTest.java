package io.tenure.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.tenure.cli.terminal.Progress;
import io.tenure.client.FakeCluster;
import io.tenure.client.TenureClient;
import io.tenure.protocol.proto.BackupReply;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ScanReply;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What {@code kv backup} does about a node that misbehaves, and about a slow disk. */
@Timeout(300)
final class BackupTest {
    private static final long ACKNOWLEDGED = 10;

    @TempDir
    Path directory;

    private Duration stallTimeout = FakeCluster.TIMEOUT;

    @Test
    void aBackupTimesOutIfItsSnapshotStopsGrowing() {
        stallTimeout = Duration.ofMillis(200);
        assertThatThrownBy(() -> take(poll -> BackupReply.newBuilder().setTotalBytes(100)))
                .hasMessageContaining("its snapshot has not grown");
    }

    @Test
    void aSnapshotThatKeepsGrowingDoesNotTimeOut() throws IOException {
        stallTimeout = Duration.ofMillis(200);
        long endNanos = System.nanoTime() + Duration.ofSeconds(2).toNanos();
        Backup.Taken taken = take(poll -> System.nanoTime() - endNanos < 0
                ? BackupReply.newBuilder().setTotalBytes(poll)
                : snapshot(ACKNOWLEDGED));
        assertThat(taken.contents().index()).isEqualTo(ACKNOWLEDGED);
    }

    @Test
    void aSnapshotThatLacksAnAcknowledgedWriteIsRefused() {
        assertThatThrownBy(() -> take(poll -> snapshot(ACKNOWLEDGED - 1)))
                .hasMessageContaining("its snapshot ends at index 9");
    }

    @Test
    void aPipeGetsNeitherTheEndOfABadSnapshotNorASecondSnapshot() {
        ByteArrayOutputStream pipe = new ByteArrayOutputStream();
        assertThatThrownBy(() ->
                        take(2, new BackupStream(pipe), poll -> snapshot(poll == 1 ? ACKNOWLEDGED - 1 : ACKNOWLEDGED)))
                .hasMessageContaining("the output is incomplete");
        assertThat(pipe.toString(StandardCharsets.UTF_8))
                .containsOnlyOnce("tenure-backup")
                .doesNotContain("\nend ");
    }

    @Test
    void theSyncedPiecesGrowWhileTheirSyncsAreQuickAndShrinkOtherwise() throws IOException {
        List<Integer> piecesKib = new ArrayList<>();
        AtomicInteger unsyncedKib = new AtomicInteger();
        AtomicLong nowNanos = new AtomicLong();
        SyncedPieces pieces = new SyncedPieces(
                () -> {
                    piecesKib.add(unsyncedKib.getAndSet(0));
                    nowNanos.addAndGet(
                            Duration.ofMillis(piecesKib.size() < 6 ? 1 : 20).toNanos());
                },
                nowNanos::get);

        for (int kib = 0; kib < 16 << 10; kib++) {
            unsyncedKib.incrementAndGet();
            pieces.onWritten(1 << 10);
        }

        assertThat(piecesKib).containsExactly(256, 512, 1024, 2048, 4096, 4096, 2048, 1024, 512, 256, 256, 256);
    }

    private static BackupReply.Builder snapshot(long index) {
        String lines = "tenure-snapshot 1\nlast " + index + " 1\n";
        CRC32C checksum = new CRC32C();
        checksum.update(lines.getBytes(StandardCharsets.US_ASCII));
        ByteString file = ByteString.copyFromUtf8(
                lines + "end 0 " + HexFormat.of().toHexDigits((int) checksum.getValue()) + "\n");
        return BackupReply.newBuilder()
                .setDownload(1)
                .setTotalBytes(file.size())
                .setData(file);
    }

    private Backup.Taken take(IntFunction<BackupReply.Builder> replies) throws IOException {
        return take(1, BackupOutput.toFile(directory.resolve("backup").toString(), warning -> {}), replies);
    }

    private Backup.Taken take(int nodes, BackupTarget output, IntFunction<BackupReply.Builder> replies)
            throws IOException {
        AtomicInteger polls = new AtomicInteger();
        try (FakeCluster cluster = new FakeCluster(nodes);
                TenureClient client = TenureClient.connect(cluster.options());
                output;
                Progress progress = Progress.onStandardError(new PrintWriter(Writer.nullWriter()))) {
            cluster.script = (node, request) -> {
                ClientReply.Builder done = ClientReply.newBuilder().setOutcome(Outcome.DONE);
                if (request.hasScan()) {
                    return done.setIndex(ACKNOWLEDGED).setScan(ScanReply.getDefaultInstance());
                }
                return request.hasBackup() ? done.setBackup(replies.apply(polls.incrementAndGet())) : null;
            };
            return new Backup(client, output, progress, stallTimeout).take();
        }
    }
}
