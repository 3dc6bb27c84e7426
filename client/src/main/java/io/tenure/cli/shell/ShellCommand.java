package io.tenure.cli.shell;

import io.tenure.cli.common.Subcommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kv shell}. It is separate from {@link Shell}, so that JLine is loaded only when a shell runs. */
@Command(
        name = "shell",
        description = {
            "Run commands from a terminal or script over one connection.",
            "The shell continues after a line fails, and exits with the code of the first line that failed."
        },
        footerHeading = Subcommand.EXAMPLES,
        footer = {"  kv shell", "  kv shell < commands.txt"})
public final class ShellCommand extends Subcommand {
    @Option(
            names = "--no-history",
            description = "Do not save typed lines. By default they are saved, values included, in ~/.kv_history, which"
                    + " only you can read. A line that begins with a space is never saved.")
    private boolean hasNoHistory;

    @Override
    public Integer call() {
        String cluster = String.join(",", kv.client().options().addresses());
        kv.enterShell();
        return new Shell(kv, cluster, kv.out(), kv.err()).run(kv.in(), !hasNoHistory);
    }
}
