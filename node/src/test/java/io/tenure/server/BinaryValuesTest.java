package io.tenure.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.tenure.client.TenureClient;
import io.tenure.protocol.Limits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@Tag("full")
final class BinaryValuesTest {
    private static final byte[] BINARY = {-1, -1, -1};

    private final Logger logger = (Logger) LoggerFactory.getLogger(TenureNode.class);
    private final ListAppender<ILoggingEvent> logged = new ListAppender<>();

    @BeforeEach
    void listen() {
        logged.list = new CopyOnWriteArrayList<>();
        logged.start();
        logger.setLevel(Level.INFO);
        logger.addAppender(logged);
    }

    @AfterEach
    void stopListening() {
        logger.setLevel(null);
        logger.detachAppender(logged);
    }

    @Test
    void base64IsWrittenOnlyAfterTheUpgradeAndBothFormsSurviveARestart(@TempDir Path directory) throws IOException {
        byte[] largest = new byte[Limits.VALUE_BYTES_MAX_DEFAULT];
        new Random(1).nextBytes(largest);
        try (ClusterWithPorts cluster = new ClusterWithPorts(directory, 1, "")) {
            TenureClient client = cluster.client();
            client.setBytes(key("before"), BINARY);
            assertThat(cluster.log(0)).anyMatch(line -> line.startsWith("SET before \\xff\\xff\\xff "));
            ClusterWithPorts.await("the hint", () -> hints() > 0);
            assertThat(client.storageFormat()).isEqualTo(2);

            client.upgradeFormat(4);
            client.setBytes(key("after"), BINARY);
            client.setBytes(key("text"), "a b c d".getBytes(UTF_8));
            assertThat(cluster.log(0))
                    .anyMatch(line -> line.startsWith("SET after \\b//// "))
                    .anyMatch(line -> line.startsWith("SET text a\\sb\\sc\\sd "));
            client.setBytes(key("largest"), largest);
            assertThat(hints()).isEqualTo(1);

            cluster.stop(0);
            cluster.start(0);
            assertThat(client.getBytes(key("before"))).hasValue(BINARY);
            assertThat(client.getBytes(key("after"))).hasValue(BINARY);
            assertThat(client.getBytes(key("largest"))).hasValue(largest);
        }
    }

    private long hints() {
        return logged.list.stream()
                .filter(event -> event.getFormattedMessage().contains("stores binary values"))
                .count();
    }

    private static byte[] key(String text) {
        return text.getBytes(UTF_8);
    }
}
