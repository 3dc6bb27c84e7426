package io.tenure.cli.cluster;

import io.tenure.cli.common.Answers;
import io.tenure.cli.common.ExitCode;
import io.tenure.cli.common.Format;
import io.tenure.cli.common.Subcommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kv upgrade-format}. */
@Command(
        name = "upgrade-format",
        description = {
            "Wait until an upgraded cluster has converted its data.",
            "A cluster of version 0.10.0 converts itself to the newest storage format once a newer version leads it."
                    + " A new cluster needs no conversion. It is safe to repeat the command."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:the cluster has the format",
            "1:the cluster has not converted, or its leader of version 0.10.0 cannot convert",
            "2:no leader responded, so nothing was changed",
            "3:with --yes, the wait ended first; repeat the command",
            "5:denied; --yes needs the admin role or the root certificate"
        },
        footerHeading = Subcommand.EXAMPLES,
        footer = {"  kv upgrade-format", "  kv upgrade-format --yes"})
public final class UpgradeFormatCommand extends Subcommand {
    private static final int NEWEST = 6;
    private static final int POLL_MILLIS = 100;

    @Option(names = "--yes", description = "Make a leader of version 0.10.0 convert too. That cannot be undone.")
    private boolean isConfirmed;

    @Option(names = "--to", paramLabel = "FORMAT", description = "The lowest format to accept: 4, 5 or 6 (default: 6).")
    private int target = NEWEST;

    @Override
    public Integer call() throws InterruptedException {
        if (target < 4 || target > NEWEST) {
            throw usageError("--to must be 4, 5 or 6, not " + target);
        }
        int before = kv.client().storageFormat();
        if (before < target && isConfirmed) {
            kv.client().upgradeFormat(target);
            kv.recordWrite(true);
        }
        int after = before < target ? awaitTarget() : before;
        print(before, after);
        if (after < target) {
            kv.printError("the cluster has not converted yet; upgrade the leader, or take a backup and add --yes");
            return ExitCode.REFUSED;
        }
        return ExitCode.DONE;
    }

    /** Returns the leader's format once it has reached the target, or after the client's timeout. */
    private int awaitTarget() throws InterruptedException {
        long deadlineNanos = System.nanoTime() + kv.client().options().timeout().toNanos();
        int format = kv.client().storageFormat();
        while (format < target && System.nanoTime() - deadlineNanos < 0) {
            Thread.sleep(POLL_MILLIS);
            format = kv.client().storageFormat();
        }
        return format;
    }

    private void print(int before, int after) {
        if (kv.format() == Format.JSON) {
            Answers.printJson(kv.out(), json -> {
                json.writeNumberProperty("format", after);
                json.writeBooleanProperty("upgraded", after > before);
            });
        } else {
            kv.out().println("The cluster has storage format " + after + ".");
            kv.out().flush();
        }
    }
}
