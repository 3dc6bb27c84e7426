package io.tenure.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.netty.channel.embedded.EmbeddedChannel;
import io.tenure.protocol.AcceptHandshake;
import io.tenure.protocol.FrameDecoder;
import io.tenure.protocol.Frames;
import io.tenure.protocol.SetFrame;
import io.tenure.protocol.proto.BackupRequest;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.GetManyRequest;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.MembersRequest;
import io.tenure.protocol.proto.OpenSessionRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ScanRequest;
import io.tenure.protocol.proto.StatusRequest;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.protocol.proto.TransferRequest;
import io.tenure.protocol.proto.WatchRequest;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.groups.Tuple;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every request passes the gate once, with its caller and its keys, whichever way it takes into the gateway. */
public final class RequestGateTest {
    private final GatewayFixture node = new GatewayFixture(new GatewayLimits(4096, 100, 64, 64, 1000));
    private final GatewayFixture.FakeConnection connection = new GatewayFixture.FakeConnection();
    private final ClientGateway.Client client = node.gateway.connect(GatewayFixture.CALLER, connection);
    private final List<String> seen = new ArrayList<>();

    @BeforeEach
    void refuseEverything() {
        node.lead(4);
        node.lease();
        node.gate = (caller, keys) -> {
            seen.add(describe(caller, keys));
            return "not allowed";
        };
    }

    /** Returns the caller and the keys as text. */
    public static String describe(Caller caller, RequestGate.Keys keys) {
        StringBuilder line = new StringBuilder(caller.port() + " " + caller.address());
        keys.accept(new RequestGate.Visitor() {
            @Override
            public void reads(ByteString key) {
                line.append(" reads ").append(key.toStringUtf8());
            }

            @Override
            public void readsRange(KeySpan range) {
                line.append(" reads from ").append(range.getStart().toStringUtf8());
            }

            @Override
            public void writes(ByteString key) {
                line.append(" writes ").append(key.toStringUtf8());
            }
        });
        return line.toString();
    }

    /** The switch has no default, so a new operation does not compile until it is listed here. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "OPERATION_NOT_SET")
    void eachOperationDeclaresItsKeys(ClientRequest.OperationCase operation) {
        ClientRequest.Builder request = ClientRequest.newBuilder();
        KeySpan range = KeySpan.newBuilder().setStart(utf8("r")).build();
        String keys = switch (operation) {
            case GET -> expecting(request.mergeFrom(ClientGatewayTest.get(1, "a")), " reads a");
            case SET -> expecting(request.mergeFrom(ClientGatewayTest.set(1, "a", "1", 1)), " writes a");
            case GET_MANY ->
                expecting(
                        request.setGetMany(
                                GetManyRequest.newBuilder().addKeys(utf8("a")).addKeys(utf8("b"))),
                        " reads a reads b");
            case TRANSACTION -> expecting(request.setTransaction(transaction()), " reads a reads b reads c writes d");
            case SCAN -> expecting(request.setScan(ScanRequest.newBuilder().setSpan(range)), " reads from r");
            case WATCH ->
                expecting(
                        request.setWatch(
                                WatchRequest.newBuilder().setSpan(range).setWaitMillis(1)),
                        " reads from r");
            case OPEN_SESSION -> expecting(request.setOpenSession(OpenSessionRequest.getDefaultInstance()), "");
            case TRANSFER -> expecting(request.setTransfer(TransferRequest.getDefaultInstance()), "");
            case STATUS -> expecting(request.setStatus(StatusRequest.getDefaultInstance()), "");
            case BACKUP -> expecting(request.setBackup(BackupRequest.getDefaultInstance()), " reads from ");
            case MEMBERS -> expecting(request.setMembers(MembersRequest.getDefaultInstance()), "");
            case OPERATION_NOT_SET -> throw new AssertionError(operation);
        };
        node.gateway.onRequest(client, request.build());
        assertRefused("CLIENT 127.0.0.1:1" + keys);
    }

    @Test
    void aWriteThatIsParsedWithoutProtobufPassesTheGate() {
        FrameDecoder decoder = AcceptHandshake.newDecoder();
        decoder.expect(ClientRequest.parser(), 1024);
        decoder.readWrites();
        EmbeddedChannel channel = new EmbeddedChannel(decoder);
        channel.writeInbound(Frames.encode(ClientGatewayTest.set(1, "a", "1", 1), channel.alloc()));
        node.gateway.onRequest(client, channel.<SetFrame>readInbound());
        assertRefused("CLIENT 127.0.0.1:1 writes a");
    }

    @Test
    void aRedisGetUnderTheLeasePassesTheGate() {
        Caller caller = new Caller(Caller.Port.REDIS, "127.0.0.1:2");
        List<byte[]> found = new ArrayList<>();
        assertThat(node.gateway.readAtOnce(caller, new byte[] {'a'}, 0, 0, found::add))
                .isFalse();
        assertThat(found).isEmpty();
        assertThat(seen).containsExactly("REDIS 127.0.0.1:2 reads a");

        node.gate = RequestGate.OPEN;
        assertThat(node.gateway.readAtOnce(caller, new byte[] {'a'}, 0, 0, found::add))
                .isTrue();
    }

    private void assertRefused(String expected) {
        assertThat(seen).containsExactly(expected);
        assertThat(connection.sent)
                .extracting(ClientReply::getOutcome, ClientReply::getReason)
                .containsExactly(Tuple.tuple(Outcome.INVALID, "not allowed"));
        assertThat(node.drainRing()).isEmpty();
        assertThat(node.transfers).isEmpty();
        assertThat(node.received).as("statements for dump.txt").isEmpty();
    }

    private static String expecting(ClientRequest.Builder request, String keys) {
        request.setId(1);
        return keys;
    }

    private static TransactionRequest.Builder transaction() {
        return TransactionRequest.newBuilder()
                .setSession(99)
                .setNumber(1)
                .addConditions(KeyCondition.newBuilder().setKey(utf8("a")).setPresent(true))
                .addSteps(KeyStep.newBuilder().setKind(StepKind.GET).setKey(utf8("b")))
                .addSteps(KeyStep.newBuilder()
                        .setKind(StepKind.DELETE)
                        .setKey(utf8("d"))
                        .addConditions(
                                KeyCondition.newBuilder().setKey(utf8("c")).setPresent(true)));
    }

    private static ByteString utf8(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
