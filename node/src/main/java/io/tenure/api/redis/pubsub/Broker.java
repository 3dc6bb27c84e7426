package io.tenure.api.redis.pubsub;

import com.google.protobuf.ByteString;
import io.tenure.api.redis.keys.Databases;
import io.tenure.api.redis.pubsub.Delivery.Action;
import io.tenure.gateway.ClientGateway;
import io.tenure.protocol.Link;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.KeyState;
import io.tenure.protocol.proto.Publication;
import io.tenure.transport.ClientTurns;
import io.tenure.transport.Network;
import io.tenure.transport.RateLimitedLog;
import io.tenure.transport.peer.PeerPublications;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers publications and keyspace notifications to the subscribers of both Redis ports of a node. A subscriber that may have missed a
 * message is disconnected. All work passes through one queue in order, in short steps within the clients' time slices, and counts against
 * their memory budget. Confined to the network thread.
 */
public final class Broker implements PeerPublications.Listener {
    private static final Logger LOGGER = LoggerFactory.getLogger(Broker.class);

    /** The publications of peers may wait with this share of the clients' memory budget. */
    private static final int BACKLOG_SHARE = 4;

    /** Clients of this node may publish until this share waits. */
    private static final int OVERLOAD_SHARE = 2;

    private static final int JOB_BYTES = 256;

    /**
     * The parts of a node that the broker needs.
     *
     * @param peers sends a publication to the other nodes
     * @param usersVersion the version of the users that this node has applied
     * @param appliedIndex negative while the node loads a snapshot
     * @param changes connects to this node's gateway; null if keyspace notifications are off
     */
    public record Node(
            Network network,
            Databases databases,
            Consumer<Publication> peers,
            LongSupplier usersVersion,
            LongSupplier appliedIndex,
            Function<Consumer<ClientReply>, Link> changes) {}

    /** {@code step} returns true when the job is done. */
    private record Job(long bytes, BooleanSupplier step) {}

    private final Node node;
    private final ClientTurns turns;
    private final RateLimitedLog log;
    private final Subscriptions subscriptions;
    private final Notifications notifications;
    private final ChangeFeed feed;
    private final ArrayDeque<Job> jobs = new ArrayDeque<>();
    private final AtomicLong jobBytes = new AtomicLong();
    private boolean isWorking;
    private long lastSubscriberId;

    /** Whether a loss of publications waits in the queue. Later publications are dropped then, as their subscribers will be gone. */
    private boolean isLossQueued;

    public Broker(Node node) {
        this.node = node;
        turns = node.network().turns();
        log = new RateLimitedLog(LOGGER, node.network().clock());
        subscriptions = new Subscriptions(node.databases());
        notifications = new Notifications(subscriptions, node.databases());
        feed = new ChangeFeed(node.network(), node.changes(), new Changes());
    }

    /** The source of keyspace notifications on a real node. */
    public static Function<Consumer<ClientReply>, Link> changesFrom(ClientGateway gateway) {
        return ChangeFeed.linksTo(gateway);
    }

    public Subscriber newSubscriber(Subscriber.Connection connection) {
        return new Subscriber(this, ++lastSubscriberId, connection);
    }

    public Subscriptions subscriptions() {
        return subscriptions;
    }

    public boolean sendsNotifications() {
        return node.changes() != null;
    }

    /** The last log entry that this node has applied; negative while it loads a snapshot. */
    public long appliedIndex() {
        return node.appliedIndex().getAsLong();
    }

    /**
     * Whether PUBLISH must be refused for now. A message keeps its memory until it is delivered, even if its publisher disconnects. Any
     * thread may call it.
     */
    public boolean isOverloaded() {
        return jobBytes.get() > node.network().memory().bytesMax() / OVERLOAD_SHARE;
    }

    void startNotifications(long appliedIndex) {
        if (sendsNotifications()) {
            feed.start(appliedIndex);
        }
    }

    /** Publishes on all nodes. The future completes when this node's subscribers have been sent the messages. */
    public CompletableFuture<Void> publish(List<Message> messages) {
        return publish(messages, false);
    }

    /** The transaction of these messages may have committed. Their subscribers are disconnected on all nodes. */
    public CompletableFuture<Void> reportUnknown(List<Message> messages) {
        return publish(messages, true);
    }

