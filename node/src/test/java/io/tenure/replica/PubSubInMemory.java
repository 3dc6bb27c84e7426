package io.tenure.replica;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.netty.channel.embedded.EmbeddedChannel;
import io.tenure.api.forward.GatewayLink;
import io.tenure.api.redis.keys.Databases;
import io.tenure.api.redis.pubsub.Broker;
import io.tenure.api.redis.pubsub.ClusterPubSub;
import io.tenure.api.redis.pubsub.Subscriber;
import io.tenure.api.redis.resp.Reply;
import io.tenure.protocol.Transport;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.PubSubNote;
import io.tenure.security.Caller;
import io.tenure.security.Identity;
import io.tenure.security.Needs;
import io.tenure.stage.Stage;
import io.tenure.transport.ClientMemory;
import io.tenure.transport.Network;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Three deterministic in-memory replicas with their brokers and pub/sub stages. The test decides which pub/sub messages
 * between nodes (notes) arrive.
 */
final class PubSubInMemory {
    static final String CHANNEL = "news";

    final ClusterInMemory cluster = new ClusterInMemory();
    final ClientMemory memory = new ClientMemory(1 << 30, cluster.clock());

    /** Notes stay in flight for as long as they match this predicate. */
    Predicate<Note> isDelayed = note -> false;

    Predicate<Note> isLost = note -> false;

    private final Map<Integer, Node> nodes = new TreeMap<>();
    private final List<Note> wire = new ArrayList<>();

    record Note(int from, int to, PubSubNote content) {}

    /** A subscriber of {@link #CHANNEL}. */
    static final class Listener implements Subscriber.Connection {
        final List<String> messages = new ArrayList<>();
        boolean isConnected = true;

        @Override
        public void push(Reply message) {
            if (message.parts().get(2) instanceof Reply.Bulk text) {
                messages.add(text.bytes().toStringUtf8());
            }
        }

        @Override
        public void end() {
            isConnected = false;
        }

        @Override
        public boolean may(Needs needs) {
            return true;
        }

        @Override
        public boolean isUser() {
            return false;
        }
    }

    private final class Node implements Stage {
        private final int id;
        private final EmbeddedChannel loop = new EmbeddedChannel();
        private final Broker broker;
        private final ClusterPubSub pubSub;
        private boolean isWoken;

        Node(int id) {
            this.id = id;
            Replica replica = cluster.node(id);
            loop.freezeTime();
            Network network = new Network(loop.eventLoop(), Transport.NIO, cluster.clock(), memory);
            broker = new Broker(new Broker.Node(network, new Databases(Map.of()), () -> 0, () -> 0, null));
            pubSub = new ClusterPubSub(network, replica.cluster(), replica.published(), broker, this::send, () -> {});
            pubSub.wakeup().connect(() -> isWoken = true);
            pubSub.serve(replica.gateway());
        }

        private void send(int peer, ByteString note) {
            try {
                wire.add(new Note(id, peer, PubSubNote.parseFrom(note)));
            } catch (InvalidProtocolBufferException e) {
                throw new AssertionError(e);
            }
        }

        /** The stage gets a turn only when a real runner would give it one, so a missing wake-up shows. */
        @Override
        public int doWork() {
            Predicate<Note> arrives = note -> note.to == id && !isDelayed.test(note);
            List<Note> arrived =
                    wire.stream().filter(arrives).filter(isLost.negate()).toList();
            wire.removeIf(arrives);
            arrived.forEach(note -> pubSub.onNote(note.from, note.content));
            boolean isDue = isWoken || cluster.clock().nanoTime() >= pubSub.wakeAtNanos();
            isWoken = false;
            if (isDue && pubSub.doWork() > 0) {
                isWoken = true;
            }
            loop.runScheduledPendingTasks();
            return isDue || !arrived.isEmpty() ? 1 : 0;
        }

        @Override
        public long wakeAtNanos() {
            return pubSub.wakeAtNanos();
        }

        @Override
        public String roleName() {
            return "pubsub";
        }
    }

    void start(int id) {
        cluster.start(ClusterInMemory.settings(id, ""));
        Node started = new Node(id);
        cluster.addStage(id, started);
        for (Node other : nodes.values()) {
            other.pubSub.onLinkUp(id);
            started.pubSub.onLinkUp(other.id);
        }
        nodes.put(id, started);
    }

    /** Stops a node, and drops the notes that are in flight from or to it. */
    void kill(int id) {
        cluster.stop(id);
        nodes.remove(id).pubSub.onClose();
        wire.removeIf(note -> note.from == id || note.to == id);
        for (Node other : nodes.values()) {
            other.pubSub.onLinkLost(id);
            other.pubSub.onClosed(id);
        }
    }

    ClusterPubSub pubSub(int id) {
        return nodes.get(id).pubSub;
    }

    Listener subscribe(int id) {
        Listener listener = new Listener();
        nodes.get(id).broker.newSubscriber(listener).subscribe(CHANNEL.getBytes(StandardCharsets.UTF_8), false, 0);
        return listener;
    }

    /** Sends requests on a new connection, and returns its responses as they arrive. */
    List<ClientReply> send(int id, List<ClientRequest> requests) {
        List<ClientReply> replies = new ArrayList<>();
        GatewayLink link = new GatewayLink(
                cluster.node(id).gateway(),
                new Caller(Caller.Port.FORWARDER, "test", Identity.UNSECURED),
                replies::add);
        requests.forEach(link::send);
        link.flush();
        return replies;
    }
}
