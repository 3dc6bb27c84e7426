package io.tenure.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import io.tenure.model.request.Reply;
import io.tenure.protocol.NamedNumbers;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.GetManyRequest;
import io.tenure.protocol.proto.GetRequest;
import io.tenure.protocol.proto.Member;
import io.tenure.protocol.proto.OpenSessionRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.ScanRequest;
import io.tenure.protocol.proto.SessionOpened;
import io.tenure.protocol.proto.SetRequest;
import io.tenure.protocol.proto.StatusRequest;
import io.tenure.protocol.proto.TransferRequest;
import io.tenure.protocol.proto.WatchRequest;
import io.tenure.raft.Input;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

public class ClientGatewayTest {
    private static final int VALUE_BYTES_MAX = 100;

    private final GatewayFixture node = new GatewayFixture(new GatewayLimits(4096, VALUE_BYTES_MAX, 8, 4, 1000));
    private final GatewayFixture.FakeConnection connection = new GatewayFixture.FakeConnection();
    private final GatewayClient client = node.gateway.connect(GatewayFixture.CALLER, connection);

    @Test
    void theFailureCountThatAClientReportsIsCappedAtItsInFlightLimit() {
        ClientRequest.Builder report = ClientRequest.newBuilder();
        report.getStatusBuilder().setFailedRequests(-1);
        node.gateway.onRequest(client, report.build());
        assertThat(node.gateway.reports().failed()).isEqualTo(4);
    }

    @Test
    void aLeaseReadIsServedWithoutTheRaftCore() {
        node.lead(4);
        node.lease();
        node.map.put("name1", "Sam");

        node.gateway.onRequest(client, get(1, "name1"));
        node.gateway.onRequest(client, get(2, "absent"));
        node.gateway.onReadComplete(client);

        assertThat(connection.sent)
                .containsExactly(
                        done(1).setIndex(10)
                                .setFound(true)
                                .setValue(ByteString.copyFromUtf8("Sam"))
                                .build(),
                        done(2).setIndex(10).build());
        assertThat(connection.flushes).isEqualTo(1);
        assertThat(node.drainRing()).isEmpty();
    }

    @Test
    void onlyTheFirstKeysOfALargeRequestAreFormattedForTheDump() {
        node.lead(4);
        GetManyRequest.Builder get =
                GetManyRequest.newBuilder().addAllKeys(Collections.nCopies(200, ByteString.copyFrom(new byte[4096])));
        node.gateway.onRequest(
                client, ClientRequest.newBuilder().setGetMany(get).build());
        assertThat(node.received.size()).isEqualTo(33);
    }

    /** There are more watchers than one turn flushes, and each polls again at once. */
    @Test
    void busyWatchersDoNotKeepOtherRepliesWaiting() {
        node.lead(4);
        List<GatewayClient> watchers = Stream.generate(
                        () -> node.gateway.connect(GatewayFixture.CALLER, new GatewayFixture.FakeConnection()))
                .limit(300)
                .toList();
        ClientRequest watch = ClientRequest.newBuilder()
                .setWatch(WatchRequest.newBuilder().setAfterIndex(10).setWaitMillis(1000))
                .build();
        node.gateway.onRequest(client, get(1, "name1"));
        node.drainRing();
        for (int turn = 0; turn < 10; turn++) {
            watchers.forEach(watcher -> node.gateway.onRequest(watcher, watch));
            if (turn == 3) {
                node.done(12, 0, "Sam");
            } else {
                node.gateway.doWork();
            }
        }
        assertThat(connection.sent).hasSize(1);
        assertThat(connection.flushes).isEqualTo(1);
    }

    @Test
    void aQuorumReadGoesToTheRaftCoreThoughThereIsALease() {
        node.lead(4);
        node.lease();

        node.gateway.onRequest(
                client,
                ClientRequest.newBuilder()
                        .setId(1)
                        .setGet(GetRequest.newBuilder().setKey(utf8("k")).setMode(ReadMode.QUORUM))
                        .build());

        assertThat(node.drainRing()).containsExactly("READ k QUORUM");
    }

    @Test
    void aSessionIsOpened() {
        node.lead(4);

        node.gateway.onRequest(
                client,
                ClientRequest.newBuilder()
                        .setId(3)
                        .setOpenSession(OpenSessionRequest.getDefaultInstance())
                        .build());
        assertThat(node.drainRing()).containsExactly("OPEN");

        node.done(8, -5, null);
        assertThat(connection.sent)
                .containsExactly(done(3).setSession(SessionOpened.newBuilder()
                                .setSession(-5)
                                .setBirthIndex(8)
                                .setWindow(1000))
                        .build());
    }

