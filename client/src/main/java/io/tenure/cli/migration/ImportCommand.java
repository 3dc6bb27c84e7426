package io.tenure.cli.migration;

import static io.tenure.cli.common.TransferFailure.reason;

import io.tenure.cli.common.Answers;
import io.tenure.cli.common.ExitCode;
import io.tenure.cli.common.Format;
import io.tenure.cli.common.InvalidInputException;
import io.tenure.cli.common.SizeLimits;
import io.tenure.cli.common.Subcommand;
import io.tenure.cli.common.UndoHint;
import io.tenure.cli.directory.DirectoryImport;
import io.tenure.cli.directory.ImportOptions;
import io.tenure.cli.keys.ValueFile;
import io.tenure.cli.terminal.InterruptNotice;
import io.tenure.cli.terminal.Progress;
import io.tenure.client.ClientOptions;
import io.tenure.client.DeniedException;
import io.tenure.client.TenureClient;
import io.tenure.client.TenureException;
import io.tenure.client.security.Credentials;
import io.tenure.command.FileNames;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Collection;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv import}: its options, reports and exit codes. */
@Command(
        name = "import",
        description = {
            "Write keys from an export, files, etcd, Consul or Redis.",
            "FILE has the output of 'kv export', 'etcdctl get --prefix -w json' or 'consul kv export'. A regular"
                    + " file is checked before anything is written. Existing keys are overwritten, and other keys"
                    + " remain. An import is not atomic, but it is safe to repeat. The command that undoes it is"
                    + " printed on standard error.",
            "With --dir, each file becomes a key, except hidden files. Only the differences are written, atomically if"
                    + " they fit one transaction."
        },
        footerHeading = Subcommand.EXAMPLES,
        footer = {
            "  kv import all.jsonl --dry-run",
            "  kv import all.jsonl",
            "  kv import --dir config/ --prefix app/ --prune",
            "  consul kv export | kv import --prefix consul/ -",
            "  etcdctl get --prefix '' -w json | kv import -",
            "  kv import --from-redis redis://cache:6379/0"
        })
public final class ImportCommand extends Subcommand {
    @Parameters(paramLabel = "FILE", arity = "0..1", description = "The file to read, or - for standard input.")
    private String file;

    @Mixin
    private ImportOptions files;

    @Option(
            names = "--from-redis",
            paramLabel = "URL",
            description = "Copy the strings of a running Redis with their TTLs, from"
                    + " redis://[USER@]HOST[:PORT][/DATABASE], or rediss:// for TLS. The password comes from the"
                    + " environment variable " + RedisUrl.PASSWORD_VARIABLE + ".")
    private String redisUrl;

    @Option(
            names = "--single-node",
            description = "Allow a node of a Redis Cluster, and copy only the keys of that node.")
    private boolean isSingleNode;

