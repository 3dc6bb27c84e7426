package io.tenure.cli.history;

import com.google.protobuf.ByteString;
import io.tenure.cli.terminal.Progress;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.PastPage;
import io.tenure.client.PastView;
import io.tenure.client.Scan;
import io.tenure.client.TenureClient;
import io.tenure.client.Transaction;
import io.tenure.client.Versioned;
import io.tenure.protocol.Limits;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Set;

/**
 * The writes that turn one past state back into an earlier one, in key order. It is complete and on disk before the first write, because
 * the revert's own writes can push both states out of the history.
 */
final class RevertPlan implements AutoCloseable {
    private static final long TTL_MILLIS_MAX = Duration.ofDays(36_525).toMillis();

    /** No key has this revision, so a write that expects it is never applied. */
    private static final long CHANGED_SINCE = Long.MAX_VALUE;

    private final Path directory;
    private final KeyRange range;
    private final boolean recreatesTtls;
    private final RevertReport report;
    private final SavedKeys writes;

    /** One of the keys that had no revision, because the later state precedes the format upgrade; null if there is none. */
    private byte[] keyWithoutRevision;

    private long upgradeRevision = Versioned.NO_REVISION;
    private final Set<ByteString> changedBeforeUpgrade = new HashSet<>();

    RevertPlan(Path directory, KeyRange range, boolean recreatesTtls, RevertReport report) throws IOException {
        this.directory = directory;
        this.range = range;
        this.recreatesTtls = recreatesTtls;
        this.report = report;
        writes = new SavedKeys(directory);
    }

    /** Reads the states one after the other, so that a node caches only one of them at a time. */
    void compare(PastView to, PastView until, Progress progress) throws IOException {
        try (SavedKeys wanted = new SavedKeys(directory)) {
            for (Iterator<SavedKey> keys = keysOf(to, progress); keys.hasNext(); ) {
                wanted.add(keys.next());
                progress.show("saved", wanted.remaining(), Progress.TOTAL_UNKNOWN);
            }
            Iterator<SavedKey> later = keysOf(until, progress);
            SavedKey before = wanted.next();
            SavedKey after = nextOf(later);
            for (long compared = 1; before != null || after != null; compared++) {
                int order = before == null ? 1 : after == null ? -1 : Arrays.compareUnsigned(before.key(), after.key());
                plan(
                        order <= 0 ? before : SavedKey.absent(after.key()),
                        order >= 0 ? after : SavedKey.absent(before.key()));
                before = order <= 0 ? wanted.next() : before;
                after = order >= 0 ? nextOf(later) : after;
                progress.show("compared", compared, Progress.TOTAL_UNKNOWN);
            }
        }
    }

    private static SavedKey nextOf(Iterator<SavedKey> keys) {
        return keys.hasNext() ? keys.next() : null;
    }

    private Iterator<SavedKey> keysOf(PastView state, Progress progress) {
        return state.withProgress(progress::showReplay)
                .pages(Scan.of(range).withLimit(Limits.KEYS_A_REQUEST_MAX))
                .flatMap(page -> page.entries().stream().map(entry -> saved(page, entry)))
                .iterator();
    }

    private static SavedKey saved(PastPage page, KeyEntry entry) {
        long ttlMillis = page.timeToLive(entry).map(Duration::toMillis).orElse(SavedKey.NO_TTL);
        return new SavedKey(
                entry.keyBytes(), entry.valueBytes(), entry.revision(), Math.min(ttlMillis, TTL_MILLIS_MAX));
    }

    private void plan(SavedKey before, SavedKey after) throws IOException {
        if (Arrays.equals(before.value(), after.value()) && before.hasTtl() == after.hasTtl()) {
            return;
        }
        // A key with a TTL may be a lock, and changing it could let a second holder start.
        boolean isRecreated = recreatesTtls && after.value() == null && before.ttlMillis() > 0;
        if ((before.hasTtl() || after.hasTtl()) && !isRecreated) {
            report.add(RevertReport.Action.SKIP, before);
            return;
        }
        if (after.revision() == Versioned.NO_REVISION) {
            keyWithoutRevision = after.key();
        }
        writes.add(before.expecting(after.revision()));
    }

    /**
     * Prepares the conditions for keys that had no revision. The format upgrade gives them all the same one, so only the history shows which of
     * them were changed before it. Unless this is a preview, it triggers that upgrade.
     */
    void findRevisions(TenureClient client, long until, boolean isPreview) {
        if (keyWithoutRevision == null) {
            return;
        }
        if (!isPreview) {
            client.execute(Transaction.of());
        }
        long now = client.currentRevision(range);
        long upgrade = client.at(now)
                .scan(Scan.of(KeyRange.key(keyWithoutRevision)).keysOnly())
                .upgradeRevision();
        upgradeRevision = upgrade == 0 ? Versioned.NO_REVISION : upgrade;
        client.history(range).after(until).until(upgrade == 0 ? now : upgrade).withValueBytesMax(0).stream()
                .forEach(change -> changedBeforeUpgrade.add(ByteString.copyFrom(change.keyBytes())));
    }

    long remaining() {
        return writes.remaining();
    }

    /** Returns the next write, or null after the last one. */
    SavedKey next() throws IOException {
        SavedKey write = writes.next();
        if (write == null || write.revision() != Versioned.NO_REVISION) {
            return write;
        }
        return write.expecting(
                changedBeforeUpgrade.contains(ByteString.copyFrom(write.key())) ? CHANGED_SINCE : upgradeRevision);
    }

    @Override
    public void close() throws IOException {
        writes.close();
    }
}
