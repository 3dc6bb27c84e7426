package io.tenure.api.redis.command;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tenure.api.redis.command.Command.Keys;
import io.tenure.api.redis.command.Command.Kind;
import io.tenure.api.redis.command.Command.Rights;
import io.tenure.api.redis.keys.Glob;
import io.tenure.api.redis.pubsub.Broker;
import io.tenure.api.redis.pubsub.Interest;
import io.tenure.api.redis.pubsub.Message;
import io.tenure.api.redis.pubsub.Subscriber;
import io.tenure.api.redis.resp.CommandException;
import io.tenure.api.redis.resp.Reply;
import io.tenure.api.redis.resp.Request;
import io.tenure.cluster.ClusterView;
import io.tenure.protocol.Limits;
import io.tenure.protocol.Spans;
import io.tenure.protocol.proto.ChannelMessage;
import io.tenure.security.Needs;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Implements the commands of publish and subscribe. */
final class PubSubCommands {
    /** The most subscriptions of one connection. Celery subscribes to a channel for each task that it waits for. */
    static final int SUBSCRIPTIONS_MAX = 10_000;

    /** The longest channel name, which fits the keyspace channel of the longest key. */
    static final int CHANNEL_BYTES_MAX = Limits.KEY_BYTES_MAX + "__keyspace@15__:".length();

    /**
     * The longest pattern. Matching it against the longest channel name stays within the step limit of {@link Glob}.
     */
    private static final int PATTERN_BYTES_MAX = 1000;

    private static final int NAMES_AT_ONCE_MAX = 16;

    /** The flags of the notifications that are sent: both kinds of channels, and the events del, set and expired. */
    private static final String EVENTS = "g$xKE";

    /** The accepted notify-keyspace-events flags: events that Tenure sends, or that concern features it lacks. */
    private static final Pattern ACCEPTED_EVENTS = Pattern.compile("[AKEg$lshzxetd]+");

    /** An empty reply, for commands that have already sent a confirmation for each channel. */
    private static final Reply CONFIRMED = new Reply.Sequence(List.of());

    private static final Reply MAYBE_PUBLISHED = new Reply.Failure(
            "UNKNOWN the message may or may not have been published, because the leader's reply was lost");

    private PubSubCommands() {}

    static List<Command> all() {
        return List.of(
                new Command("publish", 3, Kind.LOCAL, Keys.NONE, Rights.WRITE_CHANNEL, PubSubCommands::publish),
                Command.alone(
                        "subscribe", -2, Rights.IDENTITY, (session, request) -> subscribe(session, request, false)),
                Command.alone(
                        "psubscribe", -2, Rights.IDENTITY, (session, request) -> subscribe(session, request, true)),
                Command.alone(
                        "unsubscribe", -1, Rights.IDENTITY, (session, request) -> unsubscribe(session, request, false)),
                Command.alone(
                        "punsubscribe", -1, Rights.IDENTITY, (session, request) -> unsubscribe(session, request, true)),
                Command.alone("pubsub", -2, Rights.IDENTITY, PubSubCommands::inspect));
    }

    private static Broker broker(Session session) {
        return session.port().node().pubSub().broker();
    }

    private static Plan publish(Session session, Request request) {
        ByteString channel = request.bytes(1);
        requireLength("channel", channel, Limits.KEY_BYTES_MAX);
        if (channel.startsWith(Interest.RESERVED)) {
            throw new CommandException("ERR channels that start with __key are reserved for keyspace notifications");
        }
        if (broker(session).isOverloaded()) {
            throw new CommandException("TRYAGAIN too many published messages are waiting for delivery on this node");
        }
        requireMember(session);
        ChannelMessage.Builder content =
                ChannelMessage.newBuilder().setChannel(channel).setText(request.bytes(2));
        if (session.port().isCluster()) {
            content.setCountedNode(session.port().node().cluster().view().nodeId());
        }
        Message message = new Message(content.build());
        return Plan.of(
                        List.of(),
                        results -> message.receivers == Message.UNKNOWN ? MAYBE_PUBLISHED : Reply.of(message.receivers))
                .publishing(List.of(message));
    }

    private static void requireMember(Session session) {
        ClusterView cluster = session.port().node().cluster().view();
        if (cluster.members().isRemoved()) {
            throw new CommandException("CLUSTERDOWN node " + cluster.nodeId()
                    + " has been removed from the cluster; connect to another node");
        }
    }

    private static void requireLength(String what, ByteString name, int bytesMax) {
        String tooLong = Limits.tooLong(what, name.size(), bytesMax);
        if (tooLong != null) {
            throw new CommandException("ERR " + tooLong);
        }
    }

    private static void require(Session session, String command, Needs needs) {
        CommandException refusal = session.login().refusal(command, needs);
        if (refusal != null) {
            throw refusal;
        }
    }

    /** Runs an action for each position from {@code first} on, within the clients' time slices. */
    private static CompletableFuture<Void> forEachWord(
            Session session, Request request, int first, IntConsumer action) {
        PrimitiveIterator.OfInt places = IntStream.range(first, request.count()).iterator();
        return session.repeatInTurns(() -> {
            if (places.hasNext()) {
                action.accept(places.nextInt());
            }
            return !places.hasNext();
        });
    }

    /**
     * Like {@link #forEachWord} for all names, but a few are handled within this call, which must be in a turn of the
     * connection. Clients such as Celery subscribe without waiting for the confirmation, and then read a key on another
     * connection. If that read overtook the subscription, they would wait for a message that they have missed.
     */
    private static CompletableFuture<Void> forEachName(Session session, Request request, IntConsumer action) {
        if (request.count() > 1 + NAMES_AT_ONCE_MAX) {
            return forEachWord(session, request, 1, action);
        }
        IntStream.range(1, request.count()).forEach(action);
        return CompletableFuture.completedFuture(null);
    }

