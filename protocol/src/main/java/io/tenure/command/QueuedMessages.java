package io.tenure.command;

import io.tenure.protocol.OutputQueue;
import java.io.PrintWriter;
import java.io.Writer;
import java.time.Duration;

/** Standard error for a process that must go on while nobody reads it. Each flush queues one message. Thread-safe. */
public final class QueuedMessages extends Writer {
    private final PrintWriter target;
    private final OutputQueue queue;
    private final StringBuilder message = new StringBuilder();

    /** {@code program} begins the message about dropped messages. */
    public QueuedMessages(String program, PrintWriter target) {
        this.target = target;
        queue = new OutputQueue(
                "tenure-messages",
                count -> print(program + ": warning: " + count
                        + " messages were dropped, because standard error was not read" + System.lineSeparator()));
    }

    /** See {@link OutputQueue#keepThread}. */
    public void keepThread() {
        queue.keepThread();
    }

    @Override
    public synchronized void write(char[] chars, int offset, int length) {
        message.append(chars, offset, length);
    }

    @Override
    public synchronized void flush() {
        if (!message.isEmpty()) {
            String text = message.toString();
            message.setLength(0);
            queue.add(text.length(), false, () -> print(text));
        }
    }

    private void print(String text) {
        target.print(text);
        target.flush();
    }

    /** Waits up to two seconds until the messages are printed. This writer and its target stay usable. */
    @Override
    public void close() {
        flush();
        queue.awaitWritten(Duration.ofSeconds(2));
    }
}
