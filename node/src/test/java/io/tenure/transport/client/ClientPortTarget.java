package io.tenure.transport.client;

import com.google.protobuf.ByteString;
import io.tenure.cluster.NodeIdentity;
import io.tenure.fuzz.Choices;
import io.tenure.fuzz.FramedBytes;
import io.tenure.gateway.GatewayFixture;
import io.tenure.gateway.GatewayLimits;
import io.tenure.model.request.Response;
import io.tenure.protocol.Limits;
import io.tenure.protocol.Transport;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.raft.Outcome;
import io.tenure.transport.Network;
import io.tenure.transport.RawConnection;
import io.tenure.transport.WatchedChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Fuzzes the client port of node 1. The first input byte selects the node's role and whether a valid handshake comes
 * first, and the second where the rest is split in two. Each request that a reference parser finds must get one
 * response, and no request after a malformed frame may get any.
 */
public final class ClientPortTarget {
    private static final int VALUE_BYTES_MAX = 1024;
    private static final Outcome[] OUTCOMES = Outcome.values();

    private ClientPortTarget() {}

    public static void run(byte[] input) {
        Choices choices = Choices.of(input);
        int how = choices.below(4);
        boolean hasHandshake = how > 0;
        int cut = choices.below(256);
        byte[] sent = choices.rest();
        GatewayFixture fixture = new GatewayFixture(new GatewayLimits(64, VALUE_BYTES_MAX, 6, 3, 8));
        switch (how) {
            case 1 -> fixture.lead(4);
            case 2 -> {
                fixture.lead(4);
                fixture.lease();
            }
            case 3 -> fixture.follow(4, 2);
            default -> {}
        }
        ClientServer server = new ClientServer(
                new Network(null, Transport.NIO, () -> 1),
                new NodeIdentity("test", 1, 101, 5, 9, false),
                fixture.gateway,
                ClientServerLimits.of(10_000, VALUE_BYTES_MAX));
        FramedBytes<ClientRequest> expected =
                new FramedBytes<>(sent, ClientRequest.parser(), Limits.clientFrameBytesMax(VALUE_BYTES_MAX));
        try (WatchedChannel channel = new WatchedChannel(server::accept)) {
            byte[] hello =
                    hasHandshake ? FramedBytes.of(RawConnection.clientHello().build()) : new byte[0];
            channel.receive(FramedBytes.join(hello, sent), cut);
            List<Long> answered = answers(channel, fixture, choices, hasHandshake);
            if (hasHandshake) {
                check(expected, channel, answered);
            }
        }
    }

    /** Lets the stub core respond until no request is pending, and returns the IDs of the responses. */
    private static List<Long> answers(
            WatchedChannel channel, GatewayFixture fixture, Choices choices, boolean hasHandshake) {
        List<Long> answered = new ArrayList<>();
        boolean welcomed = false;
        boolean more = true;
        while (more) {
            boolean hasTaken = !fixture.drainRing().isEmpty();
            hasTaken |= fixture.pastReads.drain(
                            call -> fixture.replies.add(new Response.Past(call.ticket(), new byte[0], () -> {})), 2)
                    > 0;
            hasTaken |= fixture.adminCalls.drain(
                            call -> fixture.replies.add(new Response.Administered(call.ticket(), 4, new byte[0])), 2)
                    > 0;
            int backups = fixture.backups.drain(
                    read -> fixture.replies.add(new Response.BackupPart(read.ticket(), 1, false, 1, new byte[1])), 2);
            if (!fixture.replies.isEmpty()) {
                fixture.gateway.doWork();
            }
            more = hasTaken || backups > 0 || !fixture.tickets.isEmpty() || fixture.gateway.watchers() > 0;
            if (fixture.gateway.watchers() > 0) {
                fixture.nowNanos += TimeUnit.MILLISECONDS.toNanos(Limits.WATCH_WAIT_MILLIS_MAX);
                fixture.gateway.doWork();
            }
            while (!fixture.tickets.isEmpty()) {
                fixture.reply(OUTCOMES[choices.below(OUTCOMES.length)], 12, 77, "value");
            }
            channel.settle();
            for (byte[] frames : channel.sent()) {
                FramedBytes<?> read = welcomed || !hasHandshake
                        ? new FramedBytes<>(frames, ClientReply.parser(), 1 << 20)
                        : new FramedBytes<>(frames, HelloReply.parser(), 1 << 20);
                for (Object message : read.messages()) {
                    if (message instanceof ClientReply reply) {
                        WatchedChannel.requireReadable(reply.getReason());
                        answered.add(reply.getId());
                    }
                }
                welcomed = true;
            }
        }
        return answered;
    }

    private static void check(FramedBytes<ClientRequest> expected, WatchedChannel channel, List<Long> answered) {
        if (channel.isOpen() == expected.isMalformed()) {
            throw new AssertionError(
                    expected.isMalformed() ? "open after a malformed frame" : "closed although all frames were valid");
        }
        List<Long> asked = new ArrayList<>(
                expected.messages().stream().flatMap(ClientPortTarget::idsOf).toList());
        for (long id : answered) {
            if (!asked.remove((Long) id)) {
                throw new AssertionError("an answer to a request that was not made: " + id);
            }
        }
        // A malformed frame closes the connection, even with requests in flight.
        if (!expected.isMalformed() && !asked.isEmpty()) {
            throw new AssertionError("not answered: " + Arrays.toString(asked.toArray()));
        }
    }

    /** Each write of a well-formed batch has an ID of its own. */
    private static Stream<Long> idsOf(ClientRequest request) {
        List<ByteString> texts = request.getSetBatch().getKeysAndValuesList();
        boolean isBatch = !texts.isEmpty()
                && texts.size() % 2 == 0
                && texts.size() <= 2 * Limits.BATCH_WRITES_MAX
                && texts.stream().mapToInt(ByteString::size).sum() <= Limits.BATCH_WRITES_BYTES_MAX;
        return Stream.iterate(request.getId(), id -> id + 1).limit(isBatch ? texts.size() / 2 : 1);
    }
}
