package io.tenure.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.client.FakeCluster;
import io.tenure.command.CommandOutput;
import io.tenure.protocol.proto.ChangesReply;
import io.tenure.protocol.proto.ChangesRequest;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.HistoryReply;
import io.tenure.protocol.proto.HistoryRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.PastChange;
import io.tenure.protocol.proto.PastChange.Kind;
import io.tenure.protocol.proto.PastMoment;
import io.tenure.protocol.proto.ScanReply;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the rows of {@code kv history}, for a log that has one entry in each millisecond since 1970. */
@Timeout(300)
final class HistoryCommandTest {
    private final FakeCluster cluster = new FakeCluster(1);
    private final Deque<PastChange> newestFirst = new ConcurrentLinkedDeque<>();
    private final AtomicInteger pages = new AtomicInteger();
    private final AtomicInteger sentChanges = new AtomicInteger();
    private final StringWriter err = new StringWriter();
    private int pageRevisions = 2_000;
    private long millisPerRevision = 1;

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void renewalsAreLeftOutAndIdenticalWritesAreCollapsedSoOlderChangesStayListed() {
        log(10, Kind.WRITTEN, "limit", "bad");
        for (int revision = 100; revision < 160; revision += 2) {
            log(revision, Kind.TTL_CHANGED, "lock", "");
            log(revision + 1, Kind.WRITTEN, "service", "up");
        }
        assertThat(rows(0, "history")).containsExactly("100 159 set service = up (30 times)", "9 10 set limit = bad");
        assertThat(rows(0, "history --each --since 10")).hasSize(60);
        assertThat(rows(0, "history --each --since 150 --until 152")).hasSize(2);
        rows(0, "history -o json");
        assertThat(err.toString()).contains("ends at --limit 20");
        rows(1, "history --since 9 --until 8");
        assertThat(err.toString()).contains("must not be after --until");
    }

    @Test
    void theRenewalsOfAFleetHideNothing() {
        log(9, Kind.DELETED, "app/old", "");
        log(10, Kind.WRITTEN, "app/limit", "bad");
        for (int instance = 0; instance < 500; instance++) {
            log(100 + instance, Kind.TTL_CHANGED, "app/instance-" + instance, "");
        }
        assertThat(rows(0, "history app/")).containsExactly("9 10 set app/limit = bad", "8 9 deleted app/old");
        assertThat(err.toString()).containsOnlyOnce("changes of only a TTL are left out");
        assertThat(rows(0, "history app/ --deleted")).containsExactly("8 9 deleted app/old");
        assertThat(err.toString()).doesNotContain("TTL");
        assertThat(sentChanges).hasValue(3);

        assertThat(rows(0, "history app/ --since 50")).isEmpty();
        assertThat(err.toString()).contains("left out", "no other change was found");
        assertThat(rows(0, "history app/ --each --since 1")).hasSize(502);
        assertThat(rows(0, "history app/ -o json --since 1"))
                .as("lines after the first")
                .hasSize(501);
    }

    @Test
    void repeatedChangesAcrossPagesAreCollapsedIntoTwoRows() {
        log(1, Kind.TTL_CHANGED, "lock", "");
        log(2, Kind.DELETED, "lock", "");
        for (int revision = 1_000; revision <= 90_000; revision += 1_000) {
            log(revision, Kind.TTL_CHANGED, "lock", "");
        }
        assertThat(rows(0, "history --key lock --since @89 --limit 1"))
                .containsExactly("89999 90000 ttl lock (new TTL)");
        assertThat(rows(0, "history --key lock"))
                .containsExactly(
                        "88999 90000 ttl lock (new TTL) (2 times)",
                        "999 88000 ttl lock (new TTL) (88 times)",
                        "1 2 deleted lock",
                        "0 1 ttl lock (new TTL)");
    }

    @Test
    void theSearchForTheNewestDeletionEndsSoonAfterItsFirstBatch() {
        for (int key = 10; key < 30; key++) {
            log(key < 20 ? 95_500 : 100_000, Kind.DELETED, "k" + key, "");
        }
        assertThat(rows(0, "history --deleted --limit 1"))
                .containsExactly("95499 100000 deleted 20 keys from k10 to k29");
        assertThat(pages).hasValue(5);
    }

    @Test
    void theSearchForTheNewestDeletionReadsFewEntriesIfTheyAreLargeAndRare() {
        pageRevisions = 10;
        millisPerRevision = 1_000;
        log(100_000, Kind.DELETED, "k", "");
        assertThat(rows(0, "history --deleted --limit 1")).containsExactly("99999 100000 deleted k");
        assertThat(pages).hasValue(1);
    }

