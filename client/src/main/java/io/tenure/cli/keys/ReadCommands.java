package io.tenure.cli.keys;

import io.tenure.cli.common.Answers;
import io.tenure.cli.common.ExitCode;
import io.tenure.cli.common.Format;
import io.tenure.client.ReadMode;
import io.tenure.client.ReadOptions;
import io.tenure.client.Step;
import io.tenure.client.StepResult;
import io.tenure.client.Transaction;
import io.tenure.protocol.LeaseKeys;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv mget} and {@code kv ttl}. */
public final class ReadCommands {
    private ReadCommands() {}

    @Command(
            name = "mget",
            description = {
                "Print the values of up to 10000 keys, read atomically.",
                "Each value is one line, which is empty for an absent key. A value that contains control characters is"
                        + " escaped as in scan."
            },
            footerHeading = KeyCommand.EXAMPLES,
            footer = {"  kv mget host port", "  kv mget host port -o json"})
    public static final class GetMany extends KeyCommand {
        @Parameters(paramLabel = "KEY", arity = "1..*", description = "The keys to read.")
        private List<String> keys;

        @Option(names = "--read", paramLabel = READ_MODES, description = "Read mode; see 'kv help get'.")
        private ReadMode mode;

        @Mixin
        private Spelling spelling;

        @Override
        public Integer call() throws IOException {
            List<byte[]> bytes = new ArrayList<>();
            for (String key : keys) {
                bytes.add(spelling.bytes(key));
            }
            ReadOptions options = readOptions(mode, null);
            answers(spelling).print(keys, kv.client().readAllBytes(bytes, options));
            return ExitCode.DONE;
        }
    }

    @Command(
            name = "ttl",
            description = {
                "Print the remaining TTL of a key in milliseconds.",
                "It prints -1 if the key never expires, and -2 if the key is absent. For a key"
                        + " with an etcd lease, it prints the TTL of that lease, and names it on standard error."
            },
            footerHeading = KeyCommand.EXAMPLES,
            footer = "  kv ttl session/42")
    public static final class TimeToLive extends KeyCommand {
        @Parameters(paramLabel = "KEY", description = "The key to inspect.")
        private String key;

        @Mixin
        private Spelling spelling;

        @Override
        public Integer call() throws IOException {
            StepResult found = kv.client()
                    .execute(Transaction.of(Step.get(spelling.bytes(key))))
                    .steps()
                    .get(0);
            long millis = found.timeToLive().map(Duration::toMillis).orElse(found.revision() == 0 ? -2L : -1L);
            if (kv.format() == Format.JSON) {
                Answers.printJson(kv.out(), json -> {
                    json.writeNumberProperty("ttlMillis", millis);
                    KeyAnswers.writeLease(json, found.lease());
                });
            } else {
                kv.out().println(millis);
                found.lease()
                        .ifPresent(id ->
                                kv.err().println("kv: the key lives as long as the etcd lease " + LeaseKeys.hex(id)));
            }
            return ExitCode.DONE;
        }
    }
}
