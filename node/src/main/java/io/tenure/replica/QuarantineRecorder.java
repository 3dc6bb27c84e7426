package io.tenure.replica;

import io.tenure.cluster.Quarantine;
import io.tenure.config.Settings;
import io.tenure.stage.Stage;
import io.tenure.storage.disk.DiskFullException;
import io.tenure.storage.format.RefusalFile;
import io.tenure.storage.wal.JournalFailure;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wraps the stage that owns the data directory, and records there when peers have refused that directory (a
 * {@link Quarantine}).
 */
final class QuarantineRecorder implements Stage {
    private static final Logger LOGGER = LoggerFactory.getLogger(QuarantineRecorder.class);

    private final Stage owner;
    private final Quarantine quarantine;
    private final RefusalFile file;
    private final Settings settings;
    private final long incarnation;
    private final BooleanSupplier mustStop;

    /**
     * A node refused for lost data keeps running to report its status, unless {@code mustStop}. One refused as a
     * duplicate always stops.
     */
    QuarantineRecorder(
            Stage owner,
            Quarantine quarantine,
            RefusalFile file,
            Settings settings,
            long incarnation,
            BooleanSupplier mustStop) {
        this.owner = owner;
        this.quarantine = quarantine;
        this.file = file;
        this.settings = settings;
        this.incarnation = incarnation;
        this.mustStop = mustStop;
    }

    @Override
    public int doWork() {
        if (quarantine.cause().isPresent()) {
            enforce(quarantine.cause().get());
        }
        return owner.doWork();
    }

    private void enforce(Quarantine.Cause cause) {
        if (!quarantine.isRecorded()) {
            record(cause);
        }
        if (cause.isDuplicate() || mustStop.getAsBoolean()) {
            throw file.failure(cause, settings.nodeId());
        }
    }

    private void record(Quarantine.Cause cause) {
        try {
            file.write(cause, incarnation);
            quarantine.onRecorded();
        } catch (DiskFullException e) {
            // This is retried, because the log stage keeps running turns to check the free space.
            LOGGER.debug("the refusal will be recorded once the disk has free space: {}", e.getMessage());
        } catch (IOException e) {
            throw JournalFailure.of("record that this node is refused", settings.nodeFolder(), e);
        }
    }

    @Override
    public long wakeAtNanos() {
        return owner.wakeAtNanos();
    }

    @Override
    public String roleName() {
        return owner.roleName();
    }

    @Override
    public void onStart() {
        owner.onStart();
    }

    @Override
    public void onClose() {
        owner.onClose();
    }
}
