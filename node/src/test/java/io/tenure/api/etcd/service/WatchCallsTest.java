package io.tenure.api.etcd.service;

import static io.tenure.api.etcd.service.EtcdMessages.bytes;
import static io.tenure.api.etcd.service.EtcdMessages.compact;
import static io.tenure.api.etcd.service.EtcdMessages.keys;
import static io.tenure.api.etcd.service.EtcdMessages.put;
import static io.tenure.api.etcd.service.EtcdMessages.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.proto.DeleteRangeRequest;
import io.tenure.api.etcd.proto.EmptyRequest;
import io.tenure.api.etcd.proto.Event;
import io.tenure.api.etcd.proto.WatchCancelRequest;
import io.tenure.api.etcd.proto.WatchCreateRequest;
import io.tenure.api.etcd.proto.WatchCreateRequest.FilterType;
import io.tenure.api.etcd.proto.WatchRequest;
import io.tenure.api.etcd.proto.WatchResponse;
import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.raft.EntryId;
import io.tenure.storage.entry.Format;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class WatchCallsTest {
    private static final WatchRequest.Builder PROGRESS =
            WatchRequest.newBuilder().setProgressRequest(EmptyRequest.getDefaultInstance());

    private final ScriptedNode node = new ScriptedNode();
    private final RecordedCall stream = node.open(EtcdMethod.WATCH);

    private static WatchCreateRequest.Builder watch(String key, String end) {
        return WatchCreateRequest.newBuilder().setKey(bytes(key)).setRangeEnd(bytes(end));
    }

    private static WatchRequest.Builder creation(WatchCreateRequest.Builder watch) {
        return WatchRequest.newBuilder().setCreateRequest(watch);
    }

    private void create(WatchCreateRequest.Builder watch) {
        stream.request(creation(watch));
    }

    private void cancel(long id) {
        stream.request(WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id)));
    }

    private List<WatchResponse> responses() {
        node.run();
        return stream.take(WatchResponse.class);
    }

    /** Describes each response since the last call. */
    private List<String> received() {
        return responses().stream().map(WatchCallsTest::describe).toList();
    }

    private static String describe(WatchResponse response) {
        String what;
        if (response.getCreated()) {
            what = response.getCanceled() ? response.getCancelReason() : "created";
        } else if (response.getCanceled()) {
            what = response.getCompactRevision() == 0 ? "canceled" : "compacted " + response.getCompactRevision();
        } else if (response.getEventsCount() == 0) {
            what = "progress " + response.getHeader().getRevision();
        } else {
            what = response.getEventsList().stream()
                    .map(WatchCallsTest::describe)
                    .collect(Collectors.joining(" "));
        }
        return response.getWatchId() + ": " + what;
    }

    private static String describe(Event event) {
        return (event.getType() == Event.EventType.DELETE ? "-" : "")
                + text(event.getKv())
                + (event.hasPrevKv() ? "<" + text(event.getPrevKv()) : "");
    }

    private void forgetAll() {
        node.run();
        node.store().versions().forgetUpTo(node.lastIndex());
    }

    @Test
    void refusedAndCanceledWatchesHoldNoMemory() {
        create(watch("a", "").setWatchId(1));
        create(watch("a", "").setWatchId(1));
        create(watch("b", "b"));
        node.write("v", "a");
        assertThat(received()).contains("1: a=v");
        cancel(1);
        assertThat(stream.heldBytes).isZero();
    }

    @Test
    void aWatchNeedsMemory() {
        stream.memoryBytes = 100;
        create(watch("a", ""));

        assertThat(received()).containsExactly("-1: etcdserver: this node has no memory for another watch");
    }

    @Test
    void aLackOfMemoryDoesNotCompactAWatchWithALargeOldRevision() {
        long start = node.write("v".repeat(100_000), keys("k", 12));
        forgetAll();
        stream.memoryBytes = 10_000;

        create(watch("k", "l").setStartRevision(start));

        assertThat(responses()).map(WatchResponse::getEventsCount).containsExactly(0, 12);
    }

    @Test
    void aBugInARoundEndsTheStreamsAndLaterWatchesWork() {
        create(watch("a", ""));
        stream.bug = new IllegalStateException("planted");
        assertThatThrownBy(() -> {
                    node.write("1", "a");
                    node.run();
                })
                .isSameAs(stream.bug);
        assertThat(stream.end()).contains("request timed out");

        RecordedCall next = node.open(EtcdMethod.WATCH);
        next.request(WatchRequest.newBuilder().setCreateRequest(watch("a", "")));
        node.write("2", "a");
        node.run();
        assertThat(next.take(WatchResponse.class))
                .map(WatchResponse::getEventsCount)
                .containsExactly(0, 1);
    }

    @Test
    void aWatchFromANegativeRevisionIsCanceledAndItsStreamGoesOn() {
        create(watch("a", "").setStartRevision(-1));
        assertThat(responses())
                .singleElement()
                .returns(true, WatchResponse::getCreated)
                .returns(true, WatchResponse::getCanceled)
                .returns(-1L, WatchResponse::getWatchId)
                .returns("etcdserver: mvcc: required revision has been compacted", WatchResponse::getCancelReason);

        create(watch("a", ""));
        assertThat(received()).containsExactly("0: created");
    }

    @Test
    void aWatchThatFallsBehindBeforeItsStartRevisionGetsNoEarlierEvent() {
        create(watch("a", "").setStartRevision(node.lastIndex() + 3));
        responses();
        stream.windowBytes = 0;
        node.write("1", "a");
        node.run();
        node.write("2", "a");
        node.write("3", "a");

        stream.read(Long.MAX_VALUE);

        assertThat(received()).containsExactly("0: a=3");
    }

    @Test
    void aNewWatchDoesNotReportAWriteThatItsPortHasConfirmedAndACancellationFollowsOne() {
        node.lags = true;
        node.call(EtcdMethod.PUT, put("a", "before"));
        create(watch("a", ""));
        node.applyUpTo(node.lastIndex());
        assertThat(received()).containsExactly("0: created");

        node.call(EtcdMethod.PUT, put("a", "after"));
        cancel(0);
        node.lags = false;

        assertThat(received()).containsExactly("0: a=after", "0: canceled");
    }

    @Test
    void aWatchBelowTheCompactionIsCanceledAndDoesNotBlockProgress() {
        long first = node.write("1", "a");
        long second = node.write("2", "a");
        node.call(EtcdMethod.COMPACT, compact(second));

        create(watch("b", "").setStartRevision(first));
        create(watch("a", "").setStartRevision(second));
        stream.request(PROGRESS);
        cancel(0);

        assertThat(received())
                .containsExactly(
                        "0: created",
                        "0: compacted " + second,
                        "1: created",
                        "1: a=2",
                        "-1: progress " + node.lastIndex(),
                        "0: canceled");
    }

    @Test
    void aClientThatStopsReadingMissesNothingAndGetsWholeRevisions() {
        create(watch("k", "l"));
        responses();
        stream.windowBytes = 0;
        for (int i = 0; i < 9; i++) {
            node.write("v".repeat(100_000), "k1", "k2", "k3");
        }
        assertThat(responses()).isEmpty();

        stream.read(1);
        List<WatchResponse> responses = new ArrayList<>(responses());
        assertThat(responses).hasSize(1);
        stream.read(Long.MAX_VALUE);
        responses.addAll(responses());

        assertThat(responses).extracting(WatchResponse::getEventsCount).containsExactly(9, 9, 9);
        assertThat(responses)
                .allMatch(each -> each.getHeader().getRevision()
                        == each.getEvents(8).getKv().getModRevision());
    }

    @Test
    void aLargeRevisionIsOneResponseUnlessFragmentsAreAllowed() {
        create(watch("k", "l"));
        create(watch("k", "l").setFragment(true));
        create(watch("other", ""));
        responses();
        stream.windowBytes = 1;
        node.write("v".repeat(100_000), keys("k", 12));
        node.run();
        node.write("v", "other");
        assertThat(responses()).as("amid the parts").isEmpty();

        stream.read(Long.MAX_VALUE);

        assertThat(responses())
                .extracting(each -> each.getWatchId() + ":" + each.getEventsCount() + (each.getFragment() ? "+" : ""))
                .containsExactly("0:12", "1:3+", "1:3+", "1:3+", "1:3", "2:1");
        assertThat(stream.partCount).isEqualTo(4);
    }

    @Test
    void aPassServesOnlySomeOfManyWatchesAndProgressFollowsThemAll() {
        IntStream.range(0, 50).forEach(_ -> create(watch("k", "l")));
        responses();
        long revision = node.write("v".repeat(100_000), "k");
        node.step();
        assertThat(stream.take(WatchResponse.class)).hasSize(11);

        stream.request(PROGRESS);

        assertThat(received()).hasSize(40).last().isEqualTo("-1: progress " + revision);
    }

    @Test
    void progressWaitsForAWatchThatIsBelowTheRing() {
        long start = node.write("v", "other");
        node.write("v", "other");
        forgetAll();
        long last = node.write("v", "k1");
        node.holdsReplies = true;
        create(watch("k", "l").setStartRevision(start));

        stream.request(PROGRESS);
        node.holdsReplies = false;

        assertThat(received()).containsExactly("0: created", "0: k1=v", "-1: progress " + last);
    }

    @Test
    void progressReachesWhatThePortHasReportedAndTheStartOfEveryWatch() {
        stream.request(PROGRESS);
        create(watch("a", "").setStartRevision(node.lastIndex() + 3));
        node.lags = true;
        node.call(EtcdMethod.PUT, put("other", "v"));
        stream.request(PROGRESS);
        node.lags = false;
        assertThat(received()).containsExactly("0: created");

        long beforeStart = node.noOp();

        assertThat(received()).containsExactly("-1: progress " + beforeStart);
    }

    @Test
    void aQuietWatchIsNotifiedEveryFiveSecondsIfItAsks() {
        create(watch("a", "").setProgressNotify(true));
        create(watch("b", "").setProgressNotify(true));
        create(watch("c", ""));
        long last = node.write("v", "a");
        responses();

        node.pass(5_000);
        assertThat(received()).containsExactly("1: progress " + last);
        node.pass(5_000);
        assertThat(received()).containsExactly("0: progress " + last, "1: progress " + last);
    }

    @Test
    void belowTheRingOneReadOfTheFilesServesAllWatchesThatWait() {
        long start = node.write("v", "a", "b", "c1", "d1") + 1;
        node.write("w", "b");
        node.delete("d1");
        forgetAll();

        create(watch("a", "").setStartRevision(start));
        assertThat(node.oldReads)
                .as("the key's revision shows that it has not changed")
                .isEmpty();
        node.holdsReplies = true;
        create(watch("b", "").setStartRevision(start).setPrevKv(true));
        create(watch("c", "d").setStartRevision(start));
        create(watch("d", "e").setStartRevision(start));
        node.holdsReplies = false;
        assertThat(received()).filteredOn(each -> !each.endsWith("created")).containsExactly("1: b=w<b=v", "3: -d1=");
        assertThat(node.oldReads).map(List::size).containsExactly(1, 2);
        assertThat(node.openOldReads).isZero();

        node.write("x", "a", "b", "c1", "d1");
        assertThat(received()).containsExactly("0: a=x", "1: b=x<b=w", "2: c1=x", "3: d1=x");
    }

    @Test
    void aClientThatStopsReadingDoesNotHoldAPageAndMissesNothing() {
        long start = node.write("v".repeat(100_000), keys("k", 12));
        node.write("v", "k0");
        forgetAll();
        stream.windowBytes = 1_000;

        create(watch("k", "l").setStartRevision(start));
        node.pass(3_000);
        assertThat(node.openOldReads).isZero();
        assertThat(stream.heldBytes).as("the rest of the large revision").isGreaterThan(1_200_000);
        stream.read(Long.MAX_VALUE);

        assertThat(responses()).map(WatchResponse::getEventsCount).containsExactly(0, 12, 1);
        assertThat(stream.heldBytes).isLessThan(1_000);
    }

    @Test
    void aLongReplayDoesNotHoldUpAWatchThatIsJustBelowTheRing() {
        long start = node.lastIndex() + 1;
        IntStream.range(0, 20).forEach(_ -> node.write("v", "old"));
        long recent = node.write("v", "new");
        forgetAll();
        node.pageRevisions = 1;

        create(watch("a", "").setStartRevision(recent));
        node.holdsReplies = true;
        create(watch("old", "").setStartRevision(start));
        create(watch("new", "").setStartRevision(recent));
        node.holdsReplies = false;

        assertThat(received())
                .filteredOn(each -> each.contains("="))
                .hasSize(21)
                .element(2)
                .isEqualTo("2: new=v");
    }

    @Test
    void aDeletionThatIsLargerThanTheRingReachesCurrentWatches() {
        ScriptedNode small = new ScriptedNode(1 << 20, Format.LATEST);
        Stream.of(keys("k", 100)).forEach(key -> small.write("v".repeat(20_000), key));
        small.run();
        RecordedCall plain = small.open(EtcdMethod.WATCH).request(creation(watch("k", "l")));
        RecordedCall withPrevious =
                small.open(EtcdMethod.WATCH).request(creation(watch("k", "l").setPrevKv(true)));

        small.call(
                EtcdMethod.DELETE_RANGE,
                DeleteRangeRequest.newBuilder().setKey(bytes("k")).setRangeEnd(bytes("l")));

        assertThat(plain.take(WatchResponse.class))
                .map(WatchResponse::getEventsCount)
                .containsExactly(0, 100);
        assertThat(withPrevious.take(WatchResponse.class).get(1).getEventsList())
                .hasSize(100)
                .allMatch(event -> event.getPrevKv().getValue().size() == 20_000);
        assertThat(small.oldReads)
                .as("only the old values come from the files")
                .singleElement()
                .matches(read -> read.size() == 1);
    }

    @Test
    void putsBelowTheRingDoNotCompactAWatchOfDeletions() {
        long start = node.write("v", "k1");
        forgetAll();

        create(watch("k", "l").setStartRevision(start).addFilters(FilterType.NOPUT));
        node.delete("k1");

        assertThat(received()).containsExactly("0: created", "0: -k1=");
    }

    @Test
    void theManyOverlappingWatchesOfOneClientDoNotDelayTheEventsOfAnother() {
        IntStream.range(0, 1_000).forEach(at -> create(watch("a" + at, "l")));
        RecordedCall other = node.open(EtcdMethod.WATCH).request(creation(watch("z", "")));
        responses();
        other.take(WatchResponse.class);
        node.write("v", keys("k", 1_000));
        node.write("v", "z");

        int responseCount = 0;
        while (other.take(WatchResponse.class).isEmpty()) {
            assertThat(node.step()).isTrue();
            List<WatchResponse> ofOnePass = stream.take(WatchResponse.class);
            assertThat(ofOnePass.size()).isLessThan(40);
            responseCount += ofOnePass.size();
        }

        assertThat(responseCount).isLessThan(300);
        assertThat(responses()).hasSize(1_000 - responseCount).allMatch(each -> each.getEventsCount() == 1_000);
    }

    @Test
    void aWatchBelowAGapInTheFilesIsCompacted() {
        long start = node.write("v", "other");
        node.purgedIndex = node.write("v", "other");
        forgetAll();

        create(watch("k", "l").setStartRevision(start));

        assertThat(received()).containsExactly("0: created", "0: compacted " + (node.lastIndex() + 1));
    }

    @Test
    void currentWatchesThatTheRingOvertakesContinueFromTheFiles() {
        create(watch("a", "b"));
        create(watch("b", "c"));
        responses();

        node.applyUpTo(node.write("v", "a"));
        node.store().versions().forgetUpTo(node.lastIndex());
        assertThat(received()).containsExactly("0: a=v");
        node.write("v", "b");

        assertThat(received()).containsExactly("1: b=v");
    }

    @Test
    void noWatchCrossesARestore() {
        long start = node.write("v", "a") + 1;
        node.write("v", "other");
        long restoredAt = node.noOp();
        forgetAll();
        node.store()
                .loadHeader(new SnapshotHeader(
                        new EntryId(restoredAt, 1),
                        0,
                        0,
                        0,
                        0,
                        restoredAt,
                        node.store().cluster()));

        create(watch("a", "").setStartRevision(start));
        create(watch("k", "l").setStartRevision(start));

        String compacted = ": compacted " + (restoredAt + 1);
        assertThat(received()).containsExactly("0: created", 0 + compacted, "1: created", 1 + compacted);
    }

    @Test
    void onlyAJsonResponseEndsWithItsLastWatch() {
        long first = node.write("1", "a");
        node.call(EtcdMethod.COMPACT, compact(node.write("2", "a")));
        RecordedCall json = node.open(EtcdMethod.WATCH);
        RecordedCall alive = node.open(EtcdMethod.WATCH);
        json.isJson = true;
        alive.isJson = true;

        alive.request(creation(watch("a", ""))).endInput();
        for (RecordedCall call : List.of(stream, json)) {
            call.deliver(creation(watch("a", "").setStartRevision(first))).endInput();
        }

        assertThat(json.take(WatchResponse.class)).hasSize(2);
        assertThat(json.end()).isEqualTo("OK ");
        assertThat(List.of(stream, alive)).allMatch(RecordedCall::isOpen);
    }
}
