package io.tenure.cli.history;

import io.tenure.cli.history.ChangeOrigins.Other;
import io.tenure.cli.history.RevertReport.Action;
import io.tenure.cli.terminal.Progress;
import io.tenure.client.HistoryUnavailableException;
import io.tenure.client.InvalidRequestException;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.NotDoneException;
import io.tenure.client.PastPage;
import io.tenure.client.PastView;
import io.tenure.client.Scan;
import io.tenure.client.TenureClient;
import io.tenure.client.TenureException;
import io.tenure.client.Transaction;
import io.tenure.client.Versioned;
import io.tenure.protocol.Limits;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Iterator;

/**
 * Finds the writes that undo the selected changes between two past states. They are all on disk before the first one is
 * sent, because the revert's own writes can push both states out of the history.
 */
final class RevertPlan implements AutoCloseable {

    private final TenureClient client;
    private final Path directory;
    private final KeyRange range;
    private final RevertScope scope;
    private final RevertReport report;
    private final Progress progress;
    private final ChangeOrigins changed;

    /** The selected keys as they were at {@code --to} and at {@code --until}. */
    private final SavedKeys differences;

    private byte[] lastKey;
    private long restoredRevision;

    /** The number of keys that count as put back by a revert whose revision is unknown. */
    private long assumedCount;

    /** Whether the history lacks changes between the two states, and after the later one. */
    private boolean hasGapBetween;

    private boolean hasGapSince;

    /**
     * One of the keys that had no revision, because the later state precedes the format upgrade; null if there is none.
     */
    private byte[] keyWithoutRevision;

    RevertPlan(
            TenureClient client,
            Path directory,
            KeyRange range,
            RevertScope scope,
            RevertReport report,
            Progress progress)
            throws IOException {
        this.client = client;
        this.directory = directory;
        this.range = range;
        this.scope = scope;
        this.report = report;
        this.progress = progress;
        changed = new ChangeOrigins(client.history(range), scope, progress, directory);
        try {
            differences = new SavedKeys(directory);
        } catch (IOException e) {
            changed.omitted.close();
            throw e;
        }
    }

    /** Adds the writes, and reports the keys that need none or must not get one. */
    void build(PastView to, PastView until, boolean isPreview, RevertWrites writes) throws IOException {
        readBetween(to, until);
        if (changed.isEmpty() && !hasGapBetween) {
            return;
        }
        PastView later = scope.hasSessions() ? client.at(changed.last()) : until;
        PastView earlier = scope.hasSessions() ? client.at(changed.beforeFirst()) : to;
        restoredRevision = earlier.revision();
        compare(earlier, later);
        if (lastKey == null && changed.omitted.isEmpty()) {
            return;
        }
        if (keyWithoutRevision != null && !isPreview) {
            client.execute(Transaction.of()); // It succeeds only once keys have revisions.
        }
        long now = client.currentRevision(range);
        readSince(later, now);
        changed.omitted.report(report, changed::isUnchangedSince);
        if (lastKey != null) {
            addWrites(now, writes);
        }
        if (assumedCount > 0) {
            report.warn("assuming for " + RevertReport.keys(assumedCount) + " that a later revert undid only the change"
                    + " before it; the log does not say how far back that revert went");
        }
    }

    private void readBetween(PastView to, PastView until) throws IOException {
        try {
            changed.readBetween(to.revision(), until.revision());
        } catch (InvalidRequestException | NotDoneException e) {
            // The scans throw if the cause is a state that cannot be read, a missing right, or a cluster that is down.
            to.scan(Scan.of(range).withLimit(1));
            if (scope.hasSessions()) {
                until.scan(Scan.of(range).withLimit(1));
                throw new UnknownSessionsException(e);
            }
            if (!scope.selectsAll()) {
                throw e;
            }
            String gap = describeGapOrThrow(e);
            hasGapBetween = true;
            if (!scope.isPerKey) {
                report.warn(gap + " after --to, so all changes count as one transaction");
            }
        }
    }

    private void readSince(PastView later, long now) {
        try {
            changed.readSince(restoredRevision, later.revision(), now);
        } catch (HistoryUnavailableException | NotDoneException e) {
            if (!scope.selectsAll() || keyWithoutRevision != null) {
                throw e;
            }
            String gap = describeGapOrThrow(e);
            hasGapSince = true;
            report.warn(gap + " after --until, so a key that was deleted again since may come back");
        }
    }

    /** Describes a gap in the history. A timeout is rethrown instead, because a retry can read the changes. */
    private String describeGapOrThrow(TenureException failure) {
        if (failure instanceof HistoryUnavailableException) {
            return "the history has a gap";
        }
        if (failure instanceof NotDoneException && changed.hasStoppedAtGap()) {
            return "the history of the nodes that respond has a gap";
        }
        throw failure;
    }

