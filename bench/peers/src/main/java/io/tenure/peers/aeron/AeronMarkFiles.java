package io.tenure.peers.aeron;

import io.aeron.CommonContext;
import io.aeron.archive.ArchiveMarkFile;
import io.aeron.cluster.service.ClusterMarkFile;
import java.io.File;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.SystemEpochClock;

/** Waits for the mark files of a killed Aeron node to expire. Until then, Aeron refuses to restart the node. */
final class AeronMarkFiles {
    /** By default, Aeron considers a process alive for this long after its last heartbeat. */
    static final int ACTIVE_SECONDS = 10;

    private static final long ACTIVE_MILLIS = TimeUnit.SECONDS.toMillis(ACTIVE_SECONDS);
    private static final long POLL_MILLIS = 50;

    private AeronMarkFiles() {}

    /**
     * Waits until Aeron considers the previous driver, archive, consensus module and service dead.
     *
     * @throws IllegalStateException if one of them is still running
     */
    static void awaitInactive(String driver, File archive, File cluster) throws InterruptedException {
        CommonContext context = new CommonContext().aeronDirectoryName(driver);
        await("media driver", () -> !context.isDriverActive(ACTIVE_MILLIS, line -> {}));
        await(archive, ArchiveMarkFile.FILENAME, () -> {
            try (ArchiveMarkFile mark = new ArchiveMarkFile(
                    archive, ArchiveMarkFile.FILENAME, SystemEpochClock.INSTANCE, ACTIVE_MILLIS, line -> {})) {
                return isOld(mark.activityTimestampVolatile());
            }
        });
        for (String name : new String[] {ClusterMarkFile.FILENAME, ClusterMarkFile.markFilenameForService(0)}) {
            await(cluster, name, () -> {
                try (ClusterMarkFile mark =
                        new ClusterMarkFile(cluster, name, SystemEpochClock.INSTANCE, ACTIVE_MILLIS, line -> {})) {
                    return isOld(mark.activityTimestampVolatile());
                }
            });
        }
    }

    private static boolean isOld(long activityMillis) {
        return SystemEpochClock.INSTANCE.time() - activityMillis > ACTIVE_MILLIS;
    }

    private static void await(File directory, String name, BooleanSupplier isInactive) throws InterruptedException {
        if (new File(directory, name).exists()) {
            await(name, isInactive);
        }
    }

    private static void await(String what, BooleanSupplier isInactive) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(2 * ACTIVE_SECONDS);
        while (!isInactive.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                throw new IllegalStateException(what + ": a process that uses it still runs");
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }
}