    private CompletableFuture<Void> publish(List<Message> messages, boolean isLost) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        BooleanSupplier step = inOrder(messages, message -> {
            Publication publication = Publication.newBuilder()
                    .setChannel(message.channel)
                    .setMessage(isLost ? ByteString.EMPTY : message.text)
                    .setLost(isLost)
                    .setUsersVersion(node.usersVersion().getAsLong())
                    .build();
            node.peers().accept(publication);
            Delivery delivery = deliveryOf(publication);
            return then(delivery::step, () -> message.receivers = delivery.receivers());
        });
        submit(messages.stream().mapToLong(Message::heldBytes).sum(), then(step, () -> done.complete(null)));
        return done;
    }

    private Delivery deliveryOf(Publication publication) {
        // A node that lags may not know of a revocation that preceded the publication.
        boolean knowsRights = node.usersVersion().getAsLong() >= publication.getUsersVersion();
        return new Delivery(
                subscriptions,
                publication.getChannel(),
                publication.getMessage(),
                subscription -> publication.getLost()
                                || (!knowsRights
                                        && subscription.subscriber().connection.isUser())
                        ? Action.DISCONNECT
                        : Action.SEND);
    }

    @Override
    public void onPublication(Publication publication) {
        if (isLossQueued || subscriptions.subscribers.isEmpty()) {
            return;
        }
        if (jobBytes.get() > node.network().memory().bytesMax() / BACKLOG_SHARE) {
            onLoss("messages arrive faster than this node can deliver them");
        } else {
            submitLater(publication.getSerializedSize(), inOrder(List.of(publication), each -> deliveryOf(each)::step));
        }
    }

    @Override
    public void onLoss(String cause) {
        if (!isLossQueued && !subscriptions.subscribers.isEmpty()) {
            isLossQueued = true;
            submitLater(0, () -> {
                isLossQueued = false;
                return true;
            });
            submitLater(0, new Disconnection(Subscriber::receivesPublications, cause));
        }
    }

    /** Runs the steps that {@code begin} returns for each item, one item after the other. */
    private static <T> BooleanSupplier inOrder(List<T> items, Function<T, BooleanSupplier> begin) {
        Iterator<T> left = items.iterator();
        return new BooleanSupplier() {
            private BooleanSupplier current = () -> true;

            @Override
            public boolean getAsBoolean() {
                if (!current.getAsBoolean()) {
                    return false;
                }
                if (!left.hasNext()) {
                    return true;
                }
                current = begin.apply(left.next());
                return false;
            }
        };
    }

    private static BooleanSupplier then(BooleanSupplier step, Runnable whenDone) {
        return () -> {
            boolean isDone = step.getAsBoolean();
            if (isDone) {
                whenDone.run();
            }
            return isDone;
        };
    }

    private void submit(long bytes, BooleanSupplier step) {
        if (add(bytes, step)) {
            turns.run(this::work);
        }
    }

    /** The job does not begin within this call. */
    void submitLater(long bytes, BooleanSupplier step) {
        if (add(bytes, step)) {
            turns.runLater(this::work);
        }
    }

    /** Returns whether the caller must start the work. */
    private boolean add(long bytes, BooleanSupplier step) {
        jobs.add(new Job(JOB_BYTES + bytes, step));
        count(JOB_BYTES + bytes);
        boolean wasIdle = !isWorking;
        isWorking = true;
        return wasIdle;
    }

    private void count(long bytes) {
        jobBytes.addAndGet(bytes);
        node.network().memory().addShared(bytes);
    }

    private void work() {
        do {
            if (isDoneAfterStep(jobs.element())) {
                count(-jobs.remove().bytes());
            }
        } while (!jobs.isEmpty() && !turns.isSliceOver());
        isWorking = !jobs.isEmpty();
        if (isWorking) {
            turns.runLater(this::work);
        }
    }

    /** A bug must not stop all later deliveries in silence. */
    private boolean isDoneAfterStep(Job job) {
        try {
            return job.step().getAsBoolean();
        } catch (RuntimeException e) {
            log.warn("could not deliver a message to Redis subscribers", e);
            submitLater(0, new Disconnection(subscriber -> true, "a delivery has failed"));
            return true;
        }
    }

    /** Disconnects the chosen subscribers, one in each step. */
    private final class Disconnection implements BooleanSupplier {
        private final Predicate<Subscriber> isAffected;
        private final String cause;
        private long lastId;
        private int count;

        Disconnection(Predicate<Subscriber> isAffected, String cause) {
            this.isAffected = isAffected;
            this.cause = cause;
        }

        @Override
        public boolean getAsBoolean() {
            Map.Entry<Long, Subscriber> next = subscriptions.subscribers.higherEntry(lastId);
            if (next != null) {
                lastId = next.getKey();
                count += isAffected.test(next.getValue()) && next.getValue().disconnect() ? 1 : 0;
            } else if (count > 0) {
                log.info("disconnected {} Redis subscribers that may have missed messages: {}", count, cause);
            }
            return next == null;
        }
    }

    private final class Changes implements ChangeFeed.Listener {
        @Override
        public boolean wantsChanges() {
            return subscriptions.wantsNotifications();
        }

        @Override
        public void onChanges(List<KeyState> changes, Runnable whenDone) {
            long bytes = changes.stream()
                    .mapToLong(change -> JOB_BYTES + change.getSerializedSize())
                    .sum();
            submitLater(
                    bytes, inOrder(changes, change -> inOrder(notifications.of(change), delivery -> delivery::step)));
            submit(0, then(() -> true, whenDone));
        }

        @Override
        public void onGap(String cause) {
            submitLater(0, new Disconnection(Subscriber::receivesNotifications, cause));
        }
    }
}
