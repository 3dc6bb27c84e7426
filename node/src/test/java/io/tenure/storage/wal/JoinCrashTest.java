package io.tenure.storage.wal;

import static io.tenure.storage.wal.JournalFixture.DIRECTORY;
import static io.tenure.storage.wal.JournalFixture.IDENTITY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.raft.Configuration;
import io.tenure.raft.EntryId;
import io.tenure.raft.Member;
import io.tenure.storage.disk.CrashDisk;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.format.ConfigurationFile;
import io.tenure.storage.format.PendingJoin;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A node that loses power while it creates its data directory joins as the same member when it starts again. */
final class JoinCrashTest {
    private final Set<Long> registered = new HashSet<>();

    @ParameterizedTest
    @EnumSource
    void aJoinCanCrashAtEveryCall(CrashDisk.Unsynced unsynced) throws IOException {
        CrashDisk whole = new CrashDisk();
        join(whole, new Random(0));
        assertThat(whole.calls).isGreaterThan(30);
        for (int call = 1; call <= whole.calls; call++) {
            registered.clear();
            Random random = new Random(call);
            CrashDisk disk = new CrashDisk();
            disk.crashAt = call;
            assertThatThrownBy(() -> join(disk, random)).isInstanceOf(CrashDisk.Crash.class);
            CrashDisk left = disk.afterCrash(unsynced, random);

            join(left, random);

            try (Journal journal = JournalFixture.open(left)) {
                assertThat(registered)
                        .as("call %d", call)
                        .containsExactly(journal.recovery().incarnation());
            }
            assertThat(ConfigurationFile.read(left, DIRECTORY).configuration()).isNotNull();
            assertThat(pending(left).hasBegun()).isFalse();
        }
    }

    /** Takes the steps of {@code tenure join} on the disk. */
    private void join(Disk disk, Random random) throws IOException {
        PendingJoin pending = pending(disk);
        if (PendingJoin.isOfMember(disk, DIRECTORY)) {
            pending.end();
        } else {
            long incarnation = pending.begin(random);
            registered.add(incarnation);
            pending.complete(DIRECTORY, IDENTITY, withLearner(incarnation));
        }
    }

    private static PendingJoin pending(Disk disk) {
        return new PendingJoin(disk, Disk.parent(DIRECTORY), OptionalInt.empty());
    }

    private static Configuration withLearner(long incarnation) {
        Member learner = new Member(IDENTITY.nodeId(), Member.Role.LEARNER, "a:1", "a:2", "", 0, incarnation, false);
        Member voter = new Member(1, Member.Role.VOTER, "b:1", "b:2", "", 0, 0, false);
        return new Configuration(7, 2, List.of(1), List.of(learner, voter)).at(new EntryId(5, 1));
    }
}
