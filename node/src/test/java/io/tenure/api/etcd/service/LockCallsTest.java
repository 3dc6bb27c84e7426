package io.tenure.api.etcd.service;

import static io.tenure.api.etcd.service.EtcdMessages.NO_LEASE;
import static io.tenure.api.etcd.service.EtcdMessages.all;
import static io.tenure.api.etcd.service.EtcdMessages.bytes;
import static io.tenure.api.etcd.service.EtcdMessages.grant;
import static io.tenure.api.etcd.service.EtcdMessages.lease;
import static io.tenure.api.etcd.service.EtcdMessages.put;
import static io.tenure.api.etcd.service.EtcdMessages.text;
import static io.tenure.api.etcd.service.EtcdMessages.texts;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.proto.CampaignRequest;
import io.tenure.api.etcd.proto.CampaignResponse;
import io.tenure.api.etcd.proto.HeaderResponse;
import io.tenure.api.etcd.proto.LeaderKey;
import io.tenure.api.etcd.proto.LeaderRequest;
import io.tenure.api.etcd.proto.LeaderResponse;
import io.tenure.api.etcd.proto.LeaseTimeToLiveRequest;
import io.tenure.api.etcd.proto.LeaseTimeToLiveResponse;
import io.tenure.api.etcd.proto.LockRequest;
import io.tenure.api.etcd.proto.LockResponse;
import io.tenure.api.etcd.proto.ProclaimRequest;
import io.tenure.api.etcd.proto.RangeResponse;
import io.tenure.api.etcd.proto.UnlockRequest;
import io.tenure.model.request.Reply;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The Lock and Election services. */
final class LockCallsTest {
    private final ScriptedNode node = new ScriptedNode();

    @BeforeEach
    void grantLeases() {
        LongStream.of(1, 2, 255).forEach(id -> node.call(EtcdMethod.LEASE_GRANT, grant(id, 60)));
    }

    private RecordedCall lock(long lease) {
        return node.call(
                EtcdMethod.LOCK, LockRequest.newBuilder().setName(bytes("L")).setLease(lease));
    }

    private void unlock(String key) {
        node.call(EtcdMethod.UNLOCK, UnlockRequest.newBuilder().setKey(bytes(key)))
                .response(HeaderResponse.class);
    }

    private RecordedCall campaign(long lease, String value) {
        return node.call(
                EtcdMethod.CAMPAIGN,
                CampaignRequest.newBuilder().setName(bytes("E")).setLease(lease).setValue(bytes(value)));
    }

    private void cancel(RecordedCall call) {
        call.end(StatusCode.CANCELLED, "");
        call.listener.onCancel();
        node.run();
    }

    private List<String> stored() {
        return texts(
                node.call(EtcdMethod.RANGE, all()).response(RangeResponse.class).getKvsList());
    }

    @Test
    void waitersGetTheLockOneAtATimeInTheOrderOfTheirCalls() {
        assertThat(lock(2).response(LockResponse.class).getKey()).isEqualTo(bytes("L/2"));
        RecordedCall second = lock(255);
        RecordedCall third = lock(1);
        assertThat(List.of(second, third)).allMatch(RecordedCall::isOpen);

        unlock("L/2");
        assertThat(second.response(LockResponse.class).getKey()).isEqualTo(bytes("L/ff"));
        assertThat(third.isOpen()).isTrue();

        node.call(EtcdMethod.LEASE_REVOKE, lease(255));
        assertThat(third.response(LockResponse.class).getKey()).isEqualTo(bytes("L/1"));
        assertThat(third.heldBytes).isZero();
    }

    @Test
    void aWaiterDoesNotOvertakeTheHolderWhenItsPredecessorLeaves() {
        node.call(EtcdMethod.PUT, put("L/of-another-client", "").setLease(1));
        RecordedCall second = lock(2);
        RecordedCall third = lock(255);
        cancel(second);
        assertThat(stored()).containsExactly("L/ff=", "L/of-another-client=");
        assertThat(third.isOpen()).isTrue();
    }

