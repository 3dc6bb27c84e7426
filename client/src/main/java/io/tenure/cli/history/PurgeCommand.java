package io.tenure.cli.history;

import io.tenure.cli.common.AcknowledgedIndex;
import io.tenure.cli.common.Answers;
import io.tenure.cli.common.ExitCode;
import io.tenure.cli.common.Format;
import io.tenure.cli.common.Subcommand;
import io.tenure.cli.terminal.InterruptNotice;
import io.tenure.cli.terminal.Progress;
import io.tenure.client.ClientInternals;
import io.tenure.client.RoutedStatus;
import io.tenure.client.TenureException;
import io.tenure.client.members.Member;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kv purge-history}. */
@Command(
        name = "purge-history",
        description = {
            "Erase deleted and overwritten values from all members.",
            "Use it after you have deleted a secret that was stored by mistake. " + PurgeCommand.PRICE
                    + " The cluster keeps serving, and it is safe to repeat the command."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:all members are purged",
            "1:--yes is missing",
            "2:no leader responded, so nothing was changed",
            "3:a member may still have old values; fix the cause, and repeat the command",
            "5:denied; a purge needs the admin role or the root certificate"
        },
        footerHeading = Subcommand.EXAMPLES,
        footer = {"  kv purge-history", "  kv purge-history --yes"})
public final class PurgeCommand extends Subcommand {
    static final String PRICE = "After a purge, no earlier change of any key can be listed, read or undone.";
    private static final String REMAINS = "A purge does not reach backups, exports, removed members or freed disk"
            + " blocks, so also replace a leaked secret.";

    @Option(names = "--yes", description = "Purge. Without it, kv only explains the purge.")
    private boolean isConfirmed;

    /** For each member that was tried, why it is not purged; empty if it is. */
    private final Map<Integer, Optional<String>> problems = new TreeMap<>();

    private int denials;

    @Override
    public Integer call() {
        if (!isConfirmed) {
            explain();
            kv.printError("nothing was changed; delete or overwrite the key, and then run 'kv purge-history --yes'");
            return ExitCode.REFUSED;
        }
        OptionalLong acknowledged = AcknowledgedIndex.read(kv.client());
        if (acknowledged.isEmpty()) {
            return deny();
        }
        long revision = acknowledged.getAsLong();
        boolean isComplete = purgeAll(revision) && problems.values().stream().allMatch(Optional::isEmpty);
        if (kv.format() == Format.JSON) {
            printJson(revision, isComplete);
        }
        if (denials == problems.size()) {
            return deny();
        }
        kv.recordWrite(true);
        explain();
        if (!isComplete) {
            kv.err().println("kv: the purge is incomplete; fix the cause, and repeat the command");
        }
        return isComplete ? ExitCode.DONE : ExitCode.UNKNOWN;
    }

    private int deny() {
        kv.err().println("kv: denied: a purge needs the admin role or the root certificate");
        return ExitCode.DENIED;
    }

    private void explain() {
        kv.err().println(PRICE);
        kv.err().println(REMAINS);
    }

    /**
     * Returns whether every member was tried. Members that join meanwhile are included, as they may receive old values.
     */
    private boolean purgeAll(long revision) {
        List<Member> members = untriedMembers();
        InterruptNotice notice = new InterruptNotice(kv.err(), "the purge is incomplete; repeat the command");
        try (notice) {
            for (; !members.isEmpty(); members = untriedMembers()) {
                RoutedStatus status = ClientInternals.routedStatus(kv.client());
                members.forEach(member -> purge(member, status, revision));
            }
            return true;
        } catch (TenureException e) {
            if (problems.isEmpty()) {
                throw e;
            }
            kv.err().println("kv: cannot check whether a member has joined meanwhile: " + e.getMessage());
            return false;
        }
    }

    /**
     * Returns the members that remain to be purged. The leader comes last, so that lagging followers can still catch up
     * from its log.
     */
    private List<Member> untriedMembers() {
        return kv.client().members().stream()
                .filter(member -> !problems.containsKey(member.id()))
                .sorted(Comparator.comparing(Member::isLeader))
                .toList();
    }

    private void purge(Member member, RoutedStatus status, long revision) {
        Optional<String> problem = Optional.empty();
        try (Progress progress = Progress.onStandardError(kv.err())) {
            new MemberPurge(kv.client(), revision, progress).run(member, status);
        } catch (IOException e) {
            denials += e instanceof MemberPurge.Denied ? 1 : 0;
            problem = Optional.of(e.getMessage());
        }
        problems.put(member.id(), problem);
        if (kv.format() == Format.TEXT) {
            kv.out()
                    .println("node " + member.id() + ": "
                            + problem.map(reason -> "NOT purged: " + reason)
                                    .orElse("purged up to revision " + revision));
            kv.out().flush();
        }
    }

    private void printJson(long revision, boolean isComplete) {
        Answers.printJson(kv.out(), json -> {
            json.writeBooleanProperty("complete", isComplete);
            json.writeNumberProperty("revision", revision);
            json.writeArrayPropertyStart("members");
            for (Map.Entry<Integer, Optional<String>> member : problems.entrySet()) {
                json.writeStartObject();
                json.writeNumberProperty("id", member.getKey());
                json.writeBooleanProperty("purged", member.getValue().isEmpty());
                json.writeStringProperty("problem", member.getValue().orElse(null));
                json.writeEndObject();
            }
            json.writeEndArray();
        });
    }
}