    /** All names are checked before the first subscription. */
    private static Task.Job subscribe(Session session, Request request, boolean isPattern) {
        return () -> {
            Subscriber subscriber = session.subscriber();
            requireMember(session);
            Admission admission = new Admission(session, isPattern);
            return forEachName(session, request, place -> admission.check(request.array(place)))
                    .thenCompose(checked -> admission.appliedIndex())
                    .thenCompose(index -> {
                        IntConsumer add = place -> subscriber.subscribe(request.array(place), isPattern, index);
                        // With notifications, the wait to catch up has ended this connection's time slice, so subscribe
                        // in a later one.
                        return admission.wantsNotifications
                                ? forEachWord(session, request, 1, add)
                                : forEachName(session, request, add);
                    })
                    .thenApply(done -> CONFIRMED);
        };
    }

    /** The checks of one SUBSCRIBE or PSUBSCRIBE. */
    private static final class Admission {
        private final Session session;
        private final boolean isPattern;
        private int added;
        private boolean wantsNotifications;

        Admission(Session session, boolean isPattern) {
            this.session = session;
            this.isPattern = isPattern;
        }

        void check(byte[] word) {
            ByteString name = UnsafeByteOperations.unsafeWrap(word);
            requireLength(isPattern ? "pattern" : "channel", name, isPattern ? PATTERN_BYTES_MAX : CHANNEL_BYTES_MAX);
            added += session.subscriber().has(word, isPattern) ? 0 : 1;
            if (session.subscriber().count() + added > SUBSCRIPTIONS_MAX) {
                throw new CommandException("ERR a connection can have at most " + SUBSCRIPTIONS_MAX + " subscriptions");
            }
            Interest interest =
                    Interest.of(name, isPattern, session.port().node().databases());
            require(session, "subscribe", interest.needs());
            if (!interest.inPublications() && !broker(session).sendsNotifications()) {
                throw notificationsAreOff();
            }
            wantsNotifications |= interest.inNotifications() && broker(session).sendsNotifications();
        }

        /**
         * Returns the index after which changes are notified. The node first catches up if it can, so that a change
         * which is older than the subscription is not notified.
         */
        CompletableFuture<Long> appliedIndex() {
            if (!wantsNotifications) {
                return CompletableFuture.completedFuture(0L);
            }
            return session.port().catchUp().await().thenApply(isCurrent -> {
                long index = broker(session).appliedIndex();
                if (index < 0) {
                    throw new CommandException("TRYAGAIN this node is loading a snapshot");
                }
                return index;
            });
        }
    }

    private static Task.Job unsubscribe(Session session, Request request, boolean isPattern) {
        return () -> {
            Subscriber subscriber = session.subscriber();
            CompletableFuture<Void> ended = request.count() > 1
                    ? forEachName(session, request, place -> subscriber.unsubscribe(request.array(place), isPattern))
                    : session.repeatInTurns(() -> {
                        subscriber.unsubscribe(subscriber.first(isPattern), isPattern);
                        return subscriber.count(isPattern) == 0;
                    });
            return ended.thenApply(done -> CONFIRMED);
        };
    }

    private static Task inspect(Session session, Request request) {
        requireMember(session);
        return switch (request.word(1)) {
            case "numpat" -> {
                Command.requireCount(request, 2, 2);
                require(session, "pubsub", Rights.TO_READ_ALL);
                yield (Task.Job) () -> new SubscriptionReport(session).patternCount();
            }
            case "numsub" ->
                (Task.Job) () -> forEachWord(
                                session,
                                request,
                                2,
                                place -> require(session, "pubsub", visitor -> visitor.reads(request.bytes(place))))
                        .thenCompose(checked -> new SubscriptionReport(session).subscribers(request));
            case "channels" -> {
                Command.requireCount(request, 2, 3);
                ByteString pattern = request.count() == 3 ? request.bytes(2) : ByteString.copyFromUtf8("*");
                requireLength("pattern", pattern, PATTERN_BYTES_MAX);
                Glob glob = new Glob(pattern);
                require(session, "pubsub", visitor -> visitor.readsRange(Spans.ofPrefix(glob.prefix())));
                yield (Task.Job) () -> new SubscriptionReport(session).channels(glob);
            }
            default -> throw Command.unknownSubcommand(request);
        };
    }

    /** The value of the parameter notify-keyspace-events. */
    static String notifiedEvents(Session session) {
        return broker(session).sendsNotifications() ? EVENTS : "";
    }

    /** Libraries turn notifications on with CONFIG SET. That changes nothing, and succeeds if they are on already. */
    static Reply requestEvents(Session session, Request request) {
        if (request.count() != 4 || !request.word(2).equals("notify-keyspace-events")) {
            throw new CommandException(
                    "ERR CONFIG SET accepts only notify-keyspace-events; change other settings in the node's file");
        }
        boolean wantsNone = request.bytes(3).isEmpty();
        if (!broker(session).sendsNotifications()) {
            if (!wantsNone) {
                throw notificationsAreOff();
            }
        } else if (!ACCEPTED_EVENTS.matcher(request.shown(3)).matches()) {
            throw new CommandException("ERR notify-keyspace-events is always " + EVENTS
                    + ", unless the setting redis.keyspaceNotifications turns it off");
        }
        return Reply.OK;
    }

    private static CommandException notificationsAreOff() {
        return new CommandException(
                "ERR keyspace notifications are turned off by the setting redis.keyspaceNotifications");
    }
}