    @Test
    void theReleasesOfLocksNeitherHideABulkDeletionNorGetTheUndoCommand() {
        for (int key = 10; key < 30; key++) {
            log(50, Kind.DELETED, "k" + key, "");
        }
        for (int revision = 100; revision < 220; revision += 4) {
            log(revision, Kind.WRITTEN, "lock", "holder" + revision);
            log(revision + 1, Kind.DELETED, "lock", "");
            log(revision + 2, Kind.WRITTEN, "pair/a", "holder");
            log(revision + 2, Kind.WRITTEN, "pair/b", "holder");
            log(revision + 3, Kind.DELETED, "pair/a", "");
            log(revision + 3, Kind.DELETED, "pair/b", "");
        }
        assertThat(rows(0, "history --deleted"))
                .containsExactly(
                        "102 219 deleted pair/b (30 times)", "102 219 deleted pair/a (30 times)",
                        "100 217 deleted lock (30 times)", "49 50 deleted 20 keys from k10 to k29");
        assertThat(err.toString()).containsOnlyOnce(" revert ").contains("--to 49 --until 50 ");
        rows(0, "history");
        assertThat(err.toString()).doesNotContain(" revert ");
        assertThat(rows(0, "history --deleted --each")).hasSize(20);
    }

    @Test
    void theDeletionsOfAScriptShareARowAlthoughAKeyWasWrittenAgain() {
        for (int key = 10; key < 30; key++) {
            log(key, Kind.DELETED, "k" + key, "");
        }
        log(40, Kind.WRITTEN, "k15", "v");
        assertThat(rows(0, "history")).containsExactly("39 40 set k15 = v", "9 29 deleted 20 keys from k10 to k29");
    }

    @Test
    void theDeletionsOfAScriptShareARowAlthoughAKeyWasDeletedAgain() {
        for (String again : List.of("k25", "k55", "k58")) {
            newestFirst.clear();
            for (int key = 10; key < 60; key++) {
                log(key, Kind.DELETED, "k" + key, "");
            }
            log(70, Kind.WRITTEN, again, "v");
            log(71, Kind.DELETED, again, "");
            assertThat(rows(0, "history --deleted"))
                    .containsExactly("70 71 deleted " + again, "9 59 deleted 50 keys from k10 to k59");
            assertThat(err.toString()).contains("--to 9 --until 59 ");
        }
    }

    @Test
    void theSinceOptionFindsABulkDeletionBehindTheReleasesOfManyDifferentLocks() {
        for (int key = 10; key < 30; key++) {
            log(50, Kind.DELETED, "k" + key, "");
        }
        for (int job = 100; job < 250; job++) {
            log(100L * job, Kind.DELETED, "lock/job-" + job, "");
        }
        assertThat(rows(0, "history --deleted --since 1")).endsWith("49 50 deleted 20 keys from k10 to k29");
        assertThat(err.toString()).contains("earlier bulk deletion", "--to 49 --until 50 ");
    }

    @Test
    void nestedLocksDoNotHideADeletionAcrossPages() {
        log(50, Kind.DELETED, "limit", "");
        for (int revision = 1_000; revision <= 90_000; revision += 1_000) {
            log(revision, Kind.DELETED, "lock/a", "");
            log(revision + 1, Kind.DELETED, "lock/b", "");
        }
        assertThat(rows(0, "history --deleted")).contains("49 50 deleted limit");
        assertThat(err.toString()).containsOnlyOnce(" revert ").contains("--to 49 --until 50 ");
    }

    @Test
    void longValuesShowWhereTheyDiffer() {
        String padding = "é".repeat(500);
        log(1, Kind.WRITTEN, "k", padding + "max=100" + padding);
        log(2, Kind.WRITTEN, "k", padding + "max=199" + padding);
        log(3, Kind.WRITTEN, "k", padding + "max=199" + padding);
        List<String> rows = rows(0, "history");
        assertThat(rows.get(1)).endsWith("(as at revision 3)");
        assertThat(rows.get(2)).containsSubsequence("émax=100é", "revision 2 has", "émax=199é");
    }

    @Test
    void changesWithTheSameTimestampGetAHintToUseRevisions() {
        log(1, Kind.WRITTEN, "k", "first");
        log(2, Kind.WRITTEN, "k", "good");
        log(2, Kind.WRITTEN, "other", "in the same transaction");
        rows(0, "history");
        assertThat(err.toString()).isEmpty();
        log(3, Kind.WRITTEN, "k", "bad");
        newestFirst.push(newestFirst.pop().toBuilder().setTimeMillis(2).build());
        rows(0, "history");
        assertThat(err.toString()).containsOnlyOnce("share a time").contains("BEFORE");
    }