    @Test
    void aWaiterWhoseLeaseEndsDoesNotGetTheLock() {
        lock(1);
        RecordedCall waiter = lock(2);
        node.call(EtcdMethod.LEASE_REVOKE, lease(2));
        assertThat(waiter.end()).isEqualTo("UNKNOWN mutex: session is expired");
        assertThat(lock(2).end()).isEqualTo(NO_LEASE);
    }

    @Test
    void aRetryKeepsItsPlaceAndTheCanceledCallDoesNotRemoveIt() {
        lock(1);
        RecordedCall first = lock(2);
        RecordedCall later = lock(255);
        RecordedCall retry = lock(2);
        cancel(first);
        unlock("L/1");
        assertThat(retry.end()).isEqualTo("OK ");
        assertThat(later.isOpen()).isTrue();
    }

    @Test
    void aCallThatIsCanceledLateDoesNotReleaseWhatAnEarlierCallHasWon() {
        lock(1);
        RecordedCall first = lock(2);
        RecordedCall second = lock(2);
        second.windowBytes = 0; // Its watch pauses.
        unlock("L/1");
        assertThat(first.end()).isEqualTo("OK ");
        cancel(second);
        assertThat(stored()).containsExactly("L/2=");
    }

    @Test
    void aCallThatIsCanceledDuringItsWriteRemovesOnlyAKeyThatItHasCreated() {
        lock(1);
        node.holdsReplies = true;
        cancel(lock(1));
        cancel(lock(2));
        node.holdsReplies = false;
        node.run();
        assertThat(stored()).containsExactly("L/1=");
    }

    @Test
    void anAbandonedCallDoesNotTakeTheLockAgainAfterItsRetryHasUnlocked() {
        lock(1);
        RecordedCall abandoned = lock(2);
        abandoned.windowBytes = 0;
        RecordedCall retry = lock(2);
        unlock("L/1");
        assertThat(retry.end()).isEqualTo("OK ");
        node.holdsReplies = true;
        abandoned.read(Long.MAX_VALUE);
        node.lags = true;
        node.delete("L/2");
        node.holdsReplies = false;
        node.run();
        node.lags = false;
        node.run();
        assertThat(stored()).isEmpty();
    }

    @Test
    void anAbandonedCampaignDoesNotUndoAProclamationWhichKeepsTheLease() {
        campaign(1, "x");
        RecordedCall abandoned = campaign(2, "old");
        abandoned.windowBytes = 0;
        RecordedCall retry = campaign(2, "old");
        unlock("E/1");
        LeaderKey.Builder leader = retry.response(CampaignResponse.class).getLeader().toBuilder();
        node.call(
                EtcdMethod.PROCLAIM,
                ProclaimRequest.newBuilder().setLeader(leader.clearLease()).setValue(bytes("new")));
        assertThat(node.call(EtcdMethod.RANGE, all())
                        .response(RangeResponse.class)
                        .getKvs(0)
                        .getLease())
                .isEqualTo(2);
        abandoned.read(Long.MAX_VALUE);
        assertThat(stored()).containsExactly("E/2=new");
    }

    @Test
    void callsThatShareALeaseAllWinWithAtMostTwoWritesEach() {
        LockRequest.Builder lock = LockRequest.newBuilder().setName(bytes("L")).setLease(2);
        List<RecordedCall> calls = Stream.generate(
                        () -> node.open(EtcdMethod.LOCK).deliver(lock))
                .limit(10)
                .toList();
        long indexMax = node.lastIndex() + calls.size();
        while (node.lastIndex() <= indexMax && node.step()) {}
        assertThat(calls).extracting(RecordedCall::end).containsOnly("OK ");
    }

    @Test
    void aWaiterThatIsSentAwayLeavesNoKeyOnceALeaderIsBack() {
        lock(1);
        RecordedCall waiter = lock(2);
        node.leader = Reply.NO_LEADER;
        node.pass(50_000);
        assertThat(waiter.end()).startsWith("UNAVAILABLE");
        node.leader = 0;
        node.pass(10_000);
        assertThat(stored()).containsExactly("L/1=");
    }

