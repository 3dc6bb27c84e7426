package io.tenure.bench.measure.floor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.bench.load.TenureTarget;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EchoServerTest {
    @TempDir
    Path folder;

    @Test
    void answersTheSdk() throws Exception {
        try (EchoServer server = EchoServer.open(0);
                TenureTarget target = TenureTarget.connect("127.0.0.1:" + server.port())) {
            assertThat(target.get("any").get(10, TimeUnit.SECONDS)).isNull();
            target.set("key", "value").get(10, TimeUnit.SECONDS);
            assertThat(target.get("any").get(10, TimeUnit.SECONDS)).isEqualTo("value");
            List<CompletableFuture<?>> many = new ArrayList<>();
            for (int i = 0; i < 10_000; i++) {
                many.add(target.set("key" + i, "value"));
            }
            CompletableFuture.allOf(many.toArray(new CompletableFuture<?>[0])).get(30, TimeUnit.SECONDS);
        }
    }

    @Test
    void aForcingEchoAnswersWhatTwoFilesHold() throws Exception {
        try (EchoServer server = EchoServer.openForcing(0, folder);
                TenureTarget target = TenureTarget.connect("127.0.0.1:" + server.port())) {
            for (long writes = 1; writes <= 200; writes++) {
                target.set("key", "value").get(10, TimeUnit.SECONDS);
                long bytes = writes * Forces.RECORD_BYTES;
                assertThat(folder.toFile().listFiles(file -> file.length() == bytes))
                        .hasSizeBetween(2, 3);
            }
        }
    }

    @Test
    void aForcingEchoForcesTwoFilesForEachLoneWrite(@TempDir Path recorded) throws Exception {
        Path events = recorded.resolve("forces.jfr");
        try (Recording recording = new Recording();
                EchoServer server = EchoServer.openForcing(0, folder);
                TenureTarget target = TenureTarget.connect("127.0.0.1:" + server.port())) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            for (int i = 0; i < 50; i++) {
                target.set("key", "value").get(10, TimeUnit.SECONDS);
            }
            recording.dump(events);
        }
        assertThat(RecordingFile.readAllEvents(events))
                .filteredOn(force -> String.valueOf(force.getString("path")).startsWith(folder.toString()))
                .hasSizeGreaterThanOrEqualTo(2 * 50);
    }

    @Test
    void aForcingEchoEndsWithTheCauseIfItCannotWrite() {
        try (EchoServer server = EchoServer.openForcing(0, folder.resolve("missing"))) {
            assertThatThrownBy(server::await).hasMessageContaining("missing");
        }
    }

    @Test
    void forcesAreCountedAndLeaveNothing() throws Exception {
        Forces forces = Forces.measure(folder, 3, 0.2);
        assertThat(forces.perSecond()).isPositive();
        assertThat(forces.p50Micros()).isPositive().isLessThanOrEqualTo(forces.p99Micros());
        try (Stream<Path> left = Files.list(folder)) {
            assertThat(left).isEmpty();
        }
    }
}
