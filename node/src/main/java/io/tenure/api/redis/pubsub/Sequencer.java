package io.tenure.api.redis.pubsub;

import io.tenure.gateway.ClientConnection;
import io.tenure.model.status.LedTerm;
import io.tenure.protocol.PublishParts;
import io.tenure.protocol.proto.ChannelMessage;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.OrderedMessages;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.PubSubAnswer;
import io.tenure.stage.TurnBudget;
import io.tenure.stage.Wakeable;
import io.tenure.transport.ClientMemory;
import io.tenure.transport.Network;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Runs on the leader, numbers pub/sub messages and sends them to all members. Requests leave in the order in which the
 * Raft agent has taken them. That is the order of the log, and it also places the requests that only read, whose
 * results may come late. Confined to the network thread.
 */
final class Sequencer {
    private static final int REQUEST_BYTES = 1024;

    private final Members members;
    private final ClientMemory memory;
    private final LongSupplier usersVersion;
    private final Wakeable wakeup;
    private final TurnBudget budget;
    private final ArrayDeque<Request> unsent = new ArrayDeque<>();

    /**
     * The sent requests that wait for their receiver counts. They keep their order, so that a retry, which has no
     * counts, does not overtake its first copy.
     */
    private final ArrayDeque<Request> sent = new ArrayDeque<>();

    private long heldBytes;
    private boolean isClosed;
    private long term = LedTerm.NONE.term();
    private long sequence;

    /** Whether the end of the term has yet to be announced. */
    private boolean isOpen;

    /** Whether a transaction of this term may commit without its messages being sent. */
    private boolean mayLackMessages;

    Sequencer(Network network, Members members, LongSupplier usersVersion, Wakeable wakeup) {
        this.members = members;
        this.usersVersion = usersVersion;
        this.wakeup = wakeup;
        memory = network.memory();
        budget = new TurnBudget(network.clock());
    }

    /** As {@code PublishHost.begin}. */
    ClientConnection begin(List<ChannelMessage> messages, Consumer<ClientReply> onReply) {
        Request request = new Request(messages, onReply);
        request.hold(REQUEST_BYTES + PublishParts.bytesOf(messages));
        return request;
    }

    long heldBytes() {
        return heldBytes;
    }

    /** Whether this leader has announced the end of its term, and has responded to all requests. */
    boolean isIdle() {
        return !isOpen && heldBytes == 0;
    }

    /** Gives back the memory of the requests that will never end. */
    void close() {
        isClosed = true;
        memory.addShared(-heldBytes);
    }

    /** Returns whether more work is due at once. */
    boolean turn(LedTerm led) {
        if (led.term() > term) {
            term = led.term();
            sequence = 0;
            isOpen = true;
            mayLackMessages = false;
            heartbeat();
        }
        budget.beginTurn();
        while (!budget.isSpent() && !unsent.isEmpty() && unsent.element().result != null) {
            if (!sendMore(unsent.element())) {
                sent.add(unsent.remove());
            }
            if (led.isOver() && mayLackMessages) {
                endTerm();
            }
        }
        while (!budget.isSpent() && !sent.isEmpty() && sent.element().openQuestions == 0) {
            budget.spend(sent.element().bytes);
            sent.remove().respond();
        }
        if (led.isOver() && unsent.isEmpty()) {
            endTerm();
        }
        return budget.isSpent();
    }

    /** Ends this leader's term, after which no more messages are sent in it. */
    private void endTerm() {
        if (isOpen) {
            isOpen = false;
            members.announce(position()
                    .setEnd(mayLackMessages ? OrderedMessages.End.INCOMPLETE : OrderedMessages.End.COMPLETE)
                    .build());
        }
    }

    /** Tells all members the latest number, so that they notice a lost message even if none follows it. */
    void heartbeat() {
        if (isOpen) {
            members.announce(position().build());
        }
    }

    private OrderedMessages.Builder position() {
        return OrderedMessages.newBuilder().setTerm(term).setSequence(sequence);
    }

    /** Returns false if the request has nothing more to send. */
    private boolean sendMore(Request request) {
        ClientReply result = request.result;
        mayLackMessages |= result.getOutcome() == Outcome.UNKNOWN;
        if (!publishes(result) || request.isSent()) {
            return false;
        }
        // Allow term + 1, which a result carries if the leader stepped down right after the commit.
        if (!isOpen || result.getTerm() < term || result.getTerm() > term + 1) {
            mayLackMessages = true;
            if (!result.hasTransaction() && request.sentCount == 0) {
                request.result = result.toBuilder()
                        .setOutcome(Outcome.NOT_LEADER)
                        .setLeaderId(-1)
                        .build();
            }
            return false;
        }
        int first = request.sentCount;
        int bytes = 0;
        while (!request.isSent() && bytes < TurnBudget.STEP_BYTES) {
            bytes += PublishParts.bytesOf(request.messages.get(request.sentCount++));
        }
        budget.spend((long) REQUEST_BYTES + bytes);
        List<ChannelMessage> messages = request.messages.subList(first, request.sentCount);
        sequence += messages.size();
        request.openQuestions++;
        members.publish(
                position()
                        .addAllMessages(messages)
                        .setUsersVersion(usersVersion.getAsLong())
                        .build(),
                answers -> request.count(first, messages.size(), answers));
        return true;
    }

    private static boolean publishes(ClientReply result) {
        // A result without a time belongs to a retry (see client.proto), which must not publish its messages again.
        boolean isFoundInLog = result.getTransaction().getTimeMillis() == 0;
        return result.getOutcome() == Outcome.DONE
                && (!result.hasTransaction() || (result.getTransaction().getHeld() && !isFoundInLog));
    }

    private final class Request implements ClientConnection {
        private final List<ChannelMessage> messages;
        private final Consumer<ClientReply> onReply;
        private final int[] receivers;
        private long bytes;
        private boolean isQueued;

        /** Null until the gateway has the result of the transaction, or has confirmed that this node leads. */
        private ClientReply result;

        private int sentCount;
        private int openQuestions;

        Request(List<ChannelMessage> messages, Consumer<ClientReply> onReply) {
            this.messages = messages;
            this.onReply = onReply;
            receivers = new int[messages.size()];
        }

        @Override
        public void onQueued() {
            isQueued = true;
            unsent.add(this);
        }

        @Override
        public void send(ClientReply reply) {
            result = reply;
            hold(reply.getSerializedSize());
            if (isQueued) {
                wakeup.wake();
            } else {
                respond();
            }
        }

        boolean isSent() {
            return sentCount == messages.size();
        }

        void hold(long more) {
            bytes += more;
            heldBytes += more;
            memory.addShared(isClosed ? 0 : more);
        }

        void count(int first, int count, Map<Integer, PubSubAnswer> answers) {
            answers.forEach((member, answer) -> {
                for (int i = 0; i < Math.min(count, answer.getCountsCount()); i++) {
                    ChannelMessage message = messages.get(first + i);
                    if (!message.hasCountedNode() || message.getCountedNode() == member) {
                        receivers[first + i] += answer.getCounts(i);
                    }
                }
            });
            openQuestions--;
            wakeup.wake();
        }

        void respond() {
            hold(-bytes);
            ClientReply.Builder reply = result.toBuilder();
            if (isSent()) {
                Arrays.stream(receivers).forEach(reply::addReceivers);
            }
            onReply.accept(reply.build());
        }
    }
}
