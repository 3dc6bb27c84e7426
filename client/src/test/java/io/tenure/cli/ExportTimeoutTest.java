package io.tenure.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.client.FakeCluster;
import io.tenure.command.CommandOutput;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.HistoryGap;
import io.tenure.protocol.proto.HistoryReply;
import io.tenure.protocol.proto.KeyState;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ScanReply;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An export for whose check only a busy node may have the history. */
final class ExportTimeoutTest {
    @TempDir
    Path directory;

    @Test
    void aBusyHistoryIsNotTakenForAMissingOne() {
        try (FakeCluster cluster = new FakeCluster(3)) {
            export(cluster, 5, "old", "30s", 0);
            export(cluster, 9, "new", "1s", 2);
        }
        assertThat(directory.resolve("a")).hasContent("old");
    }

    private void export(FakeCluster cluster, long revision, String value, String timeout, int exitCode) {
        KeyState.Builder key = KeyState.newBuilder()
                .setKey(ByteString.copyFromUtf8("app/a"))
                .setVersion(KeyVersion.newBuilder()
                        .setValue(ByteString.copyFromUtf8(value))
                        .setRevision(revision));
        cluster.script = (node, request) -> switch (request.getOperationCase()) {
            case SCAN ->
                ClientReply.newBuilder()
                        .setOutcome(Outcome.DONE)
                        .setIndex(revision)
                        .setScan(ScanReply.newBuilder().addKeys(key).setCount(1));
            case HISTORY ->
                node == 0
                        ? ClientReply.newBuilder().setOutcome(Outcome.BUSY)
                        : ClientReply.newBuilder()
                                .setOutcome(Outcome.DONE)
                                .setHistory(HistoryReply.newBuilder()
                                        .setGap(HistoryGap.newBuilder().setCause(HistoryGap.Cause.NOT_KEPT)));
            default -> null;
        };
        StringWriter err = new StringWriter();
        String[] args = {
            "--timeout", timeout, "--cluster", cluster.addresses(), "export", "app/", "--dir", directory.toString()
        };
        int code = Kv.run(
                InputStream.nullInputStream(), new CommandOutput(new Printed()), new PrintWriter(err, true), args);
        assertThat(code).as("%s", err).isEqualTo(exitCode);
    }
}
