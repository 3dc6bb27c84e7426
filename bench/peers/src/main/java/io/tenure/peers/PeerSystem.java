package io.tenure.peers;

import io.tenure.bench.measure.compare.ComparedClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A system that Tenure is compared with. */
public interface PeerSystem {
    /** Enough for most systems to restart a node and have it catch up. */
    int RESTART_SECONDS = 6;

    /** Returns the display name. */
    String title();

    /** Returns the server's version, and the client's if it differs. */
    String version();

    /** Returns one phrase for each chosen setting. */
    List<String> settings();

    /** Returns one sentence for each limitation of the results. */
    List<String> caveats();

    /** Returns why the system cannot run on this machine, or empty if it can. */
    default Optional<String> unavailable() {
        return Optional.empty();
    }

    /** Returns additional JVM options for the system's nodes and client. */
    default List<String> jvmOptions() {
        return List.of();
    }

    /** Returns how long a restarted node needs to catch up. */
    default int restartSeconds() {
        return RESTART_SECONDS;
    }

    /** Returns the directories that the nodes and the client create outside the layout's directory. */
    default List<Path> extraDirectories(ClusterLayout layout) {
        return List.of();
    }

    /** Returns the command that starts a node as an external program, or empty if {@link #runNode} runs it. */
    default Optional<List<String>> externalCommand(ClusterLayout layout, int id) {
        return Optional.empty();
    }

    /** Runs a node in this JVM until the process is killed. */
    void runNode(ClusterLayout layout, int id) throws Exception;

    /** Makes a client. */
    ComparedClient connect(ClusterLayout layout) throws Exception;
}
