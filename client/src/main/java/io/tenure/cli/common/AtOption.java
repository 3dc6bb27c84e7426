package io.tenure.cli.common;

import io.tenure.cli.terminal.Progress;
import io.tenure.client.KeyRange;
import io.tenure.client.PastView;
import io.tenure.client.TenureClient;
import io.tenure.protocol.When;
import java.io.PrintWriter;
import picocli.CommandLine.Option;

/** The option {@code --at} of the commands that read keys. */
public final class AtOption {
    @Option(
            names = "--at",
            paramLabel = "WHEN",
            converter = WhenConverter.class,
            description = "Read one past state: " + When.FORMS + ".")
    private When when;

    public boolean isGiven() {
        return when != null;
    }

    /** Finds the state, and reports its revision on standard error unless the user has named it. */
    public PastView resolve(TenureClient client, KeyRange range, PrintWriter err, Progress progress) {
        PastView view = WhenConverter.resolve(client, when, range);
        if (!(when instanceof When.Revision)) {
            err.println("kv: reading revision " + view.revision()
                    + view.time().map(time -> ", the state at " + time).orElse(""));
        }
        return view.withProgress(progress::showReplay);
    }
}
