package io.tenure.replica;

import static io.tenure.replica.PastFixture.scanAt;
import static io.tenure.replica.PastFixture.step;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.gateway.ClientGateway;
import io.tenure.kv.store.DeletionRecord;
import io.tenure.model.request.KeyInterval;
import io.tenure.protocol.HiddenKeys;
import io.tenure.protocol.LeaseKeys;
import io.tenure.protocol.Spans;
import io.tenure.protocol.proto.ChangesReply;
import io.tenure.protocol.proto.ChangesRequest;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.HistoryGap;
import io.tenure.protocol.proto.HistoryRequest;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyState;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.PastChange;
import io.tenure.protocol.proto.PastScanRequest;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.UsersRequest;
import io.tenure.security.Caller;
import io.tenure.security.Identity;
import io.tenure.security.TestUsers;
import io.tenure.stage.Stage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests scans of past revisions and lists of changes on deterministic in-memory replicas. */
final class PastReadsTest {
    private final PastFixture past = new PastFixture();
    private final ClusterInMemory cluster = past.cluster;

    @Test
    void everyPastRevisionIsReadCorrectlyWithLittleMemory() {
        past.start(1);

        past.set("\ue000", "a b");
        past.set("\ud83d\ude00", "");
        past.fill(30);
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 80; i++) {
            past.execute(Stream.generate(() -> randomStep(random))
                    .limit(1 + random.nextInt(3))
                    .toArray(KeyStep.Builder[]::new));
        }

