package io.tenure.cli.keys;

import io.tenure.cli.common.AtOption;
import io.tenure.cli.common.ExitCode;
import io.tenure.cli.common.Format;
import io.tenure.cli.common.TimeConverter;
import io.tenure.cli.terminal.Progress;
import io.tenure.client.InvalidRequestException;
import io.tenure.client.KeyRange;
import io.tenure.client.ReadMode;
import io.tenure.client.ReadOptions;
import io.tenure.client.ReadResult;
import io.tenure.client.Versioned;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv get}. */
@Command(
        name = "get",
        description = {"Print the value of a key.", "An absent key prints an empty line, unless --require is given."},
        footerHeading = KeyCommand.EXAMPLES,
        footer = {
            "  kv get greeting",
            "  url=$(kv get --require config/url) || exit",
            "  kv get greeting --max-staleness 2s",
            "  kv get greeting --at 10m",
            "  kv get logo --raw > logo.png"
        })
public final class GetCommand extends KeyCommand {
    @Parameters(paramLabel = "KEY", description = "The key to read.")
    private String key;

    @Option(names = "--require", description = "Exit with code 4 if the key is absent.")
    private boolean isRequired;

    @Option(
            names = "--read",
            paramLabel = READ_MODES,
            description = {
                "Read mode. All modes except session are linearizable.",
                "lease (default): the leader serves the read.",
                "quorum: the leader first checks with a majority.",
                "follower: the nearest node serves the read after checking with the leader.",
                "session: the nearest node serves the read once it has all that this session has seen."
            })
    private ReadMode mode;

    @Option(
            names = "--max-staleness",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description = "Read from the nearest node if its data is at most this old, such as 2s.")
    private Duration maxStaleness;

    @Option(
            names = "--since",
            paramLabel = "INDEX",
            description = "With --read session: see all writes up to this log index (the index field of -o json).")
    private Long sessionIndex;

    @Option(
            names = "--revision",
            description = "Print the key's revision on a line before the value; 0 if the key is absent.")
    private boolean withRevision;

    @Option(
            names = "--raw",
            description = "Print the value's exact bytes, without a newline. With -o json, add valueBase64.")
    private boolean isRaw;

    @Mixin
    private Spelling spelling;

    @Mixin
    private AtOption at;

    @Override
    public Integer call() throws IOException {
        refuseReadModeWith(at, mode, maxStaleness);
        if (sessionIndex != null) {
            if (mode != ReadMode.SESSION || sessionIndex < 0) {
                throw usageError("--since requires --read session and a log index of 0 or more");
            }
            kv.client().continueSession(sessionIndex);
        }
        ReadOptions options = readOptions(mode, maxStaleness);
        boolean isPresent =
                (withRevision || isRaw || spelling.isHex() || at.isGiven()) ? printBytes(options) : printText(options);
        if (isRequired && !isPresent) {
            kv.err().println("kv: the key " + KeyAnswers.quote(key) + " is absent");
            return ExitCode.CONDITION_FAILED;
        }
        return ExitCode.DONE;
    }

    /** Returns whether the key is present. */
    private boolean printText(ReadOptions options) throws IOException {
        ReadResult result;
        try {
            result = kv.client().read(key, options);
        } catch (InvalidRequestException e) {
            if (kv.format() == Format.TEXT) {
                throw e;
            }
            // The value may not be text. If the request is invalid for another reason, this read is rejected too.
            return printBytes(options);
        }
        if (kv.format() == Format.JSON) {
            KeyAnswers.printReadAsJson(kv.out(), key, result, mode != null || maxStaleness != null);
            return result.value().isPresent();
        }
        if (result.value().isPresent() || !isRequired) {
            String value = result.value().orElse("");
            kv.out().println(kv.isInShell() ? answers(spelling).oneLine(key, value) : value);
        }
        if (maxStaleness != null && result.age().isPresent()) {
            kv.err()
                    .println("kv: read from node " + result.node() + ", at most "
                            + result.age().get().toMillis() + " ms old");
        }
        return result.value().isPresent();
    }

    /** Returns whether the key is present. */
    private boolean printBytes(ReadOptions options) throws IOException {
        Versioned found = readBytes(options);
        boolean isText = kv.format() == Format.TEXT;
        if (isText && isRequired && !found.isPresent()) {
            return false;
        }
        if (withRevision && isText) {
            kv.out().println(found.revision());
        }
        if (isRaw && isText) {
            found.bytes().ifPresent(kv.out().stream()::writeBytes);
        } else if (isRaw) {
            answers(spelling).printRawJson(key, found);
        } else if (kv.isInShell()) {
            answers(spelling).print(key, found);
        } else {
            answers(spelling).printAlone(key, found);
        }
        return found.isPresent();
    }

    private Versioned readBytes(ReadOptions options) throws IOException {
        byte[] keyBytes = spelling.bytes(key);
        if (at.isGiven()) {
            try (Progress progress = Progress.onStandardError(kv.err())) {
                return at.resolve(kv.client(), KeyRange.key(keyBytes), kv.err(), progress)
                        .readBytes(keyBytes);
            }
        }
        return kv.client().readAllBytes(List.of(keyBytes), options).get(0);
    }
}