    @Test
    void anyNodeReportsItsStatus() {
        node.follow(6, 2);
        node.gateway.onRequest(client, status(1));
        node.lead(7);
        node.gateway.onRequest(client, status(2));

        ClientReply follower = connection.sent.get(0);
        assertThat(follower.getStatus().getRole()).isEqualTo("FOLLOWER");
        assertThat(follower.getStatus().getTerm()).isEqualTo(6);
        assertThat(follower.getStatus().getLeaderId()).isEqualTo(2);
        assertThat(follower.getStatus().getLeaseLeftMillis()).isEqualTo(-1);
        ClientReply leader = connection.sent.get(1);
        assertThat(leader.getStatus().getRole()).isEqualTo("LEADER");
        assertThat(leader.getStatus().getClusterId()).isEqualTo("test");
        assertThat(leader.getStatus().getLeaseLeftMillis()).isEqualTo(350);
        assertThat(leader.getStatus().getLastIndex()).isEqualTo(20);
        assertThat(leader.getStatus().getCommitIndex()).isEqualTo(15);
        assertThat(leader.getStatus().getAppliedIndex()).isEqualTo(10);
        assertThat(NamedNumbers.of(leader.getStatus()))
                .isEqualTo(Map.of("answers", 42L, "diskSlow", 0L, "fsyncMicros", -1L));
        assertThat(leader.getStatus().getMembersList())
                .extracting(Member::getNodeId, Member::getClientAddress)
                .containsExactly(tuple(0, "node0:7200"), tuple(1, "node1:7201"), tuple(2, "node2:7202"));
    }

    @Test
    void aStatusRequestWorksBeforeTheRaftCoreHasPublishedItsStatus() {
        node.gateway.onRequest(client, status(1));

        assertThat(connection.sent.get(0).getStatus().getRole()).isEqualTo("FOLLOWER");
        assertThat(connection.sent.get(0).getStatus().getTerm()).isEqualTo(-1);
        assertThat(connection.sent.get(0).getLeaderId()).isEqualTo(-1);
    }

    @Test
    void aBriefStatusHasWhatAClientNeedsToFollowTheCluster() {
        node.follow(6, 2);
        node.gateway.onRequest(client, status(1));
        node.gateway.onRequest(
                client,
                status(1).toBuilder()
                        .setStatus(StatusRequest.newBuilder().setBrief(true))
                        .build());

        ClientReply.Builder expected = connection.sent.get(0).toBuilder();
        expected.getStatusBuilder()
                .clearRole()
                .clearTerm()
                .clearLeaderId()
                .clearLeaseLeftMillis()
                .clearLastIndex()
                .clearAppliedIndex()
                .clearTrouble()
                .clearTiming()
                .clearNumbers();
        assertThat(connection.sent.get(1)).isEqualTo(expected.build());
        assertThat(expected.getStatus().getMembersList()).hasSize(3);
    }

    @Test
    void aRefusalNamesTheLeader() {
        node.follow(6, 2);
        node.gateway.onRequest(client, set(1, "k", "v", 1));
        node.drainRing();

        node.replies.offer(new Reply(node.lastTicket, io.tenure.raft.Outcome.NOT_LEADER, 6, 2, 0, 0, null));
        node.gateway.doWork();

        assertThat(connection.sent)
                .containsExactly(ClientReply.newBuilder()
                        .setId(1)
                        .setOutcome(Outcome.NOT_LEADER)
                        .setReason("node 1 is not the leader")
                        .setNodeId(1)
                        .setTerm(6)
                        .setLeaderId(2)
                        .setLeaderAddress("node2:7202")
                        .build());
    }

    @ParameterizedTest
    @EnumSource(
            value = io.tenure.raft.Outcome.class,
            mode = EnumSource.Mode.MATCH_NONE,
            names = "(TARGET|TRANSFER)_.*|LEADER_SILENT|BEHIND|OFFER_UNCOMMITTED|MEMORY_FULL") // These have other
    // tests.
    void eachRaftOutcomeMapsToTheProtocolOutcomeOfTheSameName(io.tenure.raft.Outcome outcome) {
        node.gateway.onRequest(client, set(1, "k", "v", 1));
        node.drainRing();

        node.reply(outcome, 5, 0, null);

        assertThat(connection.sent.get(0).getOutcome().name()).isEqualTo(outcome.name());
        assertThat(connection.sent.get(0).getReason().isEmpty()).isEqualTo(outcome == io.tenure.raft.Outcome.DONE);
    }

