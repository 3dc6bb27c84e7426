package io.tenure.replica.history;

import io.tenure.model.snapshot.StorageFormat;
import io.tenure.protocol.proto.PurgeReply;
import io.tenure.storage.history.HistoryDirectory;
import io.tenure.storage.history.RemainingFiles;
import io.tenure.storage.history.SharedFiles;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * Serves {@code kv purge-history} on one node. Each stage deletes its own files, and this class orders the steps. It
 * stores nothing, because every step can be repeated after a crash. Confined to the history stage's thread.
 */
public final class Purge {
    /** The pause between two steps of the log stage, because freeing much space at once stalls all fsyncs. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final int ABANDONED_SNAPSHOTS_MAX = 3;
    private static final int NAMED_FILES_MAX = 20;

    /** What a purge needs from the other stages. No method blocks, and a future fails with an {@link IOException}. */
    public interface Stages {
        /** Returns the last applied entry that has also been passed to {@code dump.txt} and the watches. */
        long reportedIndex();

        /** Drops the changes that are held in memory, for watches and for the past revisions of the etcd port. */
        void purgeWatches(long revision);

        CompletableFuture<Void> purgeDump();

        /** Runs one step in the log stage. The result is whether the log and the snapshot are purged. */
        CompletableFuture<Boolean> purgeLog(long revision);

        /** False until an old cluster is converted. */
        boolean writesSnapshots();

        long abandonedSnapshots();

        long writtenSnapshotBytes();
    }

    private final SharedFiles files;
    private final Stages stages;
    private final Runnable closeReaders;

    /** The highest revision that is being purged, or 0. Concurrent requests share the work. */
    private long revision;

    /** The latest step of another stage. Its result is whether only this stage's work remains. */
    private CompletableFuture<Boolean> step = CompletableFuture.completedFuture(false);

    private long nextStepNanos;
    private long abandonedBefore;

    Purge(SharedFiles files, Stages stages, Runnable closeReaders) {
        this.files = files;
        this.stages = stages;
        this.closeReaders = closeReaders;
    }

    static boolean hasEnded(PurgeReply reply) {
        return reply.getState() == PurgeReply.State.PURGED || reply.getState() == PurgeReply.State.FAILED;
    }

    /** Takes the next step if it is due. After a final reply, the next call begins a new purge. */
    PurgeReply advance(long wantedRevision, long now) {
        if (stages.reportedIndex() < wantedRevision) {
            return PurgeReply.newBuilder()
                    .setState(PurgeReply.State.BEHIND)
                    .setProgress(stages.reportedIndex())
                    .build();
        }
        if (!stages.writesSnapshots()) {
            return fail(StorageFormat.WRITES_NO_SNAPSHOT);
        }
        if (!step.isDone()) {
            return working();
        }
        if (wantedRevision > revision) {
            revision = wantedRevision;
            abandonedBefore = stages.abandonedSnapshots();
            nextStepNanos = now;
            // The dump files go first, so that the log stage's fsync of the directory also covers their deletion.
            step = stages.purgeDump().thenApply(done -> false);
            return working();
        }
        try {
            return step.join() ? finish() : continueInLog(now);
        } catch (CompletionException e) {
            return fail(e.getCause().getMessage());
        } catch (IOException e) {
            return fail("its files cannot be checked: " + e);
        }
    }

    private PurgeReply continueInLog(long now) {
        if (stages.abandonedSnapshots() - abandonedBefore >= ABANDONED_SNAPSHOTS_MAX) {
            return fail("it cannot write a snapshot; check its free disk space");
        }
        if (now - nextStepNanos >= 0) {
            nextStepNanos = now + PAUSE_NANOS;
            step = stages.purgeLog(revision);
        }
        return working();
    }

    private PurgeReply finish() throws IOException {
        if (files.hasDiscarded()) {
            return working();
        }
        closeReaders.run();
        stages.purgeWatches(revision);
        HistoryDirectory directory = files.directory();
        directory.sync();
        List<String> left = RemainingFiles.find(directory, revision);
        if (!left.isEmpty()) {
            return fail("old values may remain in "
                    + String.join(", ", left.subList(0, Math.min(NAMED_FILES_MAX, left.size())))
                    + (left.size() > NAMED_FILES_MAX ? " and more files" : "") + ", which you must delete by hand");
        }
        revision = 0;
        return PurgeReply.newBuilder().setState(PurgeReply.State.PURGED).build();
    }

    private PurgeReply working() {
        return PurgeReply.newBuilder()
                .setState(PurgeReply.State.WORKING)
                .setProgress(stages.writtenSnapshotBytes())
                .build();
    }

    private PurgeReply fail(String problem) {
        revision = 0;
        return PurgeReply.newBuilder()
                .setState(PurgeReply.State.FAILED)
                .setProblem(problem)
                .build();
    }
}
