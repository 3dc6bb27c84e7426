package io.tenure.cli.directory;

import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.ReadMode;
import io.tenure.client.ReadOptions;
import io.tenure.client.Scan;
import io.tenure.client.TenureClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;

/**
 * Tracks which files of an export come from keys with a TTL. It lists them in {@code ..kv/registrations}, for the next
 * export and for an import of the directory.
 */
final class Registrations {
    private static final String FILE = "registrations";

    /** Lists those of them that have no key and are not held, so that the next export does not hold them either. */
    private static final String RELEASED_FILE = "released";

    final HeldFiles holds;
    final Set<String> live = new TreeSet<>();

    /** The registrations that still have a file, but no key. */
    final Set<String> departed = new TreeSet<>();

    private final String prefix;
    private final Path state;
    private Set<String> held = Set.of();

    Registrations(String prefix, Path state, Duration holdPeriod) throws IOException {
        this.prefix = prefix;
        this.state = state;
        Set<String> mayBeHeld = new TreeSet<>(read(state));
        mayBeHeld.removeAll(readList(state.resolve(RELEASED_FILE)));
        holds = new HeldFiles(holdPeriod, mayBeHeld);
    }

    static Set<String> read(Path state) throws IOException {
        return readList(state.resolve(FILE));
    }

    private static Set<String> readList(Path file) throws IOException {
        String list = Files.isReadable(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8) : "";
        return list.isEmpty() ? Set.of() : new HashSet<>(List.of(list.split("\0", -1)));
    }

    /** A listing does not say why a key is gone. */
    void apply(KeyEntry entry, boolean isListing) {
        String name = entry.isKeyText() ? entry.key().substring(prefix.length()) : "";
        live.remove(name);
        if (entry.isExpired()) {
            holds.onExpired(name);
        } else if (entry.isDeleted() && !isListing) {
            holds.onDeleted(name);
        } else if (entry.hasTimeToLive() && KeyFiles.problemOf(name) == null) {
            live.add(name);
        }
    }

    /** A watch delivers the TTL of a key only in a listing. */
    void readTimesToLive(TenureClient client) {
        client.scanLatest(
                        Scan.of(KeyRange.prefix(prefix)).keysOnly().withReadOptions(ReadOptions.of(ReadMode.FOLLOWER)))
                .forEach(entry -> apply(entry, true));
    }

    /** Returns the files that stay without their keys. Call it before each switch. */
    Set<String> hold(KeyFiles files) throws IOException {
        held = holds.update(live, files::isShown, files::isOrphan, System.nanoTime());
        departed.addAll(read(state));
        departed.addAll(held);
        save(files);
        return new TreeSet<>(held);
    }

    void onSwitched(KeyFiles files) throws IOException {
        holds.onSwitched(files::isShown, System.nanoTime());
        save(files);
    }

    private void save(KeyFiles files) throws IOException {
        departed.removeIf(name -> !files.isOrphan(name));
        Set<String> names = new TreeSet<>(live);
        names.addAll(departed);
        Set<String> released = new TreeSet<>(departed);
        released.removeAll(held);
        writeList(state.resolve(RELEASED_FILE), released);
        writeList(state.resolve(FILE), names);
    }

    private static void writeList(Path file, Set<String> names) throws IOException {
        if (!names.equals(readList(file))) {
            FileTree.replace(file, String.join("\0", names), new FileMode(0644));
        }
    }

    static String describe(Set<String> held, List<String> leftOut, List<String> replaced) {
        StringJoiner text = new StringJoiner("; ");
        if (!held.isEmpty()) {
            text.add("these registrations have vanished, but keep their files because their services may only have"
                    + " lost the cluster: " + FileTree.quote(held));
        }
        if (!leftOut.isEmpty()) {
            text.add("these registrations fail the check, and are left out: " + FileTree.quote(leftOut));
        }
        if (!replaced.isEmpty()) {
            text.add("these registrations are deleted, but keep their files until a replacement passes: "
                    + FileTree.quote(replaced));
        }
        return text.toString();
    }
}