    @ParameterizedTest
    @EnumSource(
            value = io.tenure.raft.Outcome.class,
            names = {"LEADER_SILENT", "BEHIND"})
    void aStaleReadIsRefusedWithAReason(io.tenure.raft.Outcome outcome) {
        node.gateway.onRequest(client, get(1, "k"));
        node.drainRing();

        node.reply(outcome, 5, 0, null);

        assertThat(connection.sent.get(0).getOutcome()).isEqualTo(Outcome.NOT_CURRENT);
        assertThat(connection.sent.get(0).getReason()).startsWith("node 1 ");
    }

    @ParameterizedTest
    @EnumSource(value = io.tenure.raft.Outcome.class, mode = EnumSource.Mode.MATCH_ANY, names = "(TARGET|TRANSFER)_.*")
    void aFailedTransferReportsItsReason(io.tenure.raft.Outcome outcome) {
        node.gateway.onRequest(client, transfer(1, 2));
        assertThat(node.transfers).hasSize(1);
        assertThat(node.transfers.get(0).target()).isEqualTo(2);

        node.reply(outcome, 5, 0, null);

        boolean never = outcome == io.tenure.raft.Outcome.TARGET_UNKNOWN;
        assertThat(connection.sent.get(0).getOutcome()).isEqualTo(never ? Outcome.INVALID : Outcome.NOT_TRANSFERRED);
        assertThat(connection.sent.get(0).getReason()).isNotEmpty();
    }

    @Test
    void aReadThatHasWaitedTooLongForAnUncommittedWriteGetsBusy() {
        node.gateway.onRequest(client, get(1, "k"));
        node.drainRing();

        node.reply(io.tenure.raft.Outcome.OFFER_UNCOMMITTED, 5, 0, null);

        assertThat(connection.sent.get(0).getOutcome()).isEqualTo(Outcome.BUSY);
        assertThat(connection.sent.get(0).getReason()).startsWith("node 1 has not yet committed a write");
    }

    @Test
    void aTransferReportsTheNewLeader() {
        node.gateway.onRequest(
                client,
                ClientRequest.newBuilder()
                        .setId(1)
                        .setTransfer(TransferRequest.getDefaultInstance())
                        .build());
        assertThat(node.transfers.get(0).target()).isEqualTo(Input.Transfer.ANY);

        node.done(5, 0, null);

        assertThat(connection.sent.get(0).getOutcome()).isEqualTo(Outcome.DONE);
        assertThat(connection.sent.get(0).getLeaderId()).isEqualTo(1);
        assertThat(connection.sent.get(0).getLeaderAddress()).isEqualTo("node1:7201");
    }

    private static ClientRequest transfer(long id, int target) {
        return ClientRequest.newBuilder()
                .setId(id)
                .setTransfer(TransferRequest.newBuilder().setTarget(target))
                .build();
    }

    @ParameterizedTest
    @MethodSource
    void anInvalidRequestIsRefusedWithTheReasonAndTheLimit(ClientRequest request, String reason) {
        node.lead(4);
        node.lease();

        node.gateway.onRequest(client, request);
        node.gateway.onRequest(client, get(100, "still works"));

        assertThat(connection.sent).hasSize(2);
        assertThat(connection.sent.get(0).getOutcome()).isEqualTo(Outcome.INVALID);
        assertThat(connection.sent.get(0).getReason()).isEqualTo(reason);
        assertThat(connection.sent.get(1).getOutcome()).isEqualTo(Outcome.DONE);
        assertThat(node.drainRing()).isEmpty();
        assertThat(node.received).as("no statement of an invalid request").containsExactly("GET still works");
    }

