package io.tenure.bench.fault.chaos;

import io.tenure.bench.fault.failover.PinnedReader;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.bench.harness.process.ProcessCluster.Leader;
import java.io.IOException;
import java.util.List;

/** Kills, pauses and restarts node processes. */
final class ProcessFaults {

    private final ChaosEnvironment context;
    private final ProcessCluster cluster;

    ProcessFaults(ChaosEnvironment context) {
        this.context = context;
        this.cluster = context.cluster();
    }

    String killLeader() throws IOException, InterruptedException {
        Leader leader = context.leader();
        cluster.kill(leader.id());
        cluster.awaitLeader(ChaosEnvironment.RECOVERY_TIME_MAX, leader.term());
        context.waitFaultDuration();
        cluster.start(leader.id());
        return "node " + leader.id() + ", leader of term " + leader.term();
    }

    String killFollower() throws IOException, InterruptedException {
        return killed(List.of(context.otherThan(context.leader().id())));
    }

    String killTwo() throws IOException, InterruptedException {
        int leader = context.leader().id();
        return killed(List.of(leader, context.otherThan(leader)));
    }

    String killAll() throws IOException, InterruptedException {
        return killed(cluster.ids());
    }

    String killed(List<Integer> ids) throws IOException, InterruptedException {
        for (int id : ids) {
            cluster.kill(id);
        }
        context.waitFaultDuration();
        for (int id : ids) {
            cluster.start(id);
        }
        return "nodes " + ids;
    }

    String pauseLeader() throws IOException, InterruptedException {
        Leader leader = context.leader();
        try (PinnedReader reader = context.pinReaderTo(leader.id())) {
            paused(List.of(leader.id()));
            reader.finish();
            return "node " + leader.id() + ", leader of term " + leader.term() + ", which answered " + reader.answered()
                    + " direct reads";
        }
    }

    String pauseFollower() throws IOException, InterruptedException {
        return paused(List.of(context.otherThan(context.leader().id())));
    }

    String pauseAll() throws IOException, InterruptedException {
        return paused(cluster.ids());
    }

    String paused(List<Integer> ids) throws IOException, InterruptedException {
        try {
            for (int id : ids) {
                cluster.pause(id);
            }
            context.waitFaultDuration();
        } finally {
            for (int id : ids) {
                if (cluster.isRunning(id)) {
                    cluster.resume(id);
                }
            }
        }
        return "nodes " + ids;
    }

    String restartLeader() throws IOException, InterruptedException {
        return restarted(context.leader().id());
    }

    String restartFollower() throws IOException, InterruptedException {
        return restarted(context.otherThan(context.leader().id()));
    }

    String restartRolling() throws IOException, InterruptedException {
        for (int id : cluster.ids()) {
            restarted(id);
            cluster.awaitCaughtUp(id, ChaosEnvironment.RECOVERY_TIME_MAX);
        }
        return "nodes " + cluster.ids();
    }

    String restarted(int id) throws IOException, InterruptedException {
        cluster.stop(id);
        cluster.start(id);
        return "node " + id;
    }
}
