package io.tenure.bench.measure.baseline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.bench.harness.load.TenureTarget;
import io.tenure.testing.GrowingTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("measuring")
final class EchoServerTest {
    @TempDir
    Path directory;

    @Test
    void theEchoServerRespondsToSdkReadsAndWrites() throws Exception {
        try (EchoServer server = EchoServer.open(0);
                TenureTarget target = TenureTarget.connect("127.0.0.1:" + server.port())) {
            assertThat(target.get("any").get(1, TimeUnit.MINUTES)).isNull();
            target.set("key", "value").get(1, TimeUnit.MINUTES);
            assertThat(target.get("any").get(1, TimeUnit.MINUTES)).isEqualTo("value");
            List<CompletableFuture<?>> many = new ArrayList<>();
            for (int i = 0; i < 10_000; i++) {
                many.add(target.set("key" + i, "value"));
            }
            CompletableFuture.allOf(many.toArray(new CompletableFuture<?>[0])).get(1, TimeUnit.MINUTES);
        }
    }

    @Test
    void anEchoServerWithFsyncAcknowledgesAWriteOnlyOnceTwoFilesHaveIt() throws Exception {
        try (EchoServer server = EchoServer.openSyncing(0, directory);
                TenureTarget target = TenureTarget.connect("127.0.0.1:" + server.port())) {
            for (long writes = 1; writes <= 200; writes++) {
                target.set("key", "value").get(1, TimeUnit.MINUTES);
                long bytes = writes * FsyncBaseline.RECORD_BYTES;
                assertThat(directory.toFile().listFiles(file -> file.length() == bytes))
                        .hasSizeBetween(2, 3);
            }
        }
    }

    @Test
    void anEchoServerWithFsyncSyncsTwoFilesForEachSequentialWrite(@TempDir Path recorded) throws Exception {
        Path events = recorded.resolve("forces.jfr");
        try (Recording recording = new Recording();
                EchoServer server = EchoServer.openSyncing(0, directory);
                TenureTarget target = TenureTarget.connect("127.0.0.1:" + server.port())) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            for (int i = 0; i < 50; i++) {
                target.set("key", "value").get(1, TimeUnit.MINUTES);
            }
            recording.dump(events);
        }
        assertThat(RecordingFile.readAllEvents(events))
                .filteredOn(force -> String.valueOf(force.getString("path")).startsWith(directory.toString()))
                .hasSizeGreaterThanOrEqualTo(2 * 50);
    }

    @Test
    void anEchoServerWithFsyncFailsWithTheCauseIfItCannotWrite() {
        try (EchoServer server = EchoServer.openSyncing(0, directory.resolve("missing"))) {
            assertThatThrownBy(server::await).hasMessageContaining("missing");
        }
    }

    @Test
    void theFsyncBaselineReportsARateAndDeletesItsFiles() throws Exception {
        GrowingTime.fromMillis(200, window -> {
            FsyncBaseline fsyncs = FsyncBaseline.measure(directory, 3, window.toMillis() / 1e3);
            GrowingTime.needsTime(() -> assertThat(fsyncs.perSecond()).isPositive());
            assertThat(fsyncs.p50Micros()).isPositive().isLessThanOrEqualTo(fsyncs.p99Micros());
            try (Stream<Path> left = Files.list(directory)) {
                assertThat(left).isEmpty();
            }
        });
    }
}
