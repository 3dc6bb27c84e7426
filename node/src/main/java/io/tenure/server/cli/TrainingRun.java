package io.tenure.server.cli;

import io.tenure.command.CommandProcess;
import io.tenure.protocol.tls.TlsFileException;
import io.tenure.server.TenureNode;
import io.tenure.server.training.FirstRequests;
import io.tenure.server.training.TrainingFleet;
import java.io.IOException;

/**
 * Runs small clusters in this process, so that the launcher's scripts can record what belongs in a node's class data
 * archive. The nodes use free loopback ports, and leave their data in the working directory. The exit code is 0 if the
 * requests succeeded.
 */
final class TrainingRun {
    /** Selects this run. It has no main method, because the JDK packages are opened only with {@code java -jar}. */
    static final String PROPERTY = "tenure.training";

    /** The size of a {@link TrainingFleet}, which is worth its time only if the JVM saves method profiles. */
    private static final String CLIENTS_PROPERTY = "tenure.training.clients";

    /** With a thousand clients, the code for etcd's calls then runs often enough for the optimizing compiler. */
    private static final int ETCD_CALLS_PER_CLIENT = 20;

    private TrainingRun() {}

    /** Returns the exit code. */
    static int run() {
        return CommandProcess.run("tenure", Main.REFUSED, new String[] {"--conf", "unused"}, (out, err, words) -> {
            try {
                Main.commandLine(TenureNode::start, words).parseArgs(words);
                CompilerDirectives.addInBackground();
                int clients = Integer.getInteger(CLIENTS_PROPERTY, 0);
                FirstRequests.run(Math.max(1, ETCD_CALLS_PER_CLIENT * clients));
                if (clients > 0) {
                    TrainingFleet.run(clients);
                }
                return 0;
            } catch (IOException | TlsFileException | InterruptedException | RuntimeException | Error e) {
                // Without an exit, the threads of a node would keep the process alive.
                e.printStackTrace(err);
                return Main.REFUSED;
            }
        });
    }
}
