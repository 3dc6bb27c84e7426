package io.tenure.server.warmup;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.tenure.cluster.PeerSender;
import io.tenure.config.Settings;
import io.tenure.protocol.ProtocolVersion;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.ConnectionRole;
import io.tenure.protocol.proto.GetRequest;
import io.tenure.protocol.proto.Hello;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.proto.OpenSessionRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.SessionOpened;
import io.tenure.protocol.proto.SetRequest;
import io.tenure.raft.PeerMessage;
import io.tenure.raft.Role;
import io.tenure.replica.Dependencies;
import io.tenure.replica.Replica;
import io.tenure.stage.Stage;
import io.tenure.transport.client.MemoryClient;
import java.util.SplittableRandom;

/**
 * Serves a client from a one-node cluster that is wired like the real node, but has its disk, network and clock in memory. It shares
 * nothing with the real node, and runs on one thread.
 *
 * <p>With it, the first transfer of a cluster that is 12 s old interrupts writes for 33 ms instead of 50 ms. These are medians of 6 fresh
 * clusters each, with their data in memory to exclude the noise of the disk.
 */
final class ServingWarmup {
    private static final int VALUE_BYTES_MAX = 4096;
    private static final String SETTINGS = String.join(
            "\n",
            "nodeId: 0",
            "clusterId: warmup",
            "members: [{id: 0, peer: \"127.0.0.1:1\", client: \"127.0.0.1:2\"}]",
            "dataDir: memory",
            "limits: {clientRingBytes: 1 MiB, valueBytesMax: " + VALUE_BYTES_MAX + "}");
    private static final ByteString VALUE = ByteString.copyFromUtf8("v".repeat(100));

    private static final int ROUNDS = 30;
    private static final int WRITES_A_ROUND = 32;
    /** Far more than are ever needed. */
    private static final int TURNS_MAX = 200_000;

    private final Settings settings = Settings.parse("warmup", SETTINGS);
    private final Replica node;
    private final MemoryClient client;
    private long now;
    private int turns;
    private long requests;

    /** Nobody is there to be spoken with. */
    private static final class NoPeers implements PeerSender {
        @Override
        public boolean send(int peer, PeerMessage message) {
            return false;
        }

        @Override
        public void shutOut(int peer) {
            // Nobody acknowledges anything.
        }

        @Override
        public void flush() {
            // Nothing was sent.
        }
    }

    /** Puts the node together, and connects its client. */
    ServingWarmup() {
        node = new Replica(
                settings,
                new Dependencies(
                        new MemoryDisk(),
                        () -> now,
                        new SplittableRandom(0),
                        (self, known, peers, listener) -> new NoPeers()));
        client = new MemoryClient(node.identity(), node.gateway(), VALUE_BYTES_MAX);
    }

    /** Runs all rounds, and returns the replica that served them. */
    Replica play() {
        node.stages().forEach(part -> part.stage().onStart());
        client.send(Hello.newBuilder()
                .setProtocolVersion(ProtocolVersion.CURRENT)
                .setRole(ConnectionRole.CLIENT)
                .build());
        receive(HelloReply.parser());
        while (node.raft().role() != Role.LEADER) {
            turn();
        }
        client.send(request()
                .setOpenSession(OpenSessionRequest.getDefaultInstance())
                .build());
        SessionOpened session = reply().getSession();
        for (long number = 1; number <= ROUNDS * WRITES_A_ROUND; ) {
            for (int i = 0; i < WRITES_A_ROUND; i++, number++) {
                ByteString key = ByteString.copyFromUtf8("key" + i);
                client.send(request()
                        .setSet(SetRequest.newBuilder()
                                .setSession(session.getSession())
                                .setBirthIndex(session.getBirthIndex())
                                .setNumber(number)
                                .setKey(key)
                                .setValue(VALUE))
                        .build());
                client.send(
                        request().setGet(GetRequest.newBuilder().setKey(key)).build());
            }
            for (int i = 0; i < 2 * WRITES_A_ROUND; i++) {
                reply();
            }
        }
        return node;
    }

    private ClientRequest.Builder request() {
        return ClientRequest.newBuilder().setId(++requests);
    }

    private ClientReply reply() {
        ClientReply reply = receive(ClientReply.parser());
        if (reply.getOutcome() != Outcome.DONE) {
            throw new IllegalStateException("a request of the warm-up failed: " + reply.getReason());
        }
        return reply;
    }

    private <M extends MessageLite> M receive(Parser<M> parser) {
        M message = client.receive(parser);
        for (; message == null; message = client.receive(parser)) {
            turn();
        }
        return message;
    }

    /** Each stage has its turn; if none has more to do, time passes. */
    private void turn() {
        if (++turns > TURNS_MAX) {
            throw new IllegalStateException("the warm-up does not finish");
        }
        int work = 0;
        long next = Stage.NEVER;
        for (Replica.Part part : node.stages()) {
            work += part.stage().doWork();
            next = Math.min(next, part.stage().wakeAtNanos());
        }
        if (work == 0) {
            now = Math.max(now, next);
        }
    }
}
