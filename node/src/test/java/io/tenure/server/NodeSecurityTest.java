package io.tenure.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.tenure.config.Settings;
import io.tenure.protocol.tls.TestCertificates;
import io.tenure.protocol.tls.TlsFiles;
import io.tenure.transport.tls.NodeTls;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
final class NodeSecurityTest {
    /** A later step would log a stack trace, which would hide why the node has stopped. */
    @Test
    void closingWaitsForARunningHandshake(@TempDir Path directory) throws Exception {
        TlsFiles files = new TestCertificates(directory, "test").node();
        String secured = "security: {ca: \"%s\", certificate: \"%s\", key: \"%s\"}"
                .formatted(files.ca(), files.certificate(), files.key());
        String yaml = ClusterWithPorts.yaml(0, "test", directory, List.of(7100, 7200), secured);
        Thread closer = Thread.currentThread();
        AtomicBoolean isClosed = new AtomicBoolean();
        CompletableFuture<Void> stepRuns = new CompletableFuture<>();
        CompletableFuture<Boolean> stepEndedFirst = new CompletableFuture<>();
        EmbeddedChannel channel = new EmbeddedChannel() {
            // A step asks this at its end. It stays here until the test's thread waits for it, or has gone on.
            @Override
            public boolean isOpen() {
                if (Thread.currentThread().equals(closer)) {
                    return super.isOpen();
                }
                stepRuns.complete(null);
                while (closer.getState() != Thread.State.TIMED_WAITING && !isClosed.get()) {
                    Thread.onSpinWait();
                }
                stepEndedFirst.complete(!isClosed.get());
                return false;
            }
        };
        try (NodeSecurity security = new NodeSecurity(Settings.parse("node.yaml", yaml))) {
            channel.pipeline().addLast(security.tls().orElseThrow().accept(channel, NodeTls.Port.SDK));
            channel.writeInbound(Unpooled.wrappedBuffer(new byte[] {22, 3, 3, 0, 1, 0}));
            stepRuns.get();
        } finally {
            isClosed.set(true);
        }
        assertThat(stepEndedFirst.get()).isTrue();
    }
}
