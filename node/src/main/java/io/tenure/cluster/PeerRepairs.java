package io.tenure.cluster;

import io.tenure.stage.Inbox;
import io.tenure.stage.Wakeable;
import java.util.function.Consumer;

/**
 * Carries the repair requests of peers from the Raft agent to the log stage, and the replies back. The queues are
 * bounded: what does not fit is dropped, and the peer retries.
 */
public final class PeerRepairs {
    private static final int WAITING_MAX = 64;

    /** A peer's request, with this node's commit index from before any file is read. */
    public record Question(int peer, RepairMessage.Request request, long commitIndex) {}

    /** A reply to send to a peer. */
    public record Answer(int peer, RepairMessage.Reply reply) {}

    private final Inbox<Question> questions;
    private final Inbox<Answer> answers;

    public PeerRepairs(Wakeable logStage, Wakeable raftAgent) {
        this.questions = new Inbox<>(WAITING_MAX, logStage);
        this.answers = new Inbox<>(WAITING_MAX, raftAgent);
    }

    /** Queues a request for the log stage. */
    public void ask(Question question) {
        questions.offer(question);
    }

    /** Passes the queued requests to the log stage, and returns their number. */
    public int drainQuestions(Consumer<Question> reader) {
        return questions.drain(reader, WAITING_MAX);
    }

    /** Queues a reply. Any thread may call it. */
    public void answer(Answer answer) {
        answers.offer(answer);
    }

    /** Passes the queued replies to the Raft agent. */
    public void drainAnswers(Consumer<Answer> sender) {
        answers.drain(sender, WAITING_MAX);
    }
}
