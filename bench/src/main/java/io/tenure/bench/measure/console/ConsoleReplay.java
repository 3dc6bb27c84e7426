package io.tenure.bench.measure.console;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * Sends the requests of open consoles. Half of them show the overview, and half a live page of keys with one key open.
 */
final class ConsoleReplay implements AutoCloseable {
    private record Poll(String target, int pauseMillis) {}

    private static final List<Poll> OVERVIEW = List.of(
            new Poll("/whoami", 10_000), new Poll("/cluster", 1_000), new Poll("/cluster/traffic?seconds=60", 2_000));
    private static final List<Poll> KEYS = List.of(
            new Poll("/whoami", 10_000),
            new Poll("/cluster", 2_000),
            new Poll("/keys?limit=50&delimiters=/:&keysOnly", 2_000),
            new Poll("/keys?limit=50&delimiters=/:&valueBytesMax=200", 2_000),
            new Poll("/ttl?key=open", 2_000));

    private final ScheduledExecutorService threads;
    private final List<Future<?>> polls = new ArrayList<>();
    private final LongAdder responses = new LongAdder();
    private volatile boolean isOpen;

    /**
     * The consoles use these ports of the loopback address in turn. They send nothing until {@link #setOpen} is called.
     */
    ConsoleReplay(int consoles, List<Integer> ports) {
        threads = Executors.newScheduledThreadPool(consoles);
        for (int console = 0; console < consoles; console++) {
            for (Poll poll : console % 2 == 0 ? OVERVIEW : KEYS) {
                URI uri = URI.create("http://127.0.0.1:" + ports.get(console % ports.size()) + poll.target());
                polls.add(threads.scheduleWithFixedDelay(
                        () -> get(uri),
                        (long) poll.pauseMillis() * console / consoles,
                        poll.pauseMillis(),
                        TimeUnit.MILLISECONDS));
            }
        }
    }

    void setOpen(boolean open) {
        isOpen = open;
    }

    private void get(URI uri) {
        if (isOpen) {
            try (InputStream body = uri.toURL().openStream()) {
                body.transferTo(OutputStream.nullOutputStream());
                responses.increment();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Returns the number of responses so far, or throws if a request has failed. */
    long responses() throws InterruptedException, ExecutionException {
        for (Future<?> poll : polls) {
            if (poll.isDone()) {
                poll.get();
            }
        }
        return responses.sum();
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