    @Test
    void aBareUnixTimeIsExplained() {
        for (String command : List.of("history --until", "history --since", "get k --at")) {
            rows(1, command + " 1772375400");
            assertThat(err.toString()).contains("a Unix time, write @1772375400");
        }
    }

    @Test
    void changesOfDifferentUsersNeverShareARow() {
        List<String> users = List.of("alice", "bob", "");
        for (int revision = 0; revision < 6; revision++) {
            for (int key = 0; key < (revision < 3 ? 1 : 10); key++) {
                log(revision + 1, Kind.WRITTEN, "k" + key, "v");
                newestFirst.push(newestFirst.pop().toBuilder()
                        .setUser(users.get(revision % 3))
                        .build());
            }
        }
        assertThat(rows(0, "history"))
                .containsExactly(
                        "5 6 set (unknown) 10 keys from k0 to k9",
                        "4 5 set bob 10 keys from k0 to k9",
                        "3 4 set alice 10 keys from k0 to k9",
                        "2 3 set (unknown) k0 = v",
                        "1 2 set bob k0 = v",
                        "0 1 set alice k0 = v");
    }

    @Test
    void writesWithDifferentLeasesAreNoRepeats() {
        for (long lease = 1; lease <= 2; lease++) {
            log(lease, Kind.WRITTEN, "k", "v");
            newestFirst.push(newestFirst.pop().toBuilder().setLease(lease).build());
        }
        assertThat(rows(0, "history")).hasSize(2);
    }

    private void log(long revision, Kind kind, String key, String value) {
        ByteString bytes = ByteString.copyFromUtf8(value);
        newestFirst.push(PastChange.newBuilder()
                .setRevision(revision)
                .setTimeMillis(revision * millisPerRevision)
                .setKind(kind)
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(bytes)
                .setValueBytes(bytes.size())
                .setDeadlineMillis(kind == Kind.TTL_CHANGED ? revision : 0)
                .build());
    }

    private HistoryReply.Builder respond(HistoryRequest request) {
        if (request.hasTimeMillis()) {
            long millis = request.getTimeMillis();
            return HistoryReply.newBuilder()
                    .setMoment(PastMoment.newBuilder()
                            .setRevision(millis / millisPerRevision)
                            .setTimeMillis(millis));
        }
        pages.incrementAndGet();
        ChangesRequest query = request.getChanges();
        long after = Math.max(query.getAfterRevision(), query.getUntilRevision() - pageRevisions);
        int bytesMax = query.hasValueBytesMax() ? query.getValueBytesMax() : Integer.MAX_VALUE;
        ChangesReply.Builder page = ChangesReply.newBuilder();
        for (PastChange change : newestFirst) {
            if (change.getRevision() > after && change.getRevision() <= query.getUntilRevision()) {
                if (query.getOmittedKindsList().contains(change.getKind())) {
                    page.setOmitted(page.getOmitted() + 1);
                    continue;
                }
                sentChanges.incrementAndGet();
                ByteString start = change.getValue().substring(0, Math.min(bytesMax, change.getValueBytes()));
                page.addChanges(change.toBuilder().setValue(start));
            }
        }
        if (after > query.getAfterRevision()) {
            page.setNext(query.toBuilder().setUntilRevision(after));
        }
        return HistoryReply.newBuilder().setChanges(page);
    }

    /** Returns the rows without their times. */
    private List<String> rows(int exitCode, String words) {
        cluster.script = (node, request) -> {
            ClientReply.Builder done =
                    ClientReply.newBuilder().setOutcome(Outcome.DONE).setIndex(100_000);
            return switch (request.getOperationCase()) {
                case SCAN -> done.setScan(ScanReply.getDefaultInstance());
                case HISTORY -> done.setHistory(respond(request.getHistory()));
                default -> null;
            };
        };
        Printed out = new Printed();
        err.getBuffer().setLength(0);
        String[] args = ("--timeout 30s --cluster " + cluster.addresses() + " " + words).split(" ");
        int code = Kv.run(InputStream.nullInputStream(), new CommandOutput(out), new PrintWriter(err, true), args);
        assertThat(code).as(err.toString()).isEqualTo(exitCode);
        return out.toString()
                .lines()
                .skip(1)
                .map(row -> row.replaceFirst("^\\S+ +", "").replaceAll(" +", " "))
                .toList();
    }
}
