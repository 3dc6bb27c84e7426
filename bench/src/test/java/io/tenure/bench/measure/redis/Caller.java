package io.tenure.bench.measure.redis;

import io.tenure.api.redis.RespClient;
import io.tenure.bench.process.Await;
import io.tenure.history.Operation.Outcome;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;

/** Sends pipelines to one Redis port in a loop. It reconnects after a failure, but never retries a command. */
abstract class Caller implements Callable<Void> {
    private static final Duration AFTER_A_FAILURE = Duration.ofMillis(20);

    private final int port;
    private final AtomicLong successes = new AtomicLong();
    private volatile boolean isStopped;

    /**
     * The reply to a command.
     *
     * @param text the reply in the notation of {@link RespClient}, or null if the connection broke first
     */
    record Answer(String text, long invoke, long returned) {
        /** Returns whether the command took effect but its result was lost. */
        boolean isLost() {
            return text != null && text.startsWith("-UNKNOWN done");
        }

        Outcome outcome() {
            if (text == null || text.startsWith("-UNKNOWN")) {
                return Outcome.UNKNOWN;
            }
            if (text.startsWith("-CLUSTERDOWN") || text.startsWith("-TRYAGAIN") || text.startsWith("-MISCONF")) {
                return Outcome.FAIL;
            }
            if (text.startsWith("-")) {
                throw new AssertionError("unexpected error reply: " + text);
            }
            return Outcome.OK;
        }

        /** Returns the value of a GET, or null if the key was absent. */
        String value() {
            return text.equals("nil") ? null : text.substring(1, text.length() - 1);
        }
    }

    Caller(int port) {
        this.port = port;
    }

    /** The words of each command of the next pipeline. */
    abstract List<String[]> next();

    abstract void note(List<String[]> commands, List<Answer> answers);

    /** Sends the commands as one pipeline, and returns a response for each. */
    static List<Answer> exchange(RespClient client, List<String[]> commands) {
        StringBuilder bytes = new StringBuilder();
        commands.forEach(command -> bytes.append(RespClient.encode(command)));
        List<Answer> answers = new ArrayList<>();
        long invoke = System.nanoTime();
        try {
            client.send(bytes.toString());
            while (answers.size() < commands.size()) {
                answers.add(new Answer(client.read(), invoke, System.nanoTime()));
            }
        } catch (IOException e) {
            while (answers.size() < commands.size()) {
                answers.add(new Answer(null, invoke, System.nanoTime()));
            }
        }
        return answers;
    }

    @Override
    public Void call() throws InterruptedException {
        while (!isStopped) {
            try (RespClient client = new RespClient(port)) {
                converse(client);
            } catch (IOException e) {
                Await.pause(AFTER_A_FAILURE); // The connection failed, so nothing was sent.
            }
        }
        return null;
    }

    private void converse(RespClient client) {
        boolean isOpen = true;
        while (isOpen && !isStopped) {
            List<String[]> commands = next();
            List<Answer> answers = exchange(client, commands);
            note(commands, answers);
            if (answers.stream().allMatch(answer -> answer.outcome() == Outcome.OK)) {
                successes.incrementAndGet();
            }
            isOpen = answers.get(answers.size() - 1).text() != null;
        }
    }

    /** Returns the number of pipelines that completed without an error. Thread-safe. */
    long successes() {
        return successes.get();
    }

    /** Stops the client after its current pipeline. Thread-safe. */
    void stop() {
        isStopped = true;
    }
}
