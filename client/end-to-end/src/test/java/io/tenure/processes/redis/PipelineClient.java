package io.tenure.processes.redis;

import io.tenure.api.redis.RespClient;
import io.tenure.bench.harness.process.Await;
import io.tenure.history.Operation.Outcome;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;

/** Sends pipelines to one Redis port in a loop. It reconnects after a failure, but never retries a command. */
abstract class PipelineClient implements Callable<Void> {
    private static final Duration AFTER_A_FAILURE = Duration.ofMillis(20);

    private final int port;
    private final AtomicLong successes = new AtomicLong();
    private volatile boolean isStopped;

    /**
     * The reply to a command.
     *
     * @param text the reply in the notation of {@link RespClient}, or null if the connection broke first
     */
    record RecordedReply(String text, long invoke, long returned) {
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

    PipelineClient(int port) {
        this.port = port;
    }

    /** The words of each command of the next pipeline. */
    abstract List<String[]> next();

    abstract void record(List<String[]> commands, List<RecordedReply> responses);

    /** Sends the commands as one pipeline, and returns a response for each. */
    static List<RecordedReply> exchange(RespClient client, List<String[]> commands) {
        StringBuilder bytes = new StringBuilder();
        commands.forEach(command -> bytes.append(RespClient.encode(command)));
        List<RecordedReply> responses = new ArrayList<>();
        long invoke = System.nanoTime();
        try {
            client.send(bytes.toString());
            while (responses.size() < commands.size()) {
                responses.add(new RecordedReply(client.read(), invoke, System.nanoTime()));
            }
        } catch (IOException e) {
            while (responses.size() < commands.size()) {
                responses.add(new RecordedReply(null, invoke, System.nanoTime()));
            }
        }
        return responses;
    }

    @Override
    public Void call() throws InterruptedException {
        while (!isStopped) {
            try (RespClient client = new RespClient(port)) {
                sendUntilClosed(client);
            } catch (IOException e) {
                Await.pause(AFTER_A_FAILURE); // The connection failed, so nothing was sent.
            }
        }
        return null;
    }

    private void sendUntilClosed(RespClient client) {
        boolean isOpen = true;
        while (isOpen && !isStopped) {
            List<String[]> commands = next();
            List<RecordedReply> responses = exchange(client, commands);
            record(commands, responses);
            if (responses.stream().allMatch(response -> response.outcome() == Outcome.OK)) {
                successes.incrementAndGet();
            }
            isOpen = responses.get(responses.size() - 1).text() != null;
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