    /** Reads the states one after the other, so that a node caches only one of them at a time. */
    private void compare(PastView to, PastView until) throws IOException {
        try (SavedKeys wanted = new SavedKeys(directory)) {
            for (Iterator<SavedKey> keys = keysOf(to); keys.hasNext(); ) {
                wanted.add(keys.next());
                progress.show("saved", wanted.remaining(), Progress.TOTAL_UNKNOWN);
            }
            Iterator<SavedKey> later = keysOf(until);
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

    private Iterator<SavedKey> keysOf(PastView state) {
        return state.withProgress(progress::showReplay)
                .pages(Scan.of(range).withLimit(Limits.KEYS_A_REQUEST_MAX))
                .flatMap(page -> page.entries().stream().map(entry -> saved(page, entry)))
                .iterator();
    }

    private static SavedKey saved(PastPage page, KeyEntry entry) {
        long ttlMillis = page.timeToLive(entry).map(Duration::toMillis).orElse(SavedKey.NO_TTL);
        return new SavedKey(
                entry.keyBytes(),
                entry.valueBytes(),
                entry.revision(),
                entry.expiryMillis(),
                Math.min(ttlMillis, Limits.TTL_MILLIS_MAX),
                entry.lease().isPresent());
    }

    private void plan(SavedKey before, SavedKey after) throws IOException {
        RevertWrite write = new RevertWrite(before, after);
        changed.omitted.exclude(write.key());
        // Keep a key even if its value is unchanged, because only a new write records that the session's write was
        // undone.
        boolean isNeeded = !write.changesNothing() || (scope.hasSessions() && before.isPermanent());
        if (isNeeded && hasGapBetween) {
            changed.selectUnlisted(write.key());
        }
        if (!isNeeded
                || (scope.isDeletedOnly && before.value() == null)
                || changed.numberOf(write.key()) == KeyNumbers.NONE) {
            return;
        }
        if (!scope.allows(before, after)) {
            report.add(Action.SKIP, write);
            return;
        }
        if (after.revision() == Versioned.NO_REVISION) {
            keyWithoutRevision = after.key();
        }
        lastKey = write.key();
        write.saveTo(differences);
    }

    private void addWrites(long now, RevertWrites writes) throws IOException {
        long upgradeRevision = keyWithoutRevision == null
                ? 0
                : client.at(now)
                        .scan(Scan.of(KeyRange.key(keyWithoutRevision)).keysOnly())
                        .upgradeRevision();
        CurrentKeys current = new CurrentKeys(client, lastKey);
        long checked = 0;
        while (differences.remaining() > 0) {
            RevertWrite write = RevertWrite.readFrom(differences);
            int key = changed.numberOf(write.key());
            if (hasGapSince && !write.mayReplace(current.get(write.key()))) {
                changed.addUnlistedWrite(key);
            }
            if (changed.otherChangeOf(key) != Other.NOTHING) {
                write = afterOtherChange(write, key, current.get(write.key()), now);
            } else if (write.expected().revision() == Versioned.NO_REVISION) {
                write = new RevertWrite(write.wanted(), write.expected().withVersion(upgradeRevision, 0, false));
            }
            if (write != null && changed.groups.contains(key)) {
                writes.addToGroup(changed.groups.groupOf(key), write);
            } else if (write != null) {
                writes.addSingle(write);
            }
            progress.show("checked", ++checked, Progress.TOTAL_UNKNOWN);
        }
    }

    /** Returns the write with new conditions, or null if the key is left alone. */
    private RevertWrite afterOtherChange(RevertWrite write, int key, KeyEntry current, long now) {
        boolean isTraced = current == null || current.revision() <= now;
        Other other = isTraced ? changed.otherChangeOf(key) : Other.WRITE;
        if (other.allows(write, current)) {
            assumedCount += changed.hasUnknownRevert(key) ? 1 : 0;
            return write.expecting(current);
        }
        if (!other.hasDone(write, current)) {
            changed.groups.block(key);
        }
        report.add(write.wanted().matches(current) ? Action.NONE : Action.CONFLICT, write);
        return null;
    }

    /**
     * Returns whether this write is skipped because another key of its transaction cannot be reverted. The plan must
     * have been built.
     */
    boolean isHeldBack(RevertWrite write) {
        return changed.groups.isBlocked(changed.numberOf(write.key()));
    }

    /** Returns the revision whose state the writes restore. The plan must have been built. */
    long restoredRevision() {
        return restoredRevision;
    }

    @Override
    public void close() throws IOException {
        try (differences) {
            changed.omitted.close();
        }
    }
}
