package io.tenure.cli.keys;

import io.tenure.client.RequestId;
import io.tenure.client.TenureClient;
import io.tenure.client.Transaction;
import io.tenure.client.WriteResult;
import java.io.IOException;
import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** Sends a write, or retries one whose outcome was unknown under its original request ID. */
public final class AskOption {
    private static final Pattern NAME = Pattern.compile("[1-9]\\d{0,18}\\.\\d{1,19}\\.[1-9]\\d{0,18}(\\.\\d{1,19})?");

    @Option(
            names = "--ask",
            paramLabel = "REQUEST_ID",
            description =
                    "Retry a write whose outcome was unknown. Repeat the command with the request ID that it printed;"
                            + " the write is applied at most once.")
    private String name;

    public static String advice(RequestId id) {
        return "to retry without applying the write twice, repeat the command with --ask " + id.session() + '.'
                + id.birthIndex() + '.' + id.number() + (id.foundingId() == 0 ? "" : "." + id.foundingId());
    }

    WriteResult set(TenureClient client, String key, String value) throws IOException {
        if (name == null) {
            return client.set(key, value);
        }
        long[] parts = parts();
        return client.ask(new RequestId(parts[0], parts[1], parts[2], key, value).withFoundingId(parts[3]));
    }

    WriteResult execute(TenureClient client, Transaction transaction) throws IOException {
        if (name == null) {
            return client.execute(transaction);
        }
        long[] parts = parts();
        return client.ask(new RequestId(parts[0], parts[1], parts[2], transaction).withFoundingId(parts[3]));
    }

    private long[] parts() throws IOException {
        if (!NAME.matcher(name).matches()
                || Stream.of(name.split("\\.")).anyMatch(part -> Long.parseUnsignedLong(part) < 0)) {
            throw new IOException("'" + name
                    + "' is not a request ID; --ask needs the numbers that kv printed, such as 4294967297.1.1");
        }
        return Arrays.copyOf(
                Stream.of(name.split("\\.")).mapToLong(Long::parseLong).toArray(), 4);
    }
}
