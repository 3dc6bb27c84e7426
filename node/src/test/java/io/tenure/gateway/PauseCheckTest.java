package io.tenure.gateway;

import static io.tenure.model.request.SecondClock.IS_ABSENT;
import static io.tenure.model.request.SecondClock.OBJECTS;
import static io.tenure.model.request.SecondClock.VOUCHES;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.model.request.SecondClock;
import io.tenure.model.status.Published;
import io.tenure.protocol.MachineId;
import io.tenure.protocol.proto.Hello;
import io.tenure.raft.Configuration;
import io.tenure.raft.Member;
import io.tenure.raft.lease.Lease;
import io.tenure.stage.Clock;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class PauseCheckTest {
    private static final long MILLI = 1_000_000;
    private static final long LEASE_MILLIS = 300;
    private static final long THIS_MACHINE = 1;
    private static final long OTHER_MACHINE = 2;

    private long nowNanos = 5_000 * MILLI;
    private long wallMillis = 1_800_000_000_000L;
    private long senderMillis = wallMillis;
    private Hello peerHello = handshake(OTHER_MACHINE, 1);
    private SenderClock sender = new SenderClock(OTHER_MACHINE);
    private final Published published = new Published();
    private final Clock clock = new Clock() {
        @Override
        public long nanoTime() {
            return nowNanos;
        }

        @Override
        public long wallMillis() {
            return wallMillis;
        }

        @Override
        public long machineId() {
            return THIS_MACHINE;
        }
    };
    private PauseCheck check = new PauseCheck(clock, published, false, _ -> peerHello);

    @BeforeEach
    void lead() {
        locate("a", "b", "c");
        renewLease();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, -60_000, 60_000})
    void aTimeVouchesOnceALeaseWasRequestedAfterAnEarlierMessage(long leadMillis) {
        senderMillis += leadMillis;
        assertThat(request()).isNotEqualTo(VOUCHES);
        pass(10);
        assertThat(request()).isNotEqualTo(VOUCHES);
        renewLease();
        assertThat(request()).isEqualTo(VOUCHES);
    }

    @Test
    void aLeaseThatWasRequestedAtTheSameReadingMayPrecedeAPause() {
        request();
        renewLease();
        assertThat(request()).isEqualTo(IS_ABSENT);
    }

    @Test
    void aTimeVouchesExactlyWhileTheLeaseIsValidByTheSendersClock() {
        connect();
        senderMillis += LEASE_MILLIS - 2;
        assertThat(request()).isEqualTo(VOUCHES);
        assertThat(check.requestsFromAhead()).isZero();
        senderMillis += 1;
        assertThat(request()).isEqualTo(OBJECTS);
        assertThat(check.requestsFromAhead()).isEqualTo(1);
    }

    @Test
    void theSendersClockMayLoseATenthOfAPercent() {
        connect();
        pass(50_000);
        renewLease();
        senderMillis += LEASE_MILLIS - 50;
        assertThat(request()).isEqualTo(OBJECTS);
    }

    @ParameterizedTest
    @CsvSource({"59000, VOUCHES", "61000, IS_ABSENT"})
    void anEarlierMessageCountsForAMinute(long idleMillis, SecondClock expected) {
        connect();
        pass(idleMillis);
        renewLease();
        assertThat(request()).isEqualTo(expected);
    }

    @Test
    void aTimeThatHasGoneBackDoesNotVouch() {
        connect();
        senderMillis -= 1_000;
        assertThat(request()).isEqualTo(IS_ABSENT);
    }

    @ParameterizedTest
    @ValueSource(longs = {Long.MIN_VALUE, -1, Long.MAX_VALUE})
    void anAbsurdTimeDoesNotVouch(long millis) {
        connect();
        senderMillis = millis;
        assertThat(request()).isNotEqualTo(VOUCHES);
    }

    @Test
    void nothingVouchesWithoutALease() {
        connect();
        published.setLease(null);
        assertThat(request()).isEqualTo(IS_ABSENT);
    }

    @Test
    void underStrictLeaseTheFirstRequestIsComparedWithTheWallClock() {
        check = new PauseCheck(clock, published, true, _ -> peerHello);
        assertThat(request()).isEqualTo(VOUCHES);
        senderMillis += LEASE_MILLIS;
        assertThat(request()).isEqualTo(OBJECTS);
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, localhost, 1, VOUCHES",
        "10.0.0.1, 10.0.0.1, 1, VOUCHES",
        "10.0.0.1, 10.0.0.2, 1, IS_ABSENT",
        "127.0.0.1, 127.0.0.1, 2, IS_ABSENT",
        "127.0.0.1, 127.0.0.1, 0, IS_ABSENT"
    })
    void aClockOnThisMachineVouchesOnlyIfAllVotersRunHere(
            String ownHost, String peerHost, long machineOfPeer, SecondClock expected) {
        locate(ownHost, ownHost, peerHost);
        peerHello = handshake(machineOfPeer, 1);
        assertThat(check.vouches(2, 0, nowNanos)).isFalse();
        sender = new SenderClock(THIS_MACHINE);
        connect();
        assertThat(request()).isEqualTo(expected);
        assertThat(check.checkAlone()).as("the node's own ports").isEqualTo(IS_ABSENT);
    }

    @Test
    void theTimeOfARestartedPeerIsNotComparedWithThatOfItsPreviousProcess() {
        assertThat(check.vouches(2, senderMillis, nowNanos)).isFalse();
        pass(10);
        renewLease();
        assertThat(check.vouches(2, senderMillis, nowNanos)).isTrue();

        peerHello = handshake(OTHER_MACHINE, 2);
        assertThat(check.vouches(2, senderMillis, nowNanos)).isFalse();
    }

    @Test
    void aClockOnAnUnknownMachineNeverVouches() {
        sender = new SenderClock(MachineId.NONE);
        connect();
        assertThat(request()).isEqualTo(IS_ABSENT);
    }

    @Test
    void afterAJumpEveryRequestNeedsAMajorityUntilTheCoreKnowsOfIt() {
        connect();
        wallMillis += 20;
        assertThat(request()).isEqualTo(VOUCHES);
        wallMillis += 1;
        assertThat(request()).isEqualTo(OBJECTS);
        assertThat(check.checkAlone()).isEqualTo(OBJECTS);

        check.onHandled(check.sleptNanos(), nowNanos);
        assertThat(request()).isEqualTo(VOUCHES);
        assertThat(check.jumps()).isEqualTo(1);
    }

    @Test
    void aStepBackHidesNoLaterJump() {
        wallMillis -= 60_000;
        assertThat(check.checkAlone()).isEqualTo(IS_ABSENT);
        wallMillis += 21;
        assertThat(check.checkAlone()).isEqualTo(OBJECTS);
    }

    @Test
    void theTimeThatANodeSendsIncludesSleepAndNeverGoesBack() {
        long startMillis = check.timeMillis();
        assertThat(startMillis).isEqualTo(wallMillis);
        wallMillis -= 60_000;
        pass(5);
        assertThat(check.timeMillis()).isEqualTo(startMillis + 5);
        wallMillis += 1_000;
        assertThat(check.timeMillis()).isEqualTo(startMillis + 1_005);
    }

    @Test
    void anOnlyVoterNeedsNoSecondClock() {
        locate("a");
        wallMillis += 60_000;
        assertThat(check.checkAlone()).isEqualTo(VOUCHES);
        assertThat(request()).isEqualTo(VOUCHES);
    }

    private void locate(String... hosts) {
        List<Member> voters = IntStream.range(0, hosts.length)
                .mapToObj(id -> new Member(id, Member.Role.VOTER, hosts[id] + ":710" + id, "h:1", "", 0, 0, false))
                .toList();
        check.locate(0, Configuration.founding(voters));
    }

    private static Hello handshake(long machineId, long bootId) {
        return Hello.newBuilder().setMachineId(machineId).setBootId(bootId).build();
    }

    private void connect() {
        request();
        pass(10);
        renewLease();
        request();
    }

    private void renewLease() {
        published.setLease(new Lease(1, 0, nowNanos, nowNanos + LEASE_MILLIS * MILLI, 0, Lease.Limbo.NONE));
    }

    private void pass(long millis) {
        nowNanos += millis * MILLI;
        wallMillis += millis;
        senderMillis += millis;
    }

    private SecondClock request() {
        return check.check(sender, senderMillis);
    }
}
