package io.tenure.cli.directory;

import io.tenure.client.Changes;
import io.tenure.client.ClientOptions;
import io.tenure.client.InvalidRequestException;
import io.tenure.client.KeyRange;
import io.tenure.client.NotDoneException;
import io.tenure.client.TenureClient;
import io.tenure.client.Watch;
import io.tenure.protocol.HostPort;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The node process that has served an export's last state. A process cannot lose what it has applied, so its later
 * states continue the history of the files. The file {@code ..kv/witness} names it. A missing or torn file only costs a
 * read of the past, so it is not synced.
 */
final class ExportWitness {
    private static final Pattern LINE = Pattern.compile("(\\d+ [0-9a-f]{16}) ([0-9a-f]{16}) (\\S+)\n");
    private static final int CONNECT_MILLIS_MAX = 2_000;

    private final TenureClient client;
    private final KeyRange range;
    private final Path file;

    /** Null if no process is known. */
    private Changes.Source process;

    ExportWitness(TenureClient client, KeyRange range, Path state) {
        this.client = client;
        this.range = range;
        file = state.resolve("witness");
    }

    /** Ignores the witness of another position, because kv 0.5.0 may have exported another cluster since. */
    void load(String position) throws IOException {
        Matcher line = LINE.matcher(Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "");
        if (line.matches() && line.group(1).equals(position)) {
            process = new Changes.Source(line.group(3), HexFormat.fromHexDigitsToLong(line.group(2)));
        }
    }

    void save(String position) throws IOException {
        Files.deleteIfExists(file);
        if (process != null) {
            Files.createFile(file, PosixFilePermissions.asFileAttribute(FileMode.PRIVATE.ofFiles()));
            Files.writeString(
                    file,
                    position + " " + HexFormat.of().toHexDigits(process.bootId()) + " " + process.address() + "\n");
        }
    }

    /** Takes the process that has served an accepted state. Returns whether it is another one. */
    boolean replace(Changes.Source source) {
        boolean isOther = !source.equals(process);
        process = source;
        return isOther;
    }

    boolean is(Changes.Source source) {
        return process != null && process.bootId() != 0 && process.bootId() == source.bootId();
    }

    /** Returns whether the witness still runs, and has the keys that another process has served up to this batch. */
    boolean confirms(KeysDigest received, Changes last) {
        return list().filter(own -> agrees(own, received, last)).isPresent();
    }

    /** Returns whether a listing has the keys that a watch has received up to this batch, or will receive next. */
    boolean agrees(Listing listing, KeysDigest received, Changes last) {
        return listing.digest() == received.value() || leadsTo(listing, received.copy(), last);
    }

    private Optional<Listing> list() {
        if (process == null || process.bootId() == 0 || !isListening()) {
            return Optional.empty();
        }
        // A slow response must not lead to a read of the past, which would make a busy node slower still.
        Duration timeout = client.options().timeout();
        try (TenureClient direct = client.connectAnother(ClientOptions.of(process.address())
                .withNativeTransport(client.options().nativeTransport())
                .withTimeout(timeout)
                .withAttemptTimeout(timeout))) {
            return Optional.of(Listing.read(direct, range))
                    .filter(own -> own.sources().stream().allMatch(this::is));
        } catch (NotDoneException | InvalidRequestException | IllegalArgumentException silentOrCorruptAddress) {
            return Optional.empty();
        }
    }

    /** A client would keep trying a node that is down until its timeout. */
    private boolean isListening() {
        try (Socket socket = new Socket()) {
            socket.connect(HostPort.parse(process.address()).resolve(), CONNECT_MILLIS_MAX);
            return true;
        } catch (IOException | IllegalArgumentException downOrCorruptAddress) {
            return false;
        }
    }

    /** The keys may change all the time, so this compares both sides at the revision of the listing. */
    private boolean leadsTo(Listing wanted, KeysDigest keys, Changes last) {
        if (client.currentRevision(range) < wanted.revision()) {
            return false;
        }
        Watch watch = client.watch(range, last.position());
        for (Changes changes = last; Listing.revisionOf(changes) < wanted.revision(); ) {
            changes = watch.next();
            if (changes.isResync()) {
                return false;
            }
            changes.entries().stream()
                    .filter(entry -> entry.revision() <= wanted.revision())
                    .forEach(keys::apply);
        }
        return keys.value() == wanted.digest();
    }
}