        assertThat(past.refused()).isEmpty();
        long last = past.states.lastKey();
        for (KeyState key : past.states.get(last)) {
            assertThat(past.read(
                            last,
                            KeySpan.newBuilder()
                                    .setStart(key.getKey())
                                    .setEnd(Spans.behind(key.getKey()))
                                    .build(),
                            false))
                    .containsExactly(key);
        }
        assertThat(past.memoryBytes).isZero();
        assertThat(past.memoryBytesPeak).isBetween(PastFixture.SLICE_BYTES / 2, PastFixture.SLICE_BYTES);
        assertThat(past.ask(scanAt(2)).getScan().getUpgradeRevision()).isOne();
    }

    @Test
    void aDeletionThatOnlyTheEndOfASnapshotRecordsIsNotShownInPart() {
        past.snapshots = "everyLogBytes: 64 KiB, keepLogBytes: 0";
        past.bytesMax = "64 MiB";
        past.start(1);
        past.set("a1", "v");
        long before = past.set("a2", "v");
        KeySpan span = Spans.ofPrefix(ByteString.copyFromUtf8("a"));
        KeyInterval range = KeyInterval.ofPrefix(new byte[] {'a'});
        DeletionRecord record = new DeletionRecord(before + 1, 77, 1, 0, range, range).after(1, new byte[] {'a', '2'});
        past.executeUnrecorded(step(StepKind.DELETE, "a1"));
        past.executeUnrecorded(
                step(StepKind.SET, "").setKey(HiddenKeys.DELETION).setValue(ByteString.copyFrom(record.value())));
        checkThatOnlyTheStateBeforeIsRead(before, span);
    }

    @Test
    void theEndOfALeaseThatOnlyTheEndOfASnapshotRecordsIsNotShownInPart() {
        past.snapshots = "everyLogBytes: 64 KiB, keepLogBytes: 0";
        past.bytesMax = "64 MiB";
        past.start(1);
        KeyStep.Builder lease = step(StepKind.SET, "").setKey(LeaseKeys.of(7)).setMillisFromNow(600_000);
        past.executeUnrecorded(lease.setValue(LeaseKeys.value(600, "")));
        past.executeUnrecorded(step(StepKind.PUT, "a1").setLease(7));
        long before = past.executeUnrecorded(step(StepKind.PUT, "a2").setLease(7));
        past.executeUnrecorded(step(StepKind.DELETE, "a1"));
        past.executeUnrecorded(lease.setValue(LeaseKeys.ENDED));
        checkThatOnlyTheStateBeforeIsRead(before, Spans.ofPrefix(ByteString.copyFromUtf8("a")));
    }

    private void checkThatOnlyTheStateBeforeIsRead(long before, KeySpan span) {
        long last = 0;
        for (int i = 0; i < 400; i++) {
            last = past.executeUnrecorded(
                    step(StepKind.SET, "b" + i).setValue(ByteString.copyFromUtf8("v".repeat(4_000))));
        }
        cluster.passMillis(1_500);

        assertThat(past.files("snapshot")).isNotEmpty();
        // The second read knows the snapshot from the first.
        assertThat(past.read(last, span, false)).isNull();
        assertThat(past.read(last, span, true)).isNull();
        assertThat(past.read(before, span, false)).hasSize(2);
    }

    private static KeyStep.Builder randomStep(SplittableRandom random) {
        String key = "k" + random.nextInt(16);
        byte[] value = new byte[random.nextInt(600)];
        random.nextBytes(value);
        return switch (random.nextInt(5)) {
            case 0 -> step(StepKind.DELETE, key);
            case 1 -> step(StepKind.EXPIRE, key).setMillisFromNow(1_000_000);
            case 2 -> step(StepKind.SET, key).setMillisFromNow(2_000_000);
            default -> step(StepKind.SET, key).setValue(ByteString.copyFrom(value));
        };
    }

    @Test
    void aHistoryReadSurvivesSegmentRollsAndCompactionBetweenItsSteps() {
        past.start(1);
        long revision = past.fill(3);
        cluster.hold("history");
        Supplier<ClientReply> reply = past.send(scanAt(revision));
        Stage history = cluster.node(0).history();
        history.doWork();
        past.fill(60);
        history.doWork();
        cluster.hold("");
        assertThat(reply.get().getHistory().hasProgressPercent()).isTrue();
        assertThat(past.ask(scanAt(revision)).getScan().getKeysList()).isEqualTo(past.states.get(revision));
    }

    @Test
    void anEntryThatIsAppliedButNotOnThisDiskYetIsNotRead() {
        past.start(3);
        long before = past.fill(1);
        past.node = cluster.leader();
        cluster.hold("journal");
        for (int id = 0; id < 3; id++) {
            if (id != past.node) {
                cluster.addStage(id, cluster.node(id).logStage().stage());
            }
        }
        long revision = past.set("k", "v");
        HistoryGap gap = past.send(scanAt(revision)).get().getHistory().getGap();
        assertThat(gap.getCause()).isEqualTo(HistoryGap.Cause.NOT_REACHED);
        assertThat(gap.getBefore().getRevision()).isEqualTo(before);
        cluster.hold("");
        assertThat(past.refused()).isEmpty();
    }

    @Test
    void aThirdConcurrentHistoryReadGetsBusyAndIdleReadsFreeTheirMemory() {
        past.start(1);
        past.fill(5);
        cluster.hold("journal");
        List<Supplier<ClientReply>> replies = List.of(past.send(scanAt(2)), past.send(scanAt(3)), past.send(scanAt(4)));
        assertThat(replies)
                .map(reply -> reply.get().getOutcome())
                .containsExactly(Outcome.DONE, Outcome.DONE, Outcome.BUSY);
        cluster.hold("");
        cluster.passMillis(3_000);
        assertThat(past.ask(scanAt(4)).getScan().getKeysList()).isEqualTo(past.states.get(4L));
        assertThat(past.memoryBytes).isPositive();
        cluster.passMillis(31_000);
        assertThat(past.memoryBytes).isZero();
    }

    @Test
    void anEmptyRangeShowsWhetherARevisionIsKeptWithoutReadingAFile() {
        past.bytesMax = "0";
        past.start(1);
        long revision = past.fill(40);
        ByteString key = ByteString.copyFromUtf8("k1");
        HistoryRequest.Builder request = scanAt(revision);
        request.getScanBuilder().getSpanBuilder().setStart(key).setEnd(key);
        cluster.hold("journal");
        assertThat(past.send(request).get().getHistory().hasScan()).isTrue();
        request.getScanBuilder().setRevision(2);
        assertThat(past.ask(request).hasGap()).isTrue();
    }

    @Test
    void anAbandonedHistoryReadEndsEarlyOnAFullDisk() {
        past.start(1);
        long revision = past.fill(12);
        past.capacityBytes = 0;
        cluster.passMillis(1_500);
        cluster.hold("history");
        Supplier<ClientReply> reply = past.send(scanAt(revision));
        cluster.node(0).history().doWork();
        cluster.passMillis(10);
        cluster.hold("journal"); // The history stage has opened the first of two segments.
        assertThat(reply.get().getHistory().hasProgressPercent()).isTrue();
        assertThat(past.memoryBytes).isPositive();
        cluster.passMillis(4_500);
        assertThat(past.memoryBytes).isZero();
    }

    @Test
    void pagesDoNotPileUpWhileTheGatewayIsSlow() {
        past.start(1);
        long revision = past.fill(3);
        ClientGateway gateway = cluster.node(0).gateway();
        List<ClientReply> replies = new ArrayList<>();
        cluster.hold("gateway");
        for (int i = 0; i < 6; i++) {
            gateway.onRequest(
                    gateway.connect(new Caller(Caller.Port.CLIENT, "test", Identity.UNSECURED), replies::add),
                    ClientRequest.newBuilder().setHistory(scanAt(revision)).build());
        }
        cluster.passMillis(100);
        cluster.hold("history");
        cluster.passMillis(10);
        assertThat(replies).hasSize(2);
        cluster.hold("");
        cluster.await(() -> replies.size() == 6);
    }

    /** An older node ignores the filter, and may serve any page. */
    @Test
    void aFilteredPageCanBeContinuedWithoutTheFilterInsideATransaction() {
        past.start(1);
        long before = past.set("lock", "held");
        past.execute(
                step(StepKind.SET, "a"),
                step(StepKind.SET, "b"),
                step(StepKind.EXPIRE, "lock").setMillisFromNow(60_000));
        long until = past.set("z", "") - 1;
        cluster.passMillis(1_000);
        ChangesReply first = past.ask(HistoryRequest.newBuilder()
                        .setChanges(ChangesRequest.newBuilder()
                                .setSpan(Spans.ofPrefix(ByteString.EMPTY))
                                .setAfterRevision(before)
                                .setUntilRevision(until)
                                .setLimit(1)
                                .addOmittedKinds(PastChange.Kind.TTL_CHANGED)))
                .getChanges();
        assertThat(first.getChangesList())
                .map(change -> change.getKey().toStringUtf8())
                .containsExactly("b");
        assertThat(first.getOmitted()).isOne();

        for (ChangesRequest next : List.of(
                first.getNext(), first.getNext().toBuilder().clearOmittedKinds().build())) {
            assertThat(past.ask(HistoryRequest.newBuilder().setChanges(next))
                            .getChanges()
                            .getChangesList())
                    .map(change -> change.getKey().toStringUtf8())
                    .containsExactly("a");
        }
    }

    @Test
    void permissionsAreCheckedAgainBeforeTheResponse() {
        past.start(1);
        changeUser(UsersRequest.newBuilder().setPut(TestUsers.ADMIN));
        cluster.hold("history");
        Supplier<ClientReply> reply = past.send(
                TestUsers.identityOf(TestUsers.ADMIN),
                ClientRequest.newBuilder().setHistory(scanAt(past.fill(1))));
        changeUser(UsersRequest.newBuilder().setRemove(true));
        cluster.hold("");
        assertThat(reply.get().getOutcome()).isEqualTo(Outcome.BUSY);
        assertThat(reply.get().hasHistory()).isFalse();
    }

    private void changeUser(UsersRequest.Builder change) {
        long version = cluster.node(0).access().users().version();
        ClientRequest.Builder request =
                ClientRequest.newBuilder().setUsers(change.setName("admin").setBasedOn(version));
        cluster.await(() -> past.send(Identity.ROOT, request).get().getUsers().getVersion() > version);
    }

    @Test
    void anInvalidHistoryRequestIsRefusedWithTheReason() {
        past.start(1);
        Map.of(
                        HistoryRequest.newBuilder(),
                        "needs a query",
                        scanAt(-1),
                        "revision -1 is negative",
                        HistoryRequest.newBuilder().setTimeMillis(-1),
                        "before 1970",
                        HistoryRequest.newBuilder().setScan(PastScanRequest.getDefaultInstance()),
                        "limit 0 is not in 1..1000",
                        HistoryRequest.newBuilder()
                                .setChanges(ChangesRequest.newBuilder().setAfterRevision(1)),
                        "until_revision 0 is below",
                        HistoryRequest.newBuilder()
                                .setChanges(ChangesRequest.newBuilder().setSkip(-1)),
                        "skip 4294967295",
                        HistoryRequest.newBuilder()
                                .setChanges(ChangesRequest.newBuilder()
                                        .addAllOmittedKinds(Collections.nCopies(33, PastChange.Kind.DELETED))),
                        "omitted_kinds has 33")
                .forEach((request, reason) ->
                        assertThat(past.send(request).get().getReason()).contains(reason));
        assertThat(past.ask(scanAt(Long.MAX_VALUE)).getGap().getCause()).isEqualTo(HistoryGap.Cause.NOT_REACHED);
        assertThat(past.at(Long.MAX_VALUE).getGap().getCause()).isEqualTo(HistoryGap.Cause.NOT_REACHED);
    }
}
