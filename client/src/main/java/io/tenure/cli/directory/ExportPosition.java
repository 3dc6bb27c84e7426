package io.tenure.cli.directory;

import io.tenure.cli.terminal.Deadline;
import io.tenure.client.Changes;
import io.tenure.client.InvalidRequestException;
import io.tenure.client.KeyRange;
import io.tenure.client.NotDoneException;
import io.tenure.client.Scan;
import io.tenure.client.TenureClient;
import io.tenure.protocol.ClusterIdentity;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.OptionalLong;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps a cluster that has lost its data from replacing exported files. The file {@code ..kv/position} has a revision
 * and the digest that the keys had then. That is a fact about the cluster, so it stays true if kv is killed before it
 * switches the files, or if a user edits them.
 */
final class ExportPosition {
    private static final String REFUSED = " refused";
    private static final Pattern LINE = Pattern.compile("(\\d{1,18}) ([0-9a-f]{16})(" + REFUSED + ")?\n");
    private static final long NONE = -1;
    private static final long BACKOFF_MILLIS_MIN = 2_000;
    private static final long BACKOFF_MILLIS_MAX = 16_000;

    private final TenureClient client;
    private final KeyRange range;
    private final Path file;
    private final Path foundingFile;
    private final ExportWitness witness;
    private final KeysDigest received = new KeysDigest();

    private long revision = NONE;
    private long digest;

    /** The founding ID of the cluster that the files came from, or 0 if it is unknown. */
    private long foundingId;

    private long savedFoundingId;
    private OptionalLong revisionBeforeRestore = OptionalLong.empty();

    /** Whether there has been proof of another cluster, which may since have caught up and dropped its history. */
    private boolean wasRefused;

    /** Whether the cluster may have been replaced since the last complete state. */
    private boolean isInDoubt;

    /** Whether a process other than the witness has sent a batch since the last complete state. */
    private boolean hasOtherSource;

    /** The revision and the digest that this export has last saved, or null. */
    private String saved;

    private Deadline nextProof = Deadline.after(Duration.ZERO);
    private long backoffMillis = BACKOFF_MILLIS_MIN;

    ExportPosition(TenureClient client, KeyRange range, Path state) {
        this.client = client;
        this.range = range;
        file = state.resolve("position");
        foundingFile = state.resolve("founding");
        witness = new ExportWitness(client, range, state);
    }

    /** Reads what an earlier export has recorded. Without this call, any cluster is accepted. */
    void load() throws IOException {
        if (Files.exists(file)) {
            Matcher line = LINE.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
            if (!line.matches()) {
                throw new IOException(file + " is corrupt; run the export once with --accept-new-cluster");
            }
            revision = Long.parseLong(line.group(1));
            digest = HexFormat.fromHexDigitsToLong(line.group(2));
            wasRefused = line.group(3) != null;
            witness.load(text());
            String founding =
                    Files.exists(foundingFile) ? Files.readString(foundingFile, StandardCharsets.ISO_8859_1) : "";
            foundingId = founding.matches("[0-9a-f]{16}\n") ? HexFormat.fromHexDigitsToLong(founding.strip()) : 0;
            savedFoundingId = foundingId;
        }
    }

    long revision() {
        return revision;
    }

    /** The revision of the files, if the cluster has been restored since the position was last saved. */
    OptionalLong revisionBeforeRestore() {
        return revisionBeforeRestore;
    }

    String digest() {
        return received.hex();
    }

    void onOutage() {
        isInDoubt = true;
    }

