package io.tenure.api.redis.pubsub;

import com.google.protobuf.ByteString;
import io.tenure.api.redis.resp.CommandException;
import io.tenure.cluster.ClusterView;
import io.tenure.gateway.ClientConnection;
import io.tenure.gateway.ClientGateway;
import io.tenure.gateway.PublishHost;
import io.tenure.model.status.NodeStatus;
import io.tenure.model.status.Published;
import io.tenure.protocol.proto.ChannelMessage;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.OrderedMessages;
import io.tenure.protocol.proto.PubSubAnswer;
import io.tenure.protocol.proto.PubSubNote;
import io.tenure.protocol.proto.SubscriptionQuery;
import io.tenure.stage.SharedBudget;
import io.tenure.stage.Stage;
import io.tenure.stage.Wakeable;
import io.tenure.stage.Wakeup;
import io.tenure.transport.Network;
import io.tenure.transport.peer.PeerPublications;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Connects a node's {@link Broker} to the cluster. Messages get one order at the leader. Every node runs this stage,
 * even one without a Redis port, because it may lead. Confined to the network thread.
 */
public final class ClusterPubSub implements Stage, PublishHost, OtherNodes, PeerPublications.Listener {
    private static final long UNKNOWN_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Sends an encoded {@code PubSubNote}. Notes arrive in order, but any may be lost. */
    @FunctionalInterface
    public interface Peers {
        void send(int peer, ByteString note);
    }

    private final Network network;
    private final ClusterView cluster;
    private final Published published;
    private final Broker broker;
    private final Wakeable gatewayStage;
    private final Members members;
    private final Sequencer sequencer;
    private final GapDetector gaps;

    /**
     * The limit on bytes in flight. It applies to messages and to queries separately. Together they leave room in the
     * queue to a peer.
     */
    private final long inFlightBytesMax;

    private long queryBytes;
    private long heartbeatAtNanos;

    /** Creates the stage. The caller must connect the stage's runner to {@link #wakeup}. */
    public ClusterPubSub(
            Network network,
            ClusterView cluster,
            Published published,
            Broker broker,
            Peers peers,
            Wakeable gatewayStage) {
        this.network = network;
        this.cluster = cluster;
        this.published = published;
        this.broker = broker;
        this.gatewayStage = gatewayStage;
        inFlightBytesMax = PeerPublications.queueBytesMax(network) / 3;
        members = new Members(cluster.nodeId(), network.clock(), peers, note -> onNote(cluster.nodeId(), note));
        sequencer = new Sequencer(network, members, broker::usersVersion, wakeup());
        gaps = new GapDetector(network, inFlightBytesMax, this::electionTimeoutNanos, broker::onLoss);
        heartbeatAtNanos = network.clock().nanoTime();
    }

    /** Takes the messages that reach this node while it leads. Call it before the client port opens. */
    public void serve(ClientGateway gateway) {
        gateway.publishWith(this);
    }

    public Wakeup wakeup() {
        return published.ledTermChanges();
    }

    /**
     * Whether this node has no messages left to send as leader, so that stopping it disconnects no subscriber
     * elsewhere.
     */
    public boolean isIdle() {
        return sequencer.isIdle();
    }

    @Override
    public boolean hasRoom(long bytes) {
        return SharedBudget.hasRoom(sequencer.heldBytes(), inFlightBytesMax, bytes) && broker.hasRoomForLeader(bytes);
    }

    @Override
    public ClientConnection begin(List<ChannelMessage> messages, Consumer<ClientReply> onReply) {
        return sequencer.begin(messages, onReply.andThen(reply -> gatewayStage.wake()));
    }

    @Override
    public CompletableFuture<List<PubSubAnswer>> ask(SubscriptionQuery query) {
        if (queryBytes >= inFlightBytesMax) {
            return CompletableFuture.failedFuture(
                    new CommandException("TRYAGAIN too many PUBSUB commands are in flight on this node"));
        }
        long bytes = Subscriptions.bytesOfAnswerTo(query)
                * cluster.members().contacts().size();
        holdForQuery(bytes);
        CompletableFuture<List<PubSubAnswer>> done = new CompletableFuture<>();
        members.query(query, answers -> {
            holdForQuery(-bytes);
            done.complete(List.copyOf(answers.values()));
        });
        wakeup().wake();
        return done;
    }

    private void holdForQuery(long bytes) {
        queryBytes += bytes;
        network.memory().addShared(bytes);
    }

    @Override
    public void onLinkUp(int peer) {
        members.onConnected(peer);
        sequencer.heartbeat();
    }

    @Override
    public void onLinkLost(int peer) {
        members.onDisconnected(peer);
    }

    @Override
    public void onClosed(int peer) {
        gaps.onClosed(peer);
    }

    @Override
    public void onProgress(int peer) {
        gaps.onProgress(peer);
    }

    @Override
    public void onNote(int from, PubSubNote note) {
        Consumer<PubSubAnswer> respond = answer -> members.answer(from, note.getQuestion(), answer);
        if (note.hasOrdered()) {
            OrderedMessages messages = note.getOrdered();
            if (from == cluster.nodeId() && cluster.members().contacts().size() == 1) {
                gaps.onLeadingAlone(messages.getTerm());
            }
            gaps.receive(
                    from,
                    messages,
                    messages.getMessagesCount() == 0 ? () -> {} : () -> broker.deliver(messages, respond));
        } else if (note.hasQuery()) {
            broker.answer(note.getQuery(), respond);
        } else if (note.hasAnswer()) {
            members.onAnswer(from, note.getQuestion(), note.getAnswer());
        }
    }

    private long electionTimeoutNanos() {
        NodeStatus status = published.status();
        return status == null || status.timing() == null
                ? UNKNOWN_TIMEOUT_NANOS
                : status.timing().electionTimeoutMinNanos();
    }

    @Override
    public int doWork() {
        members.expire();
        boolean hasMore = sequencer.turn(published.ledTerm());
        long nowNanos = network.clock().nanoTime();
        if (nowNanos - heartbeatAtNanos >= 0) {
            heartbeatAtNanos = nowNanos + electionTimeoutNanos() / 2;
            sequencer.heartbeat();
        }
        gaps.expire();
        return hasMore ? 1 : 0;
    }

    @Override
    public long wakeAtNanos() {
        return Math.min(heartbeatAtNanos, Math.min(members.wakeAtNanos(), gaps.wakeAtNanos()));
    }

    /** Releases reserved memory, because the budget is reused when the replica reopens after a repair. */
    @Override
    public void onClose() {
        gaps.discard();
        sequencer.close();
    }

    @Override
    public String roleName() {
        return "pubsub";
    }
}