    @Option(
            names = "--allow-empty-values",
            description = "Accept output of etcdctl that has no values, although it looks like that of --keys-only.")
    private boolean allowsEmptyValues;

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            description = "Put this text before each key. With --from-redis, the default is the database's prefix"
                    + " in the setting redis.databases of the nodes.")
    private String prefix;

    @Option(names = "--dry-run", description = "Read the source and show what would change, but write nothing.")
    private boolean isDryRun;

    /** Null until the cluster has responded. */
    private Importer importer;
    /** Null until the copying begins. */
    private Source source;

    /** Null in a dry run, and until the cluster has responded. */
    private volatile UndoHint undo;

    @Override
    public Integer call() throws IOException {
        checkUsage();
        if (files.directory != null) {
            return new DirectoryImport(kv, prefix, files, isDryRun).run();
        }
        RedisUrl redis = redisUrl == null ? null : RedisUrl.parse(redisUrl);
        long startNanos = System.nanoTime();
        InterruptNotice notice = new InterruptNotice(
                kv.err(),
                () -> isDryRun
                        ? "nothing was imported"
                        : "some keys may have been imported, and it is safe to run the import again"
                                + (undo == null ? "" : undo.afterInterrupt()));
        try (notice;
                SeekableByteChannel channel = file == null || isStandardInput() ? null : ValueFile.open(file)) {
            int code = run(redis, channel);
            kv.recordWrite(mayHaveWritten());
            if (code == ExitCode.DONE) {
                printSummary((System.nanoTime() - startNanos) / 1_000_000);
            }
            if (mayHaveWritten()) {
                undo.print(importer.tookParts());
            }
            return code;
        } finally {
            if (undo != null) {
                undo.close();
            }
        }
    }

    private void checkUsage() {
        if (Stream.of(file, redisUrl, files.directory).filter(Objects::nonNull).count() != 1) {
            throw usageError("name one source: a FILE, - for standard input, --dir DIR, or --from-redis URL");
        }
        files.prepare(this, prefix, isDryRun);
        if (file != null && file.matches("(?is)rediss?://.*")) {
            throw usageError("put --from-redis before a Redis URL");
        }
        if (file != null && !file.isEmpty() && Files.isDirectory(FileNames.path(file))) {
            throw usageError(file + " is a directory; put --dir before it");
        }
        if (isSingleNode && redisUrl == null) {
            throw usageError("--single-node requires --from-redis");
        }
        if (isStandardInput() && kv.isInShell()) {
            throw usageError("'import -' is not available in the shell, which reads its commands from standard"
                    + " input; name a file");
        }
    }

    private boolean isStandardInput() {
        return ValueFile.STANDARD_INPUT.equals(file);
    }

    private int run(RedisUrl redis, SeekableByteChannel channel) {
        try (Progress progress = Progress.onStandardError(kv.err())) {
            ClientOptions withUsualTimeout = kv.client().options();
            Credentials credentials = kv.client().credentials();
            // A member that is down must not be waited for with the longer timeout.
            RedisPrefixes prefixes = redis == null ? null : RedisPrefixes.of(kv.client());
            TenureClient client = kv.clientForLongCommand();
            importer = new Importer(client, SizeLimits.of(withUsualTimeout, credentials), isDryRun);
            if (!isDryRun) {
                undo = new UndoHint(kv, client, UndoHint.Writes.UNRELATED_KEYS);
                importer.beforeEachWrite(undo::include);
            }
            if (redis != null) {
                copyRedis(redis, withUsualTimeout.timeout(), prefixes, progress);
            } else {
                source = channel == null ? json(kv.in(), true) : checked(channel, progress);
                importer.copy(source, progress);
            }
            return ExitCode.DONE;
        } catch (TenureException e) {
            kv.printError(reason(e));
            int code = stopped(false);
            return e instanceof DeniedException ? ExitCode.DENIED : code;
        } catch (IOException e) {
            if (importer == null) {
                kv.printError(e.getMessage());
                return stopped(false);
            }
            String name = isStandardInput() ? "standard input" : file;
            kv.err().println("kv: " + (name == null ? "" : name + ": ") + e.getMessage());
            for (Throwable unwritten : e.getSuppressed()) {
                kv.printError("the keys before that could not all be written: " + reason(unwritten));
            }
            return stopped(e instanceof InvalidInputException);
        }
    }

    private void copyRedis(RedisUrl url, Duration timeout, RedisPrefixes prefixes, Progress progress)
            throws IOException {
        try (RedisSource redis = new RedisSource(url, timeout)) {
            redis.open(kv.variable(RedisUrl.PASSWORD_VARIABLE), isSingleNode);
            String chosen = prefixes.choose(url.database(), prefix, this::note);
            redis.otherDatabases()
                    .forEach((number, count) -> note("database " + number + " of Redis has " + keys(count)
                            + "; to import that database too, " + prefixes.adviceFor(number, chosen)));
            source = new PrefixedSource(redis, chosen, false);
            importer.copy(source, progress);
        }
    }

    /** Checks a regular file and rewinds it. A pipe can be read only once. */
    private Source checked(SeekableByteChannel channel, Progress progress) throws IOException {
        InputStream in = Channels.newInputStream(channel);
        boolean isPipe = !Files.isRegularFile(FileNames.path(file));
        if (!isPipe) {
            long start = channel.position();
            importer.check(json(in, false), progress);
            channel.position(start);
        }
        return json(in, isPipe);
    }

    private Source json(InputStream in, boolean isPipe) throws IOException {
        JsonSource keys = new JsonSource(in, allowsEmptyValues);
        if (keys.hasNoBytes()) {
            throw new InvalidInputException("the input is empty, so the command that should write it may have failed");
        }
        return new PrefixedSource(keys, prefix == null ? "" : prefix, isPipe);
    }

    private void note(String text) {
        kv.err().println("kv: " + text);
    }

    private boolean mayHaveWritten() {
        return importer != null && importer.mayHaveWritten();
    }

    /** Reports how far a failed import came, and returns the exit code. */
    private int stopped(boolean isInvalid) {
        if (!mayHaveWritten()) {
            kv.err().println("kv: nothing was imported");
            return isInvalid ? ExitCode.REFUSED : ExitCode.NOT_DONE;
        }
        kv.err()
                .println("kv: the import is incomplete, after at least " + keys(importer.imported())
                        + "; it is safe to run it again");
        describeOverwrites("it may have overwritten").ifPresent(this::note);
        return isInvalid ? ExitCode.REFUSED : ExitCode.UNKNOWN;
    }

    private void printSummary(long elapsedMillis) {
        Collection<Skipped.Reason> skipped = source.skipped().reasons();
        if (importer.imported() == 0 && skipped.isEmpty()) {
            kv.err().println("kv: nothing was imported, because the source has no keys");
        }
        source.warning().ifPresent(warning -> note("warning: " + warning));
        Overwrites overwrites = importer.overwrites();
        if (overwrites.unchecked() > 0) {
            note("warning: the count of overwritten keys leaves out " + keys(overwrites.unchecked())
                    + " that could not be read; check your rights and 'kv health'");
        }
        if (kv.format() == Format.JSON) {
            Answers.printJson(kv.out(), json -> {
                json.writeNumberProperty("imported", importer.imported());
                json.writeObjectPropertyStart("skipped");
                for (Skipped.Reason reason : skipped) {
                    json.writeNumberProperty(reason.name(), reason.keys());
                }
                json.writeEndObject();
                json.writeNumberProperty("elapsedMillis", elapsedMillis);
                json.writeNumberProperty("overwritten", overwrites.existing());
                json.writeNumberProperty("different", overwrites.different());
                json.writeNumberProperty("unchecked", overwrites.unchecked());
                json.writeBooleanProperty("dryRun", isDryRun);
            });
            return;
        }
        if (isDryRun) {
            kv.out().println("would import " + keys(importer.imported()) + "; nothing was written");
        } else {
            kv.out().printf(Locale.ROOT, "imported %s in %.1f s%n", keys(importer.imported()), elapsedMillis / 1e3);
        }
        describeOverwrites(isDryRun ? "would overwrite" : "overwrote").ifPresent(kv.out()::println);
        for (Skipped.Reason reason : skipped) {
            kv.out()
                    .println("skipped " + keys(reason.keys()) + " " + reason.explanation()
                            + (reason.keys() == 1 ? ": " : ", such as ") + reason.example());
        }
    }

    private Optional<String> describeOverwrites(String verb) {
        Overwrites overwrites = importer.overwrites();
        if (overwrites.existing() == 0) {
            return Optional.empty();
        }
        return Optional.of(String.format(
                Locale.ROOT,
                "%s %,d existing %s; %,d had a different value%s",
                verb,
                overwrites.existing(),
                overwrites.existing() == 1 ? "key" : "keys",
                overwrites.different(),
                overwrites.example().map(key -> ", such as " + key).orElse("")));
    }

    private static String keys(long count) {
        return String.format(Locale.ROOT, count == 1 ? "%d key" : "%,d keys", count);
    }
}
