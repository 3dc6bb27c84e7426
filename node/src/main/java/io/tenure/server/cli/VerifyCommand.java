package io.tenure.server.cli;

import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.wal.JournalCheck;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code tenure verify}: checks all files of a stopped node and reports the result. It changes nothing. */
@Command(
        name = "verify",
        description = "Verifies all files in the data directory of a stopped node, and changes nothing. The last"
                + " line of the output is \"good\" or \"damaged\". Exits with 1 if it finds corruption.",
        mixinStandardHelpOptions = true,
        versionProvider = Main.Version.class,
        sortOptions = false)
final class VerifyCommand implements Callable<Integer> {
    private final Disk disk;

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            required = true,
            description = "The node's data directory, such as /var/lib/tenure/logs_node_0.")
    private String folder;

    VerifyCommand(Disk disk) {
        this.disk = disk;
    }

    /** As a node's command line has it. */
    VerifyCommand() {
        this(new FileDisk());
    }

    @Override
    public Integer call() {
        JournalCheck.Report report = JournalCheck.check(disk, folder);
        PrintWriter out = spec.commandLine().getOut();
        out.println(folder + ": entries " + report.entries() + ", terms " + report.terms() + ", bytes "
                + report.textBytes() + ", last synced index " + report.mark());
        report.notes().forEach(note -> out.println("note: " + note));
        report.problems().forEach(problem -> out.println("corrupt: " + problem));
        out.println(report.isDamaged() ? "damaged" : "good");
        out.flush();
        return report.isDamaged() ? Main.REFUSED : CommandLine.ExitCode.OK;
    }
}
