package io.tenure.cli;

import io.tenure.command.CommandOutput;
import io.tenure.transport.Await;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Runs {@code kv} on a thread of this process, until it ends or is closed. */
public final class RunningKv implements AutoCloseable {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final StringWriter err;
    private final FutureTask<Integer> run;
    private final Thread thread;

    /** The thread of kv calls {@code onMessage} with each text that it writes to standard error. */
    public RunningKv(String addresses, Consumer<String> onMessage, List<String> words) {
        err = new StringWriter() {
            @Override
            public void write(String text, int offset, int length) {
                super.write(text, offset, length);
                onMessage.accept(text);
            }
        };
        run = new FutureTask<>(() -> Kv.run(
                Map.of("TENURE_CLUSTER", addresses),
                InputStream.nullInputStream(),
                new CommandOutput(out),
                new PrintWriter(err, true),
                words.toArray(String[]::new)));
        thread = new Thread(run);
        thread.start();
    }

    public void awaitMessage(String text) {
        Await.until(text, err::toString, all -> all.contains(text));
    }

    void awaitOutput(String text) {
        Await.until(text, () -> out.toString(StandardCharsets.UTF_8), all -> all.contains(text));
    }

    KvRun result() throws Exception {
        return new KvRun(run.get(Await.TIMEOUT_MILLIS, TimeUnit.MILLISECONDS), "", err.toString());
    }

    @Override
    public void close() {
        thread.interrupt();
        Await.until("the end of kv", run::isDone);
    }
}
