package io.tenure.replica.dump;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.security.Access;
import io.tenure.security.Caller;
import io.tenure.security.Identity;
import io.tenure.security.TestUsers;
import io.tenure.security.Users;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.disk.RefusingDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AuditLogTest {
    private static final Caller ROOT = new Caller(Caller.Port.CLIENT, "/127.0.0.1:5000", Identity.ROOT);
    private static final Caller STRANGER = new Caller(Caller.Port.HTTP, "/127.0.0.1:5001", Identity.NOBODY);
    private static final Caller READER =
            new Caller(Caller.Port.REDIS, "/127.0.0.1:5002", TestUsers.identityOf(TestUsers.READER));

    @TempDir
    private Path directory;

    private final RefusingDisk disk = new RefusingDisk(new FileDisk());
    private long nowNanos;
    private AuditLog audit;

    @BeforeEach
    void open() {
        audit = new AuditLog(
                disk,
                directory.toString(),
                1,
                () -> nowNanos,
                InstantSource.fixed(Instant.parse("2027-01-02T03:04:05Z")),
                () -> {});
    }

    @AfterEach
    void close() {
        audit.onClose();
    }

    @Test
    void eachEventIsOneLineWithItsTimeAndCaller() throws IOException {
        audit.allowed(ROOT, "TRANSFER to node 1");
        audit.refused(READER, "SET", "no\nsecond line");
        audit.doWork();

        assertThat(lines())
                .hasSize(2)
                .first()
                .isEqualTo("2027-01-02T03:04:05.000Z allowed root client 127.0.0.1:5000 TRANSFER to node 1");
        assertThat(lines().get(1))
                .startsWith("2027-01-02T03:04:05.000Z refused user:reader redis 127.0.0.1:5002 SET: no");
    }

    @Test
    void aFloodOfAnonymousRequestsIsSummarizedAndHidesNoOtherCaller() throws IOException {
        for (int i = 0; i < 10_000; i++) {
            audit.refused(STRANGER, "login", "the token is unknown");
        }
        audit.refused(READER, "SET", "no");
        audit.allowed(ROOT, "BACKUP");
        audit.doWork();
        nowNanos = audit.wakeAtNanos();
        audit.refused(STRANGER, "GET", "a minute later");
        audit.doWork();

        assertThat(audit.refusals()).isEqualTo(10_002);
        assertThat(String.join("\n", lines().subList(AuditLog.REFUSALS_A_MINUTE_MAX, lines().size())))
                .hasLineCount(4)
                .containsSubsequence("user:reader", "BACKUP", "a minute later", "skipped 9900 lines");
    }

    @Test
    void aFloodOfTunnelsIsSummarizedAndHidesNoOtherCaller() throws IOException {
        Access access = new Access(() -> Users.NONE, audit);
        for (int i = 0; i < AuditLog.TUNNELS_AN_HOUR_MAX + 8; i++) {
            access.recordTunnel(READER, "TUNNEL");
            if (i % 1000 == 0) {
                audit.doWork();
            }
        }
        access.recordTunnel(ROOT, "TUNNEL");
        access.recordTunnel(
                READER.as(new Identity(
                        READER.identity().kind(), "other", READER.identity().tokenHash())),
                "TUNNEL");
        audit.doWork();
        nowNanos = audit.wakeAtNanos();
        access.recordTunnel(READER, "TUNNEL a minute later");
        audit.doWork();

        assertThat(String.join("\n", lines().subList(AuditLog.TUNNELS_AN_HOUR_MAX, lines().size())))
                .containsSubsequence("allowed root", "user:other", "a minute later", "skipped 7 lines");
    }

    @Test
    void linesWaitWhileTheDiskIsFull() throws IOException {
        disk.refuseAfterBytes(0);
        audit.allowed(ROOT, "first");
        audit.doWork();
        audit.allowed(ROOT, "second");
        audit.doWork();
        assertThat(directory.resolve("audit.txt")).doesNotExist();

        disk.refuseAfterBytes(Long.MAX_VALUE);
        nowNanos = audit.wakeAtNanos();
        assertThat(audit.doWork()).isPositive();
        audit.doWork();

        assertThat(lines())
                .map(line -> line.substring(line.lastIndexOf(' ') + 1))
                .containsExactly("first", "second");
    }

    private List<String> lines() throws IOException {
        return Files.readAllLines(directory.resolve("audit.txt"));
    }
}