    @Test
    void aCallWithoutALeaseGetsOneOfAMinute() {
        String key = lock(0).response(LockResponse.class).getKey().toStringUtf8();
        LeaseTimeToLiveRequest.Builder ttl =
                LeaseTimeToLiveRequest.newBuilder().setID(Long.parseLong(key.substring(2), 16));
        assertThat(node.call(EtcdMethod.LEASE_TIME_TO_LIVE, ttl)
                        .response(LeaseTimeToLiveResponse.class)
                        .getGrantedTTL())
                .isEqualTo(60);
    }

    @Test
    void aNodeThatIsBehindSendsItsWaitersAway() {
        lock(1);
        RecordedCall waiter = lock(2);
        node.isInSync = false;
        node.pass(5_200);
        assertThat(waiter.end()).startsWith("UNAVAILABLE");
        node.isInSync = true;
        node.pass(100);
        assertThat(stored()).containsExactly("L/1=");
    }

    @Test
    void anObserverThatDoesNotReadIsSentNothingAndCatchesUpLater() {
        LeaderKey leader = campaign(1, "a").response(CampaignResponse.class).getLeader();
        RecordedCall observer =
                node.call(EtcdMethod.OBSERVE, LeaderRequest.newBuilder().setName(bytes("E")));
        observer.windowBytes = 0;
        node.call(
                EtcdMethod.PROCLAIM,
                ProclaimRequest.newBuilder().setLeader(leader).setValue(bytes("b")));
        assertThat(observer.take(LeaderResponse.class)).hasSize(1);
        observer.read(Long.MAX_VALUE);
        assertThat(observer.take(LeaderResponse.class))
                .extracting(each -> text(each.getKv()))
                .containsExactly("E/1=b");
    }

    @Test
    void aCallWhoseWriteTimesOutLeavesNoKey() {
        lock(1);
        node.losesReplies = true;

        RecordedCall waiter = lock(2);
        node.pass(20_000);
        assertThat(waiter.end()).isEqualTo(EtcdMessages.TIMED_OUT);

        node.losesReplies = false;
        node.pass(10_000);
        assertThat(stored()).containsExactly("L/1=");
        assertThat(waiter.keeperCount).isZero();
    }

    @Test
    void aCallWhoseWriteTimesOutSparesTheLockThatItsRetryHasWon() {
        node.losesReplies = true;
        lock(2);
        node.losesReplies = false;

        assertThat(lock(2).end()).isEqualTo("OK ");
        node.pass(20_000);

        assertThat(stored()).containsExactly("L/2=");
    }

    @Test
    void aCallAndItsRetryLeaveNoKeyWheneverTheyAreCanceled() {
        lock(1);
        for (int steps = 0; steps < 30; steps++) {
            RecordedCall first = lock(2);
            RecordedCall retry = node.open(EtcdMethod.LOCK)
                    .deliver(LockRequest.newBuilder().setName(bytes("L")).setLease(2));
            IntStream.range(0, steps).forEach(_ -> node.step());

            cancel(retry);
            cancel(first);

            assertThat(stored()).as("after %d steps", steps).containsExactly("L/1=");
        }
    }

    @Test
    void aRetryQueuesAgainIfTheEarlierCallHasJustDeletedTheKey() {
        lock(1);
        RecordedCall first = lock(2);
        node.holdsReplies = true;
        RecordedCall retry = lock(2);
        cancel(first);
        node.holdsReplies = false;
        node.run();

        unlock("L/1");

        assertThat(retry.end()).isEqualTo("OK ");
    }

    @Test
    void aRetryThatIsOvertakenByTheWinDoesNotReleaseTheLock() {
        lock(1);
        lock(2);
        node.lags = true;
        RecordedCall retry = node.open(EtcdMethod.LOCK)
                .deliver(LockRequest.newBuilder().setName(bytes("L")).setLease(2));
        node.delete("L/1"); // The first call may win from now on, but the retry's node does not know that yet.
        long deleted = node.lastIndex();
        while (node.lastIndex() == deleted && node.step()) {}

        cancel(retry);
        node.lags = false;
        node.run();

        assertThat(stored()).containsExactly("L/2=");
    }
}
