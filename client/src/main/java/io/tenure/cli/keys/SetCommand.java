package io.tenure.cli.keys;

import io.tenure.cli.common.ExitCode;
import io.tenure.cli.common.TimeConverter;
import io.tenure.client.Step;
import io.tenure.client.WriteResult;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv set}. */
@Command(
        name = "set",
        description = {"Set a key to a value.", "The command returns once a majority has synced the write to disk."},
        footerHeading = KeyCommand.EXAMPLES,
        footer = {
            "  kv set greeting hello",
            "  kv set session/42 ann --ttl 30m",
            "  kv set owner ann --if-absent",
            "  kv set logo --raw --file logo.png",
            "%nIf the key or value may begin with a dash, write: kv set -- KEY VALUE"
        })
public final class SetCommand extends KeyCommand {
    @Parameters(index = "0", paramLabel = "KEY", description = "At most 4096 bytes of UTF-8.")
    private String key;

    @Parameters(
            index = "1",
            paramLabel = "VALUE",
            arity = "0..1",
            description = "At most 1.5 MiB of UTF-8, unless the nodes allow more. It is stored exactly as given.")
    private String value;

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "Read the value from this file, including any final newline. Use - for standard input.")
    private String file;

    @Option(names = "--raw", description = "Allow any bytes in the file, not only UTF-8.")
    private boolean isRaw;

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description = "Expire the key after this time, such as 30s, 12h or 7d (default: never).")
    private Duration timeToLive;

    @Mixin
    private ConditionOptions conditions;

    @Mixin
    private Spelling spelling;

    @Mixin
    private AskOption ask;

    @Override
    public Integer call() throws IOException {
        checkSourceOfValue();
        byte[] keyBytes = spelling.bytes(key);
        byte[] valueBytes =
                file == null ? spelling.bytes(value) : ValueFile.read(file, kv.in(), isRaw || spelling.isHex());
        TypedTransaction typed = new TypedTransaction(spelling).when(key, conditions);
        Optional<String> keyText = Spelling.text(keyBytes);
        Optional<String> valueText = Spelling.text(valueBytes);
        if (!typed.conditionKeys.isEmpty() || timeToLive != null || keyText.isEmpty() || valueText.isEmpty()) {
            Step step = Step.set(keyBytes, valueBytes);
            return transact(
                    typed.then("set", key, timeToLive == null ? step : step.expiringIn(timeToLive)),
                    ask,
                    KeyAnswers.Lines.ONE_FOR_ALL);
        }
        WriteResult result = ask.set(kv.client(), keyText.get(), valueText.get());
        kv.recordWrite(true);
        KeyAnswers.printWritten(kv.out(), kv.format(), key, result);
        return ExitCode.DONE;
    }

    private void checkSourceOfValue() throws IOException {
        if ((value == null) == (file == null)) {
            throw usageError(
                    value == null ? "either VALUE or --file FILE is required" : "VALUE cannot be combined with --file");
        }
        if (isRaw && file == null) {
            throw usageError("--raw applies only to --file FILE; to type a value of any bytes, use --hex");
        }
        if (kv.isInShell() && ValueFile.STANDARD_INPUT.equals(file)) {
            throw new IOException("the shell reads commands from standard input, so --file needs a file name");
        }
    }
}
