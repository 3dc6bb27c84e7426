package io.tenure.api.redis.pubsub;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.OrderedMessages;
import io.tenure.protocol.proto.PubSubAnswer;
import io.tenure.protocol.proto.PubSubNote;
import io.tenure.protocol.proto.SubscriptionQuery;
import io.tenure.stage.Clock;
import io.tenure.stage.Stage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Sends notes to the connected members, and collects their answers for a limited time. Confined to the network thread.
 */
final class Members {
    /**
     * How long to wait for the members' answers. It is longer than a round trip between regions, and well within the
     * default of redis.timeoutMillis.
     */
    private static final long ANSWER_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

    private record Question(
            long deadlineNanos,
            Set<Integer> awaited,
            Map<Integer, PubSubAnswer> answers,
            Consumer<Map<Integer, PubSubAnswer>> then) {}

    private final int self;
    private final Clock clock;
    private final ClusterPubSub.Peers peers;
    private final Consumer<PubSubNote> toSelf;
    private final Set<Integer> connected = new TreeSet<>();

    /** The peers that have missed a deadline and have not answered since. Nobody waits for them. */
    private final Set<Integer> silent = new HashSet<>();

    /** The open requests to members, by number, oldest first. */
    private final Map<Long, Question> questions = new LinkedHashMap<>();

    private long lastQuestion;

    Members(int self, Clock clock, ClusterPubSub.Peers peers, Consumer<PubSubNote> toSelf) {
        this.self = self;
        this.clock = clock;
        this.peers = peers;
        this.toSelf = toSelf;
        // Start numbering at the clock, so that a late answer from before a restart matches no new request.
        lastQuestion = clock.nanoTime();
    }

    void onConnected(int peer) {
        connected.add(peer);
        silent.remove(peer);
    }

    void onDisconnected(int peer) {
        connected.remove(peer);
        silent.remove(peer);
        List.copyOf(questions.keySet()).forEach(number -> stopAwaiting(number, peer));
    }

    /** Sends a heartbeat, or the end of a term, to all members including this one. */
    void announce(OrderedMessages empty) {
        PubSubNote note = PubSubNote.newBuilder().setOrdered(empty).build();
        sendToPeers(note);
        toSelf.accept(note);
    }

    /**
     * Sends messages to all members including this one. {@code then} gets the answers by node ID, possibly within this
     * call.
     */
    void publish(OrderedMessages messages, Consumer<Map<Integer, PubSubAnswer>> then) {
        Set<Integer> awaited = new HashSet<>(connected);
        awaited.removeAll(silent);
        awaited.add(self);
        toSelf.accept(ask(PubSubNote.newBuilder().setOrdered(messages), awaited, then));
    }

    /** Like {@link #publish}, but it asks only the other members. */
    void query(SubscriptionQuery query, Consumer<Map<Integer, PubSubAnswer>> then) {
        Set<Integer> awaited = new HashSet<>(connected);
        awaited.removeAll(silent);
        awaited.add(self);
        stopAwaiting(ask(PubSubNote.newBuilder().setQuery(query), awaited, then).getQuestion(), self);
    }

    private PubSubNote ask(
            PubSubNote.Builder content, Set<Integer> awaited, Consumer<Map<Integer, PubSubAnswer>> then) {
        PubSubNote note = content.setQuestion(++lastQuestion).build();
        questions.put(lastQuestion, new Question(clock.nanoTime() + ANSWER_NANOS_MAX, awaited, new HashMap<>(), then));
        sendToPeers(note);
        return note;
    }

    private void sendToPeers(PubSubNote note) {
        if (!connected.isEmpty()) {
            ByteString encoded = note.toByteString();
            connected.forEach(peer -> peers.send(peer, encoded));
        }
    }

    void answer(int member, long question, PubSubAnswer answer) {
        PubSubNote note =
                PubSubNote.newBuilder().setQuestion(question).setAnswer(answer).build();
        if (member == self) {
            toSelf.accept(note);
        } else if (connected.contains(member)) {
            peers.send(member, note.toByteString());
        }
    }

    void onAnswer(int member, long number, PubSubAnswer answer) {
        silent.remove(member);
        Question question = questions.get(number);
        if (question != null) {
            question.answers.put(member, answer);
            stopAwaiting(number, member);
        }
    }

    private void stopAwaiting(long number, int member) {
        Question question = questions.get(number);
        if (question.awaited.remove(member) && question.awaited.isEmpty()) {
            questions.remove(number);
            question.then.accept(question.answers);
        }
    }

    /** Ends the questions whose time is up, with the answers that they have. */
    void expire() {
        while (!questions.isEmpty() && clock.nanoTime() - wakeAtNanos() >= 0) {
            Question overdue = questions.remove(questions.keySet().iterator().next());
            silent.addAll(overdue.awaited);
            overdue.then.accept(overdue.answers);
        }
    }

    long wakeAtNanos() {
        return questions.isEmpty() ? Stage.NEVER : questions.values().iterator().next().deadlineNanos;
    }
}
