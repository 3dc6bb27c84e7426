package io.tenure.cli.cluster;

import io.tenure.cli.common.Answers;
import io.tenure.cli.common.ExitCode;
import io.tenure.cli.common.Format;
import io.tenure.cli.common.Subcommand;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kv upgrade-format}. */
@Command(
        name = "upgrade-format",
        description = {
            "Upgrade the cluster to storage format 4.",
            UpgradeFormatCommand.GAIN + " " + UpgradeFormatCommand.PRICE
                    + " The cluster keeps serving, and it is safe to repeat the command."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:the cluster has format 4",
            "1:--yes is missing, or a member does not allow the format",
            "2:no leader responded, so nothing was changed",
            "3:the wait ended first; repeat the command",
            "5:denied; the upgrade needs the admin role or the root certificate"
        },
        footerHeading = Subcommand.EXAMPLES,
        footer = {"  kv upgrade-format", "  kv upgrade-format --yes"})
public final class UpgradeFormatCommand extends Subcommand {
    static final String GAIN =
            "Format 4 makes binary values smaller and faster, and allows read leases for prefixes and on learners.";
    static final String PRICE =
            "The upgrade cannot be undone: version 0.2.0 can then read neither the data nor new backups.";

    private static final int TARGET = 4;

    @Option(
            names = "--yes",
            description = "Upgrade. Without it, kv only shows the current format and explains the upgrade.")
    private boolean isConfirmed;

    @Override
    public Integer call() {
        int before = kv.client().storageFormat();
        if (before >= TARGET) {
            print(before, false, "The cluster already has storage format " + before + ".");
            return ExitCode.DONE;
        }
        if (!isConfirmed) {
            print(before, false, "The cluster has storage format " + before + ".", GAIN, PRICE);
            kv.err().println("kv: nothing was changed; take a backup, and then run 'kv upgrade-format --yes'");
            return ExitCode.REFUSED;
        }
        kv.client().upgradeFormat(TARGET);
        kv.recordWrite(true);
        print(TARGET, true, "Upgraded the cluster from storage format " + before + " to " + TARGET + ".");
        return ExitCode.DONE;
    }

    private void print(int format, boolean isUpgraded, String... lines) {
        if (kv.format() == Format.JSON) {
            Answers.printJson(kv.out(), json -> {
                json.writeNumberField("format", format);
                json.writeBooleanField("upgraded", isUpgraded);
            });
        } else {
            List.of(lines).forEach(kv.out()::println);
            kv.out().flush();
        }
    }
}
