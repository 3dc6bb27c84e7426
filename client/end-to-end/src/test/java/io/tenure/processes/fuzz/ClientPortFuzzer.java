package io.tenure.processes.fuzz;

import com.google.protobuf.ByteString;
import io.tenure.fuzz.FramedBytes;
import io.tenure.fuzz.Spoiler;
import io.tenure.protocol.Limits;
import io.tenure.protocol.ProtocolVersion;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.ConnectionRole;
import io.tenure.protocol.proto.GetRequest;
import io.tenure.protocol.proto.Hello;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.proto.OpenSessionRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.SetRequest;
import io.tenure.protocol.proto.StatusRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Sends valid, mutated and random requests, but no valid write. Each well-formed request must get exactly one response,
 * and a malformed one must close the connection.
 */
final class ClientPortFuzzer extends PortFuzzer {
    private static final int BURST_MAX = 48;
    private static final int BURSTS_MAX = 20;
    private static final int VALUE_BYTES_MAX = 2000;
    private static final int FRAME_BYTES_MAX = Limits.clientFrameBytesMax(Limits.VALUE_BYTES_MAX_DEFAULT);

    private long nextId = 1;

    ClientPortFuzzer(int port, AtomicLong framesLeft, long seed) {
        super(port, framesLeft, seed);
    }

    @Override
    byte[] handshakeToMutate() {
        return handshake();
    }

    private static byte[] handshake() {
        return FramedBytes.of(Hello.newBuilder()
                .setProtocolVersion(ProtocolVersion.CURRENT)
                .setRole(ConnectionRole.CLIENT)
                .build());
    }

    @Override
    void fuzzAfterHandshake(FrameSocket connection) throws IOException {
        connection.send(handshake());
        byte[] helloReply = connection.receive();
        if (helloReply == null || !HelloReply.parseFrom(helloReply).getAccepted()) {
            problem("a valid client handshake was refused");
            return;
        }
        boolean open = true;
        for (int burst = 0; burst < BURSTS_MAX && open; burst++) {
            open = burst(connection);
        }
    }

    /** Sends a batch of frames, and returns whether the connection is still usable. */
    private boolean burst(FrameSocket connection) throws IOException {
        int count = 1 + choices.below(BURST_MAX);
        byte[][] frames = new byte[count][];
        for (int i = 0; i < count; i++) {
            frames[i] = frame();
        }
        byte[] stream = FramedBytes.join(frames);
        FramedBytes<ClientRequest> read = new FramedBytes<>(stream, ClientRequest.parser(), FRAME_BYTES_MAX);
        if (read.messages().stream().anyMatch(ClientPortFuzzer::mayChangeSomething)) {
            return true;
        }
        count(count);
        connection.send(stream);
        if (read.isMalformed()) {
            connection.drain();
            return false;
        }
        expect(connection, read.messages());
        if (read.isCut()) {
            connection.sendEnd();
            connection.drain();
        }
        return !read.isCut();
    }

    private void expect(FrameSocket connection, List<ClientRequest> requests) throws IOException {
        List<Long> asked =
                new ArrayList<>(requests.stream().map(ClientRequest::getId).toList());
        while (!asked.isEmpty()) {
            byte[] message = connection.receive();
            if (message == null) {
                problem("the connection was closed with " + asked.size() + " of " + requests.size()
                        + " readable requests not answered");
                return;
            }
            ClientReply reply = ClientReply.parseFrom(message);
            if (!asked.remove((Long) reply.getId()) || reply.getOutcome() == Outcome.OUTCOME_UNSPECIFIED) {
                problem("a response without a request: " + reply);
            }
        }
    }

    private byte[] frame() {
        ClientRequest good = request();
        return switch (choices.below(16)) {
            case 0, 1, 2, 3 -> FramedBytes.of(good);
            case 4 -> framed(Spoiler.bytes(good.toByteArray(), choices));
            case 5 -> choices.onceIn(4) ? framed(choices.bytes(200)) : FramedBytes.of(good);
            case 6 -> choices.onceIn(16) ? Spoiler.bytes(FramedBytes.of(good), choices) : FramedBytes.of(good);
            case 7 -> framed(FramedBytes.join(good.toByteArray(), good.toByteArray()));
            default -> FramedBytes.of(Spoiler.spoil(good, choices));
        };
    }

    private ClientRequest request() {
        ClientRequest.Builder request = ClientRequest.newBuilder().setId(nextId++);
        ByteString key = ByteString.copyFromUtf8("k" + choices.below(8));
        switch (choices.below(5)) {
            case 0 -> request.setGet(GetRequest.newBuilder().setKey(key));
            case 1 -> request.setGet(GetRequest.newBuilder().setKey(key).setMode(ReadMode.QUORUM));
            case 2 -> request.setOpenSession(OpenSessionRequest.getDefaultInstance());
            case 3 -> request.setStatus(StatusRequest.getDefaultInstance());
            default ->
                request.setSet(SetRequest.newBuilder()
                        .setSession(choices.flip() ? 0 : choices.number())
                        .setBirthIndex(choices.number())
                        .setNumber(choices.flip() ? 0 : choices.number())
                        .setKey(choices.flip() ? key : ByteString.copyFrom(choices.bytes(40)))
                        .setValue(ByteString.copyFrom(choices.bytes(VALUE_BYTES_MAX))));
        }
        return request.build();
    }

    /** Valid writes, transfers and purges are not sent, because the log and the leader must stay unchanged. */
    private static boolean mayChangeSomething(ClientRequest request) {
        SetRequest set = request.getSet();
        boolean isWrite = request.hasSet()
                && set.getSession() != 0
                && set.getNumber() > 0
                && set.getBirthIndex() >= 0
                && set.getKey().isValidUtf8()
                && set.getValue().isValidUtf8();
        return isWrite || request.hasTransfer() || request.getHistory().hasPurgeRevision();
    }
}
