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

    /** Asks the log stage. */
    public void ask(Question question) {
        questions.offer(question);
    }

    /** Hands the log stage what was asked; returns how much. */
    public int drainQuestions(Consumer<Question> reader) {
        return questions.drain(reader, WAITING_MAX);
    }

    /** Answers from any thread. */
    public void answer(Answer answer) {
        answers.offer(answer);
    }

    /** Hands the raft agent what was read. */
    public void drainAnswers(Consumer<Answer> sender) {
        answers.drain(sender, WAITING_MAX);
    }
}
