package io.tenure.bench.measure.compare;

import static io.tenure.bench.harness.etcd.Requests.check;

import io.tenure.bench.harness.process.ClusterPlan.CommandResult;
import io.tenure.bench.harness.process.ProcessCluster.Leader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Profiles the nodes that are JVMs. Its methods do nothing if their directory is null. */
final class FlightRecordings {
    /** The recorder starts with the node, because starting it later discards compiled code. */
    static final List<String> JVM_OPTIONS =
            List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:+DebugNonSafepoints", "-XX:StartFlightRecording");

    private FlightRecordings() {}

    static void start(Servers servers, Path directory) throws IOException, InterruptedException {
        for (int id = 0;
                directory != null && servers.isJava() && id < servers.nodes().size();
                id++) {
            send(servers, id, "JFR.start", "settings=profile");
        }
    }

    /** Writes a file for each node. */
    static void stop(Servers servers, Path directory, String title) throws IOException, InterruptedException {
        for (int id = 0;
                directory != null && servers.isJava() && id < servers.nodes().size();
                id++) {
            String node = servers.leader().map(Leader::id).orElse(-1) == id ? "-leader" : "-node" + id;
            Path file = directory.toAbsolutePath().resolve(title.replaceAll("\\W+", "-") + node + ".jfr");
            send(servers, id, "JFR.stop", "filename=\"" + file + "\"");
        }
    }

    private static void send(Servers servers, int id, String command, String argument)
            throws IOException, InterruptedException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        String pid = Long.toString(servers.nodes().get(id).pid());
        CommandResult result = CommandResult.of(List.of(jcmd, pid, command, "name=load", argument));
        check(result.exitCode() == 0, "jcmd has failed: " + result.output());
    }
}
