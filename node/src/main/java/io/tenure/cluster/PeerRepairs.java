package io.tenure.cluster;

import io.tenure.stage.Inbox;
import io.tenure.stage.Wakeable;
import java.util.function.Consumer;

/**
 * What damaged peers want of this node's files, on its way from the raft agent to the log stage, and what was read for them, on
 * its way back. Peers ask as much as they like: what finds no room is dropped, and asked again.
 */
public final class PeerRepairs {
    private static final int WAITING_MAX = 64;

    /**
     * A peer wants something.
     *
     * @param commitIndex this node's, before anything is read
     */
    public record Question(int peer, RepairMessage.Request request, long commitIndex) {}

    /** What a peer is to be sent. */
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
