package io.tenure.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.Step;
import io.tenure.client.Transaction;
import io.tenure.client.members.MemberChange;
import io.tenure.transport.LoggedLines;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The leader logs the cause of each format upgrade, and every node logs that it has happened. */
@Tag("full")
@Timeout(120)
final class FormatUpgradeLogTest {
    @TempDir
    Path directory;

    @Test
    void writesThatUpgradeTheStorageFormatAreLogged() throws IOException {
        try (LoggedLines log = new LoggedLines();
                ClusterWithPorts cluster = new ClusterWithPorts(directory, 3, "")) {
            cluster.client().set("a", "1");
            assertThat(log.lines()).noneMatch(line -> line.contains("storage format"));
            cluster.client().delete("a");
            log.await(
                    "upgrading the storage format to 2 for a request other than a plain SET of text (a transaction that begins with DELETE)");
            cluster.client()
                    .execute(Transaction.of(IntStream.range(0, 1001)
                            .mapToObj(i -> Step.set("k" + i, ""))
                            .toList()));
            log.await("upgrading the storage format to 3 for an atomic write of 1001 keys");
            IntStream.range(0, 3).forEach(id -> log.await("node " + id + " now has storage format 3"));
        }
    }

    @Test
    void aChangeOfMembersIsLoggedAsTheCauseOfAStorageFormatUpgrade() throws IOException {
        try (LoggedLines log = new LoggedLines();
                ClusterWithPorts cluster = new ClusterWithPorts(directory, 1, "")) {
            cluster.client().changeMembers(MemberChange.update(0).withPriority(1));
            log.await("upgrading the storage format to 3 for a change of members");
        }
    }
}
