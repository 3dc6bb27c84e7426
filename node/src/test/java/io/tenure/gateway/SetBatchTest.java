package io.tenure.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.netty.channel.embedded.EmbeddedChannel;
import io.tenure.model.request.Response;
import io.tenure.model.request.TicketBits;
import io.tenure.model.request.WritesDone;
import io.tenure.protocol.FrameDecoder;
import io.tenure.protocol.Frames;
import io.tenure.protocol.SetFrame;
import io.tenure.protocol.Transactions;
import io.tenure.protocol.proto.ChannelMessage;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.PublishRequest;
import io.tenure.protocol.proto.SetBatch;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.raft.Output;
import io.tenure.security.Caller;
import io.tenure.security.ForwardedCallers;
import io.tenure.security.Identity;
import io.tenure.security.SessionIds;
import io.tenure.security.TestUsers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes that share a frame. Most tests run with the parser for plain writes, and with the protobuf parser. */
final class SetBatchTest {
    private final GatewayFixture node = new GatewayFixture(new GatewayLimits(64, 100, 5, 5, 1000));
    private final GatewayFixture.FakeConnection connection = new GatewayFixture.FakeConnection();
    private GatewayClient client = node.gateway.connect(GatewayFixture.CALLER, connection);
    private long session = 7;

    @BeforeEach
    void lead() {
        node.lead(4);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void eachWriteHasItsOwnRequestNumberAndAllShareOneResponse(boolean isPlain) {
        send(isPlain, batch("a", "1", "", "", "ü", "3"));
        assertThat(node.drainRing())
                .containsExactly(
                        "SET a 1 session 7 born 2 number 30",
                        "SET   session 7 born 2 number 31",
                        "SET ü 3 session 7 born 2 number 32");
        commit(50, 51, 52);
        assertThat(responses()).containsExactly("10..12 DONE 50");
        assertThat(node.gateway.meter().replies(Outcome.DONE)).isEqualTo(3);
        assertThat(client.tickets).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRefusedWriteDoesNotAffectItsNeighbors(boolean isPlain) {
        node.users = TestUsers.ALL;
        Caller writer = GatewayFixture.CALLER.as(TestUsers.identityOf(TestUsers.WRITER));
        client = node.gateway.connect(writer, connection);
        session = SessionIds.of(node.users.of(writer.identity()).number(), 4, 1);
        send(isPlain, batch("app/a", "1", "other/b", "2", "app/c", "x".repeat(101), "app/d", "4", "app/e", "5"));
        assertThat(node.drainRing()).hasSize(3);
        commit(50, 51, 52);
        assertThat(responses())
                .containsExactly("11..11 DENIED 0", "12..12 INVALID 0", "10..10 DONE 50", "13..14 DONE 51");
    }

    @Test
    void eachWriteEndsOnceWithItsOwnOutcomeAndIndex() {
        send(true, batch("a", "1", "b", "2", "c", "3", "d", "4"));
        node.drainRing();
        long first = node.tickets.element();
        commit(50, 60);
        node.tickets.addFirst(first);
        node.reply(io.tenure.raft.Outcome.BUSY, 0, 0, null);
        node.reply(io.tenure.raft.Outcome.UNKNOWN, 0, 0, null);
        node.reply(io.tenure.raft.Outcome.NOT_LEADER, 0, 0, null);
        assertThat(responses())
                .containsExactly("10..10 DONE 50", "11..11 DONE 60", "12..12 UNKNOWN 0", "13..13 NOT_LEADER 0");
    }

    @Test
    void eachWriteCountsTowardTheLimitOfRequestsInFlight() {
        send(true, batch(Collections.nCopies(14, "k").toArray(String[]::new)));
        assertThat(node.drainRing()).hasSize(5);
        assertThat(connection.isPaused).isTrue();
        commit(50, 51, 52, 53, 54);
        assertThat(responses()).containsExactly("15..15 BUSY 0", "16..16 BUSY 0", "10..14 DONE 50");
        assertThat(connection.isPaused).isFalse();
        assertThat(node.gateway.writeCapabilities().getBatchWritesMax()).isEqualTo(5);
    }

    @Test
    void aMalformedBatchIsRefusedAsAWhole() {
        send(false, batch());
        send(false, batch("a", "1", "b"));
        send(false, batch(Collections.nCopies(130, "k").toArray(String[]::new)));
        send(false, batch("a", "1", "b", "x".repeat(32 << 10)));
        assertThat(node.drainRing()).isEmpty();
        assertThat(responses()).hasSize(4).containsOnly("10..10 INVALID 0");
        assertThat(connection.sent.get(1).getReason())
                .isEqualTo("a batch of 3 keys and values; it needs 1 to 64 keys, each with a value");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyAClientThatNamesADistantFollowerForEarlyCommitGetsAProvisionalResponse(boolean isPlain) {
        node.published.setConfirmingNodes(Set.of(0));
        send(isPlain, batch("a", "1", "b", "2").setConfirmingNode(0));
        send(isPlain, batch("c", "3").setId(12).setConfirmingNode(2));
        send(isPlain, batch("d", "4").setId(13));
        node.drainRing();
        assertThat(node.tickets).map(TicketBits::wantsProvisional).containsExactly(true, true, false, false);
        node.replies.add(new Response.Provisional(node.tickets.element(), 2, 4, 50, null));
        commit(50, 51, 52, 53);
        assertThat(responses())
                .containsExactly("10..11 PROVISIONAL 50", "10..11 DONE 50", "12..12 DONE 52", "13..13 DONE 53");
    }

    @Test
    void aTransactionThatPublishesGetsNoProvisionalResponse() {
        node.published.setConfirmingNodes(Set.of(0));
        node.gateway.publishWith(new RequestGateTest.SilentHost());
        TransactionRequest.Builder write = Transactions.compareAndSet(ByteString.EMPTY, 0, ByteString.EMPTY)
                .setSession(7)
                .setNumber(1);
        ClientRequest.Builder request = ClientRequest.newBuilder().setConfirmingNode(0);
        send(false, request.setTransaction(write));
        send(
                false,
                request.setPublish(PublishRequest.newBuilder()
                        .setTransaction(write)
                        .addMessages(ChannelMessage.getDefaultInstance())));
        node.drainRing();
        assertThat(node.tickets).map(TicketBits::wantsProvisional).containsExactly(true, false);
    }

    @Test
    void eachForwardedWriteIsCheckedAndAuditedWithItsOwnCaller() {
        node.users = TestUsers.ALL;
        client = node.gateway.connect(GatewayFixture.CALLER.as(Identity.NODE), connection);
        send(
                false,
                withCallers(
                        batch("app/a", "1", "app/b", "2", "app/c", "3"),
                        Identity.ROOT,
                        TestUsers.identityOf(TestUsers.READER),
                        TestUsers.identityOf(TestUsers.WRITER)));

        assertThat(node.drainRing()).hasSize(2);
        commit(50, 51);
        assertThat(responses()).containsExactly("11..11 DENIED 0", "10..10 DONE 50", "12..12 DONE 51");
        assertThat(node.audit.lines).singleElement().asString().startsWith("refused user:reader SET");
        assertThat(node.audit.refusedAddresses).containsExactly("client:1");
    }

    @Test
    void forwardedCallerIdentitiesAreAcceptedOnlyFromANodeAndOnlyOneForEachWrite() {
        send(false, withCallers(batch("a", "1"), Identity.ROOT));
        send(false, withCallers(batch("a", "1", "b", "2"), Identity.ROOT));

        assertThat(node.drainRing()).isEmpty();
        assertThat(connection.sent)
                .map(ClientReply::getReason)
                .containsExactly(
                        "only a node may send a request for another caller",
                        "a batch of 2 writes with 1 callers; it needs one caller for each write, or none");
    }

    private static ClientRequest.Builder withCallers(ClientRequest.Builder request, Identity... identities) {
        for (int i = 0; i < identities.length; i++) {
            request.getSetBatchBuilder()
                    .addCallers(ForwardedCallers.encode(new Caller(Caller.Port.REDIS, "client:" + i, identities[i])));
        }
        return request;
    }

    private ClientRequest.Builder batch(String... keysAndValues) {
        return ClientRequest.newBuilder()
                .setId(10)
                .setSetBatch(SetBatch.newBuilder()
                        .setSession(session)
                        .setBirthIndex(2)
                        .setFirstNumber(30)
                        .addAllKeysAndValues(Stream.of(keysAndValues)
                                .map(ByteString::copyFromUtf8)
                                .toList()));
    }

    private void send(boolean isPlain, ClientRequest.Builder request) {
        if (isPlain) {
            FrameDecoder decoder = new FrameDecoder(ClientRequest.parser(), 1 << 20);
            decoder.readWrites();
            EmbeddedChannel channel = new EmbeddedChannel(decoder);
            channel.writeInbound(Frames.encode(request.build(), channel.alloc()));
            node.gateway.onRequest(client, channel.<SetFrame>readInbound());
        } else {
            node.gateway.onRequest(client, request.build());
        }
    }

    private void commit(long... indexes) {
        List<Output.Ready> writes = new ArrayList<>();
        for (long index : indexes) {
            writes.add(new Output.Ready(node.tickets.remove(), index));
        }
        node.replies.add(new WritesDone(4, 1, writes));
        node.gateway.doWork();
    }

    private List<String> responses() {
        return connection.sent.stream()
                .map(reply -> reply.getId() + ".." + (reply.getId() + reply.getFollowing()) + " " + reply.getOutcome()
                        + " " + reply.getIndex())
                .toList();
    }
}
