package io.tenure.cli;

import io.tenure.client.RequestId;
import io.tenure.client.TenureClient;
import io.tenure.client.Transaction;
import io.tenure.client.WriteResult;
import java.io.IOException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** Sends a write for the first time, or again under the name that it had when its outcome was unknown. */
final class AskOption {
    private static final Pattern NAME = Pattern.compile("[1-9]\\d{0,17}\\.\\d{1,18}\\.[1-9]\\d{0,17}");

    @Option(
            names = "--ask",
            paramLabel = "NAME",
            description = "This very command ended as unknown, and told that name: it takes effect once in all.")
    private String name;

    static String advice(RequestId id) {
        return "to have it take effect once, repeat the command with --ask " + id.session() + '.' + id.birthIndex()
                + '.' + id.number();
    }

    WriteResult set(TenureClient client, String key, String value) throws IOException {
        if (name == null) {
            return client.set(key, value);
        }
        long[] parts = parts();
        return client.ask(new RequestId(parts[0], parts[1], parts[2], key, value));
    }

    WriteResult execute(TenureClient client, Transaction transaction) throws IOException {
        if (name == null) {
            return client.execute(transaction);
        }
        long[] parts = parts();
        return client.ask(new RequestId(parts[0], parts[1], parts[2], transaction));
    }

    private long[] parts() throws IOException {
        if (!NAME.matcher(name).matches()) {
            throw new IOException("'" + name
                    + "' is no name of a write; --ask wants the three numbers that kv told, as in 4294967297.1.1");
        }
        return Stream.of(name.split("\\.")).mapToLong(Long::parseLong).toArray();
    }
}
