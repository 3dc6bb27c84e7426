package io.tenure.api.etcd.service;

import static io.tenure.api.etcd.service.EtcdMessages.NO_LEASE;
import static io.tenure.api.etcd.service.EtcdMessages.TIMED_OUT;
import static io.tenure.api.etcd.service.EtcdMessages.all;
import static io.tenure.api.etcd.service.EtcdMessages.bytes;
import static io.tenure.api.etcd.service.EtcdMessages.grant;
import static io.tenure.api.etcd.service.EtcdMessages.keys;
import static io.tenure.api.etcd.service.EtcdMessages.lease;
import static io.tenure.api.etcd.service.EtcdMessages.put;
import static io.tenure.api.etcd.service.EtcdMessages.texts;
import static io.tenure.api.etcd.service.EtcdMessages.txn;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.lease.KeepAliveStream;
import io.tenure.api.etcd.proto.EmptyRequest;
import io.tenure.api.etcd.proto.HeaderResponse;
import io.tenure.api.etcd.proto.LeaseId;
import io.tenure.api.etcd.proto.LeaseLeasesResponse;
import io.tenure.api.etcd.proto.LeaseResponse;
import io.tenure.api.etcd.proto.LeaseTimeToLiveRequest;
import io.tenure.api.etcd.proto.LeaseTimeToLiveResponse;
import io.tenure.api.etcd.proto.RangeResponse;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class LeaseCallsTest {
    private static final long ID = 5;

    private final ScriptedNode node = new ScriptedNode();

    private LeaseResponse granted(long id, long seconds) {
        return node.call(EtcdMethod.LEASE_GRANT, grant(id, seconds)).response(LeaseResponse.class);
    }

    private LeaseTimeToLiveResponse inspect(long id) {
        return node.call(
                        EtcdMethod.LEASE_TIME_TO_LIVE,
                        LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true))
                .response(LeaseTimeToLiveResponse.class);
    }

    @Test
    void anOverdueLeaseThatStillExistsIsNotReportedAsGone() {
        granted(ID, 2);
        node.leaderMillis += 3_500;

        assertThat(inspect(ID).getTTL()).isZero();
    }

    private List<Long> listed() {
        return node
                .call(EtcdMethod.LEASE_LEASES, EmptyRequest.newBuilder())
                .response(LeaseLeasesResponse.class)
                .getLeasesList()
                .stream()
                .map(LeaseId::getID)
                .toList();
    }

    private static List<Long> ttls(RecordedCall stream) {
        return stream.take(LeaseResponse.class).stream()
                .map(LeaseResponse::getTTL)
                .toList();
    }

    @Test
    void aLeaseReportsItsKeysAndTakesThemWithIt() {
        granted(ID, 60);
        node.call(EtcdMethod.TXN, txn(put("a", "v").setLease(ID), put("b", "v").setLease(ID)));
        node.call(EtcdMethod.PUT, put("b", "detached"));
        node.leaderMillis += 10_500;

        LeaseTimeToLiveResponse alive = inspect(ID);
        HeaderResponse revoked = node.call(EtcdMethod.LEASE_REVOKE, lease(ID)).response(HeaderResponse.class);

        assertThat(List.of(alive.getTTL(), alive.getGrantedTTL())).containsExactly(49L, 60L);
        assertThat(alive.getKeysList()).containsExactly(bytes("a"));
        assertThat(revoked.getHeader().getRevision()).isEqualTo(node.lastIndex());
        assertThat(texts(node.call(EtcdMethod.RANGE, all())
                        .response(RangeResponse.class)
                        .getKvsList()))
                .containsExactly("b=detached");
        assertThat(inspect(ID).getTTL()).isEqualTo(-1);
        assertThat(node.call(EtcdMethod.LEASE_REVOKE, lease(ID)).end()).isEqualTo(NO_LEASE);
    }

    @Test
    void aRevocationWaitsForTheLastKeyAndMeanwhileTheLeaseIsGone() {
        granted(ID, 60);
        Stream.of(keys("k".repeat(4000), 100))
                .forEach(key -> node.call(EtcdMethod.PUT, put(key, "v").setLease(ID)));

        RecordedCall revocation = node.call(EtcdMethod.LEASE_REVOKE, lease(ID));
        node.pass(100);

        assertThat(revocation.isOpen()).isTrue();
        assertThat(ttls(node.call(EtcdMethod.LEASE_KEEP_ALIVE, lease(ID)))).containsExactly(0L);
        assertThat(listed()).isEmpty();
        assertThat(node.call(EtcdMethod.PUT, put("a", "v").setLease(ID)).end()).isEqualTo(NO_LEASE);
        long end = node.sweep(ID);
        node.pass(100);
        assertThat(revocation.response(HeaderResponse.class).getHeader().getRevision())
                .isEqualTo(end);
    }

    @Test
    void aRangeShowsNoPartOfTheKeysOfALeaseThatEndsInParts() {
        granted(ID, 60);
        Stream.of(keys("k".repeat(4000), 100))
                .forEach(key -> node.call(EtcdMethod.PUT, put(key, "v").setLease(ID)));
        long first = node.sweep(ID);
        node.applyUpTo(first);

        RecordedCall count = node.call(EtcdMethod.RANGE, all().setCountOnly(true));
        assertThat(count.isOpen()).isTrue();
        node.applyUpTo(node.sweep(ID));
        node.run();

        assertThat(count.response(RangeResponse.class).getCount()).isZero();
        assertThat(node.call(EtcdMethod.RANGE, all().setRevision(first)).end()).isEqualTo(EtcdMessages.COMPACTED);
    }

    @Test
    void aTxnOnAKeyBetweenThoseOfAnEndingLeaseSucceedsAlsoIfItsReplyIsLate() {
        granted(ID, 60);
        String[] leased = keys("k".repeat(4000), 100);
        Stream.of(leased).forEach(key -> node.call(EtcdMethod.PUT, put(key, "v").setLease(ID)));
        node.applyUpTo(node.sweep(ID));

        node.holdsReplies = true;
        RecordedCall call = node.call(EtcdMethod.TXN, txn(put("a", "v"), EtcdMessages.get(leased[98] + "+")));
        node.applyUpTo(node.sweep(ID));
        node.holdsReplies = false;
        node.run();

        assertThat(call.end()).isEqualTo("OK ");
    }

    @Test
    void aRevocationReportsNoRevisionAtWhichItsKeysRemainEvenIfItsIdIsGrantedAgain() {
        granted(ID, 60);
        Stream.of(keys("k".repeat(4000), 100))
                .forEach(key -> node.call(EtcdMethod.PUT, put(key, "v").setLease(ID)));
        RecordedCall revocation = node.call(EtcdMethod.LEASE_REVOKE, lease(ID));

        long end = node.sweep(ID);
        granted(ID, 60);
        node.pass(100);

        assertThat(revocation.response(HeaderResponse.class).getHeader().getRevision())
                .isGreaterThanOrEqualTo(end);
    }

    @Test
    void renewalsWriteNoEntryAndAreAnsweredInOrder() {
        granted(ID, 10);
        RecordedCall stream = node.call(EtcdMethod.LEASE_KEEP_ALIVE, lease(ID));
        long kept = node.lastIndex();

        stream.deliver(lease(99)).deliver(lease(ID)).endInput();

        assertThat(ttls(stream)).containsExactly(10L, 0L, 10L);
        assertThat(node.lastIndex()).isEqualTo(kept);
        assertThat(stream.end()).isEqualTo("OK ");
        assertThat(stream.heldBytes).isZero();
    }

    @Test
    void aFollowerThatLacksTheGrantDoesNotCallTheLeaseGone() {
        node.lags = true;
        granted(ID, 10);

        RecordedCall stream = node.call(EtcdMethod.LEASE_KEEP_ALIVE, lease(ID));
        node.lags = false;
        node.run();

        assertThat(ttls(stream)).containsExactly(10L);
    }

    @Test
    void aRenewalNeverGivesALaterLeaseTheTtlOfAnEarlierOne() {
        granted(ID, 50);
        node.lags = true;
        node.sweep(ID);
        granted(ID, 3);

        RecordedCall stream = node.call(EtcdMethod.LEASE_KEEP_ALIVE, lease(ID));
        node.lags = false;
        node.pass(100);

        assertThat(ttls(stream)).containsExactly(3L);
    }

    @Test
    void anUnconfirmedRenewalEndsItsStreamAfterAThirdOfItsTtl() {
        granted(ID, 9);
        node.dropsRenewals = true;
        node.holdsReplies = true;
        RecordedCall known = node.call(EtcdMethod.LEASE_KEEP_ALIVE, lease(ID));
        RecordedCall unknown = node.call(EtcdMethod.LEASE_KEEP_ALIVE, lease(99));

        node.pass(2_900);
        assertThat(known.isOpen()).isTrue();
        assertThat(unknown.end()).isEqualTo(TIMED_OUT);
        node.pass(200);

        assertThat(known.end()).isEqualTo(TIMED_OUT);
        assertThat(ttls(known)).isEmpty();
    }

    @Test
    void aStreamStopsReadingAtItsLimitOfRenewals() {
        granted(ID, 10);
        node.holdsReplies = true;
        RecordedCall stream = node.open(EtcdMethod.LEASE_KEEP_ALIVE);

        IntStream.range(0, KeepAliveStream.IN_FLIGHT_MAX).forEach(_ -> stream.deliver(lease(ID)));
        assertThat(stream.isPaused).isTrue();
        node.holdsReplies = false;
        node.run();

        assertThat(stream.isPaused).isFalse();
        assertThat(ttls(stream)).hasSize(KeepAliveStream.IN_FLIGHT_MAX);
    }

    @Test
    void aRenewalThatAFullDiskRefusesDelaysNoOther() {
        granted(90, 90);
        granted(30, 30);
        node.isDiskFull = true;
        RecordedCall stream = node.call(EtcdMethod.LEASE_KEEP_ALIVE, lease(90)).request(lease(30));

        node.pass(300);
        assertThat(ttls(stream)).containsExactly(30L);

        node.pass(1_000);
        // Go's client repeats a renewal until it has a response.
        IntStream.range(0, 2 * KeepAliveStream.IN_FLIGHT_MAX).forEach(_ -> stream.deliver(lease(90)));
        node.pass(20_000);
        assertThat(ttls(stream.request(lease(30)))).containsExactly(30L);

        node.isDiskFull = false;
        node.pass(2_000);
        stream.endInput();
        assertThat(ttls(stream)).containsExactly(90L, 90L);
        assertThat(stream.end()).isEqualTo("OK ");
        assertThat(stream.heldBytes).isZero();
    }

    @Test
    void aRenewalThatAFullDiskKeepsRefusingEndsItsStream() {
        granted(ID, 90);
        node.isDiskFull = true;
        RecordedCall stream = node.call(EtcdMethod.LEASE_KEEP_ALIVE, lease(ID));

        node.pass(29_800);
        assertThat(stream.isOpen()).isTrue();

        node.pass(300);
        assertThat(stream.end()).isEqualTo(TIMED_OUT);
    }
}
