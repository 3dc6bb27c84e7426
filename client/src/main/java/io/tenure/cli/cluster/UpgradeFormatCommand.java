package io.tenure.cli.cluster;

import io.tenure.cli.common.Answers;
import io.tenure.cli.common.ExitCode;
import io.tenure.cli.common.Format;
import io.tenure.cli.common.MemberLink;
import io.tenure.cli.common.Subcommand;
import io.tenure.client.ClusterStatus;
import io.tenure.client.InvalidRequestException;
import io.tenure.client.RoutedStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kv upgrade-format}. */
@Command(
        name = "upgrade-format",
        description = {
            "Upgrade the storage format, by default to 5.",
            UpgradeFormatCommand.GAIN_OF_4 + " " + UpgradeFormatCommand.GAIN_OF_5 + " " + UpgradeFormatCommand.GAIN_OF_6
                    + " The upgrade cannot be undone. The cluster keeps serving, and it is safe to repeat the command."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:the cluster has the format",
            "1:--yes is missing, or a member or the data does not allow the format",
            "2:no leader responded, so nothing was changed",
            "3:the wait ended first; repeat the command",
            "5:denied; the upgrade needs the admin role or the root certificate"
        },
        footerHeading = Subcommand.EXAMPLES,
        footer = {"  kv upgrade-format", "  kv upgrade-format --yes", "  kv upgrade-format --to 6 --yes"})
public final class UpgradeFormatCommand extends Subcommand {
    static final String GAIN_OF_4 =
            "Format 4 makes binary values smaller and faster, and allows read leases for prefixes and on learners.";
    static final String GAIN_OF_5 = "Format 5 renews locks and registrations without writing to disk.";

    static final String GAIN_OF_6 =
            "Format 6 is needed only for the etcd port, and uses 20 more bytes of memory for each key.";

    private static final int DEFAULT = 5;
    private static final int FOR_ETCD = 6;

    /** The size of the largest request that etcd accepts by default, on which Kubernetes relies. */
    private static final int ETCD_VALUE_BYTES = 1536 << 10;

    /** How a leader of version 0.3.0 to 0.8.0 refuses a newer format. */
    private static final String REFUSAL_OF_OLD_LEADER = "can upgrade only to storage format 4,";

    @Option(
            names = "--yes",
            description = "Upgrade. Without it, kv only shows the current format and explains the upgrade.")
    private boolean isConfirmed;

    @Option(
            names = "--to",
            paramLabel = "FORMAT",
            description = "The format: 4, 5 or 6. The default is 5, or 4 if the leader is too old for that.")
    private Integer asked;

    @Override
    public Integer call() {
        if (asked != null && (asked < 4 || asked > FOR_ETCD)) {
            throw usageError("--to must be 4, 5 or 6, not " + asked);
        }
        int before = kv.client().storageFormat();
        try {
            return upgrade(before, asked == null ? DEFAULT : asked);
        } catch (InvalidRequestException e) {
            if (asked != null || !e.getMessage().contains(REFUSAL_OF_OLD_LEADER)) {
                throw e;
            }
            kv.warn("format 5 needs version 0.9.0 on all nodes, so the target is format 4");
            return upgrade(before, 4);
        }
    }

    private int upgrade(int before, int target) {
        if (before >= target) {
            print(before, false, "The cluster already has storage format " + before + ".");
            return ExitCode.DONE;
        }
        if (target == FOR_ETCD) {
            warnOfLowValueLimits();
        }
        if (!isConfirmed) {
            String gains = String.join(
                    " ", List.of(GAIN_OF_4, GAIN_OF_5, GAIN_OF_6).subList(Math.max(before, 3) - 3, target - 3));
            String price = "The upgrade cannot be undone: version "
                    + List.of("0.2.0", "0.8.0", "0.9.0").get(target - 4)
                    + " can then read neither the data nor new backups.";
            print(before, false, "The cluster has storage format " + before + ".", gains, price);
            kv.err()
                    .println("kv: nothing was changed; take a backup, and then run 'kv upgrade-format"
                            + (asked == null ? "" : " --to " + asked) + " --yes'");
            return ExitCode.REFUSED;
        }
        kv.client().upgradeFormat(target);
        kv.recordWrite(true);
        print(target, true, "Upgraded the cluster from storage format " + before + " to " + target + ".");
        return ExitCode.DONE;
    }

    /** Only the leader's limit counts, but any member may become the leader. */
    private void warnOfLowValueLimits() {
        RoutedStatus routed = kv.client().routedStatus();
        List<String> low = new ArrayList<>();
        for (ClusterStatus.Node node : routed.status().nodes()) {
            if (node.report().isPresent()) {
                try (MemberLink member = new MemberLink(kv.client(), routed)) {
                    int bytesMax = member.connect(node).getValueBytesMax();
                    if (bytesMax < ETCD_VALUE_BYTES) {
                        low.add(bytesMax + " bytes on node " + node.id().orElseThrow());
                    }
                } catch (IOException e) {
                    kv.warn("cannot read limits.valueBytesMax of " + node.address() + ": " + e.getMessage());
                }
            }
        }
        if (!low.isEmpty()) {
            kv.warn(
                    "limits.valueBytesMax is " + String.join(", ", low)
                            + ", but etcd accepts 1536 KiB. If Kubernetes or"
                            + " another client needs that, set dataFormat: 6 or raise the limit, and restart one node at a time");
        }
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
