package io.tenure.cli;

import io.tenure.client.TenureClient;
import io.tenure.command.CommandOutput;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The result of running {@code kv} in this process. */
public record KvRun(int exitCode, String out, String err) {
    /** Runs kv with this standard input, and calls {@code beforeOutput} whenever it writes to standard output. */
    static KvRun of(String addresses, String input, Runnable beforeOutput, List<String> words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] bytes, int offset, int length) {
                beforeOutput.run();
                super.write(bytes, offset, length);
            }
        };
        StringWriter err = new StringWriter();
        int exitCode = Kv.run(
                Map.of("TENURE_CLUSTER", addresses),
                new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
                new CommandOutput(out),
                new PrintWriter(err, true),
                Stream.concat(words.contains("--timeout") ? Stream.empty() : Stream.of("--timeout=60s"), words.stream())
                        .toArray(String[]::new));
        return new KvRun(exitCode, out.toString(StandardCharsets.UTF_8), err.toString());
    }

    /** Runs kv against the cluster of {@code client}, with that client's timeout and certificate. */
    public static KvRun of(TenureClient client, String... words) {
        return of(client, new byte[0], words);
    }

    /** The same with this standard input. */
    public static KvRun of(TenureClient client, byte[] input, String... words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        StringWriter err = new StringWriter();
        List<String> all = new ArrayList<>(List.of(words));
        int end = all.contains("--") ? all.indexOf("--") : all.size();
        all.add(end, "--timeout=" + client.options().timeout().toMillis() + "ms");
        all.add(end, "--cluster=" + String.join(",", client.options().addresses()));
        Map<String, String> environment = new HashMap<>();
        client.credentials().ca().ifPresent(file -> environment.put("TENURE_CA", file.toString()));
        client.credentials().certificate().ifPresent(file -> environment.put("TENURE_CERT", file.toString()));
        client.credentials().key().ifPresent(file -> environment.put("TENURE_KEY", file.toString()));
        int exitCode = Kv.run(
                environment,
                new ByteArrayInputStream(input),
                new CommandOutput(out),
                new PrintWriter(err, true),
                all.toArray(String[]::new));
        return new KvRun(exitCode, out.toString(StandardCharsets.UTF_8), err.toString());
    }
}
