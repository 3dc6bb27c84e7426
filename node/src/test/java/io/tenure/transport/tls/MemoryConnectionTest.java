package io.tenure.transport.tls;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.tenure.protocol.Limits;
import io.tenure.protocol.tls.TestCertificates;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
final class MemoryConnectionTest {
    @Test
    void theSelfTestOfACertificateOutlastsTheNetworksDeadline(@TempDir Path directory) throws Exception {
        NodeKeys keys =
                NodeKeys.load(new NodeKeys.Source(new TestCertificates(directory, "prod").node(), "prod", List.of()));
        CompletableFuture<Boolean> stall = new CompletableFuture<>();
        Executor slowMachine = step -> {
            stall.completeOnTimeout(true, Limits.HANDSHAKE_MILLIS_MAX + 50, TimeUnit.MILLISECONDS)
                    .join();
            step.run();
        };

        assertThatCode(() -> new MemoryConnection(keys, keys::newServerEngine, "127.0.0.1", slowMachine).close())
                .doesNotThrowAnyException();
    }
}
