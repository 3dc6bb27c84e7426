package io.tenure.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.model.request.TicketBits;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.Reservation;
import io.tenure.protocol.proto.Reservation.Action;
import io.tenure.protocol.proto.SetRequest;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.protocol.proto.UserRecord;
import io.tenure.security.Caller;
import io.tenure.security.SessionIds;
import io.tenure.security.TestUsers;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the order in which requests reach the Raft core while a script has reserved keys. No request completes, so the
 * ticket slots number the requests from 0. Request 0 reserves the key k.
 */
final class KeyReservationsTest {
    private static final int TICKETS_MAX = 64;
    private static final int WINDOW = 100;

    private final GatewayFixture node =
            new GatewayFixture(new GatewayLimits(100, 4096, TICKETS_MAX, TICKETS_MAX, WINDOW));
    private final GatewayFixture.FakeConnection connection = new GatewayFixture.FakeConnection();
    private final GatewayClient client = node.gateway.connect(GatewayFixture.CALLER, connection);
    private long number;

    @BeforeEach
    void reserve() {
        node.lead(4);
        script(1, Action.BEGIN, "k");
        assertThat(passed()).containsExactly(0L);
    }

    @Test
    void onlyWritesToReservedKeysWaitForTheScriptsCommit() {
        script(1, Action.EXTEND, "undeclared");
        set("k", "first");
        send(transaction(StepKind.ADD, "undeclared"));
        send(transaction(StepKind.GET, "k"));
        set("other", "second");
        assertThat(passed()).containsExactly(1L, 4L, 5L);
        script(1, Action.END, "k");
        assertThat(node.drainRing()).containsExactly("SET k first session 99 born 0 number 3");
        assertThat(passed()).containsExactly(6L, 2L, 3L);
    }

    @Test
    void scriptsAndWritesOnAReservedKeyTakeTurns() {
        script(2, Action.BEGIN, "k");
        set("k", "v");
        script(3, Action.BEGIN, "other");
        assertThat(passed()).isEmpty();
        script(1, Action.END, "k");
        set("k", "v");
        assertThat(passed()).containsExactly(4L, 2L, 1L, 3L);
    }

    @Test
    void aReservationExpiresAndCannotBeExtendedAfterThat() {
        set("k", "v");
        node.gateway.doWork();
        assertThat(passed()).isEmpty();
        node.nowNanos += KeyReservations.NANOS_MAX;
        assertThat(node.gateway.wakeAtNanos()).isEqualTo(node.nowNanos);
        int wakeups = node.coreWakeups;
        node.gateway.doWork();
        assertThat(node.coreWakeups).isGreaterThan(wakeups);
        script(1, Action.EXTEND, "k");
        set("k", "v");
        assertThat(passed()).containsExactly(1L, 2L, 3L);
    }

    @Test
    void noWriteWaitsForAReservationAtANodeThatHasLostLeadership() {
        set("k", "v");
        script(2, Action.BEGIN, "k");
        script(3, Action.BEGIN, "k");
        node.follow(5, 0);
        node.gateway.doWork();
        assertThat(passed()).containsExactly(1L, 2L, 3L);
    }

    @Test
    void aReservationEndsWhenItsSessionCannotSendTheCommit() {
        set("k", "v");
        number += WINDOW - 3;
        set("other", "v");
        assertThat(passed()).containsExactly(2L);
        set("other", "v");
        assertThat(passed()).containsExactly(1L, 3L);
    }

    @Test
    void aTransactionThatIsNotAuthorizedAsAScriptReservesNoKeys() {
        send(transaction(StepKind.GET, "other")
                .setReservation(Reservation.newBuilder().setId(2)));
        set("other", "v");
        assertThat(passed()).containsExactly(1L, 2L);
    }

    @Test
    void aUserWhoMayOnlyReadDelaysNoWrite() {
        reserveAs(TestUsers.READER.toBuilder(), "app/a");
        set("app/a", "v");
        set("k", "v");
        script(1, Action.END, "k");
        assertThat(passed()).containsExactly(1L, 2L, 4L, 3L);
    }

    @Test
    void aUserReservesOnlyTheKeysThatItMayWrite() {
        reserveAs(TestUsers.READER.toBuilder().addWritePrefixes(ByteString.copyFromUtf8("own/")), "app/a", "own/a");
        set("own/a", "v");
        set("app/a", "v");
        assertThat(passed()).containsExactly(1L, 3L);
    }

    private void reserveAs(UserRecord.Builder rights, String... keys) {
        UserRecord user = rights.setScripts(true).build();
        node.users = TestUsers.table(0, user);
        TransactionRequest.Builder read = TransactionRequest.newBuilder()
                .setSession(SessionIds.of(1, 4, 1))
                .setNumber(1)
                .setForScript(true)
                .setReservation(Reservation.newBuilder().setId(2));
        for (String key : keys) {
            read.addSteps(transaction(StepKind.GET, key).getSteps(0));
        }
        Caller caller = new Caller(Caller.Port.CLIENT, "test", TestUsers.identityOf(user));
        node.gateway.onRequest(
                node.gateway.connect(caller, connection),
                ClientRequest.newBuilder().setTransaction(read).build());
    }

    @Test
    void writesToAReservedKeyGetBusyIfTooManyAreWaiting() {
        for (int i = 0; i <= TICKETS_MAX / 2; i++) {
            set("k", "v".repeat(4096));
        }
        assertThat(connection.sent).hasSize(1);
        script(1, Action.END, "k");
        assertThat(node.drainRing().size() + connection.sent.size()).isEqualTo(TICKETS_MAX / 2 + 1);
        assertThat(connection.sent)
                .hasSizeGreaterThan(1)
                .map(ClientReply::getOutcome)
                .containsOnly(Outcome.BUSY);
    }

    private List<Long> passed() {
        node.drainRing();
        List<Long> passed = node.tickets.stream()
                .map(ticket -> (long) TicketBits.slot(ticket))
                .toList();
        node.tickets.clear();
        return passed;
    }

    private void script(long id, Action action, String key) {
        send(transaction(action == Action.END ? StepKind.SET : StepKind.GET, key)
                .setForScript(true)
                .setReservation(Reservation.newBuilder().setId(id).setAction(action)));
    }

    private static TransactionRequest.Builder transaction(StepKind kind, String key) {
        return TransactionRequest.newBuilder()
                .addSteps(KeyStep.newBuilder().setKind(kind).setKey(ByteString.copyFromUtf8(key)));
    }

    private void send(TransactionRequest.Builder transaction) {
        transaction.setSession(99).setNumber(++number);
        node.gateway.onRequest(
                client, ClientRequest.newBuilder().setTransaction(transaction).build());
    }

    private void set(String key, String value) {
        SetRequest.Builder set = SetRequest.newBuilder()
                .setSession(99)
                .setNumber(++number)
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value));
        node.gateway.onRequest(client, ClientRequest.newBuilder().setSet(set).build());
    }
}