    static Stream<Arguments> anInvalidRequestIsRefusedWithTheReasonAndTheLimit() {
        ByteString notUtf8 = ByteString.copyFrom(new byte[] {'a', (byte) 0xff});
        ByteString loneSurrogate = ByteString.copyFrom(new byte[] {(byte) 0xed, (byte) 0xa0, (byte) 0x80});
        return Stream.of(
                Arguments.of(
                        ClientRequest.newBuilder().setId(1).build(),
                        "a request needs an operation: set, get, transaction, get_many, scan, watch, history, open_session, transfer, status, backup, members, users, script, publish or check"),
                Arguments.of(
                        ClientRequest.newBuilder()
                                .setId(1)
                                .setScan(ScanRequest.newBuilder().setLimit(-1))
                                .build(),
                        "a page of 4294967295 keys; at most 1000 are allowed"),
                Arguments.of(
                        ClientRequest.newBuilder()
                                .setId(1)
                                .setWatch(WatchRequest.newBuilder().setWaitMillis(1001))
                                .build(),
                        "wait_millis 1001 is not in 1..1000"),
                Arguments.of(
                        ClientRequest.newBuilder()
                                .setId(1)
                                .setWatch(WatchRequest.newBuilder().setAfterIndex(-1))
                                .build(),
                        "after_index -1 is not a valid log index"),
                Arguments.of(get(1, "k".repeat(4097)), "a key of 4097 bytes; at most 4096 are allowed"),
                Arguments.of(set(1, "k".repeat(5000), "v", 1), "a key of 5000 bytes; at most 4096 are allowed"),
                Arguments.of(set(1, "ü".repeat(2049), "v", 1), "a key of 4098 bytes; at most 4096 are allowed"),
                Arguments.of(set(1, "k", "v".repeat(101), 1), "a value of 101 bytes; at most 100 are allowed"),
                Arguments.of(invalidSet(s -> s.setKey(notUtf8)), "the key is not valid UTF-8"),
                Arguments.of(invalidSet(s -> s.setKey(loneSurrogate)), "the key is not valid UTF-8"),
                Arguments.of(invalidSet(s -> s.setValue(notUtf8)), "the value is not valid UTF-8"),
                Arguments.of(invalidSet(s -> s.setSession(0)), "a write needs a session; open one first"),
                Arguments.of(invalidSet(s -> s.setNumber(0)), "number 0 is not in 1..9223372036854775807"),
                Arguments.of(
                        invalidSet(s -> s.setNumber(-1)),
                        "number 18446744073709551615 is not in 1..9223372036854775807"),
                Arguments.of(invalidSet(s -> s.setBirthIndex(-2)), "birth_index -2 is negative"),
                Arguments.of(
                        ClientRequest.newBuilder()
                                .setId(1)
                                .setGet(GetRequest.newBuilder().setKey(notUtf8))
                                .build(),
                        "the key is not valid UTF-8"),
                Arguments.of(
                        ClientRequest.newBuilder()
                                .setId(1)
                                .setGet(GetRequest.newBuilder().setModeValue(7))
                                .build(),
                        "read mode 7 is not known;"
                                + " LEASE is 0, QUORUM is 1, FOLLOWER is 2, SESSION is 3, BOUNDED is 4"));
    }

    @Test
    void onlyTheLeaderLogsRequestsToTheDumpFile() {
        node.follow(3, 0);
        node.gateway.onRequest(client, get(1, "a"));
        node.gateway.onRequest(client, set(2, "a", "b", 1));
        assertThat(node.received).isEmpty();

        node.lead(4);
        node.gateway.onRequest(client, get(3, "x"));
        node.gateway.onRequest(client, set(4, "x", "6", 2));
        assertThat(node.received).isEqualTo(List.of("GET x", "SET x 6"));
    }

    private ClientReply.Builder done(long id) {
        return ClientReply.newBuilder()
                .setId(id)
                .setOutcome(Outcome.DONE)
                .setNodeId(1)
                .setTerm(4)
                .setLeaderId(1);
    }

    public static ClientRequest get(long id, String key) {
        return ClientRequest.newBuilder()
                .setId(id)
                .setGet(GetRequest.newBuilder().setKey(utf8(key)))
                .build();
    }

    public static ClientRequest set(long id, String key, String value, long number) {
        return ClientRequest.newBuilder()
                .setId(id)
                .setSet(SetRequest.newBuilder()
                        .setSession(99)
                        .setBirthIndex(3)
                        .setNumber(number)
                        .setKey(utf8(key))
                        .setValue(utf8(value)))
                .build();
    }

    static ClientRequest status(long id) {
        return ClientRequest.newBuilder()
                .setId(id)
                .setStatus(StatusRequest.getDefaultInstance())
                .build();
    }

    private static ClientRequest invalidSet(UnaryOperator<SetRequest.Builder> change) {
        ClientRequest good = set(1, "k", "v", 1);
        return good.toBuilder().setSet(change.apply(good.getSet().toBuilder())).build();
    }

    static ByteString utf8(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