    /**
     * Takes the next changes of the watch. Returns whether they complete a state that may replace the files.
     *
     * @throws IOException if they come from another cluster than the files did
     */
    boolean advance(Changes changes) throws IOException {
        changes.entries().forEach(received::apply);
        isInDoubt |= changes.isResync();
        hasOtherSource |= !witness.is(changes.source());
        if (!changes.isComplete() || !nextProof.hasPassed()) {
            return false;
        }
        long reached = Listing.revisionOf(changes);
        boolean isContradicted = hasOtherSource && isContradictedByListing(changes);
        isInDoubt |= isContradicted;
        if (isInDoubt && revision != NONE && isRestoredSince()) {
            revisionBeforeRestore = OptionalLong.of(revision);
        } else if (isInDoubt && revision != NONE) {
            if (reached < revision) {
                requireReached();
            }
            // After an outage, all exporters need a proof at once, and a node reads the past for only two of them.
            if (isContradicted
                    || (hasOtherSource && received.value() != digest && !witness.confirms(received, changes))) {
                requireSameHistory();
            }
            if (ClusterIdentity.areDifferent(foundingId, cluster().foundingId())) {
                throw refuse("the files are from another cluster, or this one has been founded again since");
            }
        }
        foundingId = cluster().foundingId();
        revision = reached;
        digest = received.value();
        isInDoubt = false;
        hasOtherSource = false;
        wasRefused = false;
        backoffMillis = BACKOFF_MILLIS_MIN;
        if (witness.replace(changes.source()) && saved != null) {
            witness.save(saved);
        }
        return true;
    }

    /**
     * A watch that has moved to another cluster misses what that had before its position. Only a listing shows that.
     */
    private boolean isContradictedByListing(Changes changes) {
        // Without a boot ID, every batch seems to come from another process.
        boolean mayHaveMoved = isInDoubt || changes.source().bootId() != 0;
        return mayHaveMoved && !changes.isResync() && !witness.agrees(Listing.read(client, range), received, changes);
    }

    private boolean isRestoredSince() {
        return cluster().restoredAt() > revision;
    }

    private ClusterIdentity cluster() {
        return ClusterIdentity.parse(client.clusterId().orElseThrow());
    }

    private void requireReached() throws IOException {
        long current = client.currentRevision(range);
        if (current < revision) {
            throw refuse("the cluster is behind the files: they are from revision " + revision + ", and it is at "
                    + current + ". The cluster has lost its data, or is another one");
        }
    }

    private void requireSameHistory() throws IOException {
        KeysDigest past = new KeysDigest();
        try {
            client.at(revision).scanAll(Scan.of(range)).forEach(past::apply);
        } catch (InvalidRequestException | NotDoneException noHistory) {
            if (noHistory instanceof NotDoneException notDone && !notDone.isHistoryMissing()) {
                nextProof = Deadline.after(
                        Duration.ofMillis(ThreadLocalRandom.current().nextLong(backoffMillis)));
                backoffMillis = Math.min(2 * backoffMillis, BACKOFF_MILLIS_MAX);
                throw noHistory; // No node has said that the history is missing, so it may still hold the proof.
            }
            requireReached(); // This throws if the cause is a denial instead.
            if (wasRefused) {
                throw refuse("an earlier export found that the cluster has lost its data, or is another one");
            }
            return;
        }
        if (past.value() != digest) {
            throw refuse("the cluster's history contradicts the files: it had other keys or values at revision "
                    + revision + ". The cluster has lost its data, or is another one");
        }
    }

    /** Records the proof of another cluster for later exports, and returns the error to throw. */
    IOException refuse(String proof) throws IOException {
        if (revision != NONE) {
            wasRefused = true;
            save();
        }
        return new IOException(proof + ". The files were kept. Restore the cluster, or replace the files by running"
                + " the export once with --accept-new-cluster and without --follow");
    }

    /** Records the last complete state. The next switch of the files syncs the directory. */
    void save() throws IOException {
        if (foundingId != savedFoundingId || saved == null) {
            FileTree.replace(foundingFile, HexFormat.of().toHexDigits(foundingId) + "\n", FileMode.PRIVATE);
            savedFoundingId = foundingId;
        }
        FileTree.replace(file, text() + (wasRefused ? REFUSED : "") + "\n", FileMode.PRIVATE);
        revisionBeforeRestore = OptionalLong.empty();
        saved = text();
        witness.save(saved);
    }

    private String text() {
        return revision + " " + HexFormat.of().toHexDigits(digest);
    }
}
