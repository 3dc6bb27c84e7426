package io.tenure.bench.fault.chaos;

import io.tenure.bench.fault.failover.PinnedReader;
import io.tenure.bench.harness.process.ProcessCluster.Leader;
import io.tenure.bench.harness.relay.Cut;
import io.tenure.bench.harness.relay.LinkConditions;
import java.io.IOException;
import java.time.Duration;

/** Partitions and slows down the links between nodes. Clients can always reach every node. */
final class LinkFaults {
    private static final int DELAY_MILLIS_MAX = 60;
    private static final int JITTER_MILLIS_MAX = 20;
    private static final int BYTES_PER_SECOND_MIN = 300_000;
    private static final int BYTES_PER_SECOND_MORE_MAX = 3_000_000;

    private final ChaosEnvironment context;

    LinkFaults(ChaosEnvironment context) {
        this.context = context;
    }

    String cutFromLeader() throws InterruptedException {
        int leader = context.leader().id();
        return cutOneWay(leader, context.otherThan(leader));
    }

    String cutToLeader() throws InterruptedException {
        int leader = context.leader().id();
        return cutOneWay(context.otherThan(leader), leader);
    }

    private String cutOneWay(int from, int to) throws InterruptedException {
        Cut cut = anyCut();
        cut(from, to, cut);
        context.waitFaultDuration();
        context.net().heal();
        return "node " + from + " to node " + to + ", " + cut;
    }

    String partialPartition() throws InterruptedException {
        int leader = context.leader().id();
        int follower = context.otherThan(leader);
        Cut cut = anyCut();
        cut(leader, follower, cut);
        cut(follower, leader, cut);
        context.waitFaultDuration();
        context.net().heal();
        return "between node " + leader + " and node " + follower + ", " + cut;
    }

    String isolateLeader() throws IOException, InterruptedException {
        Leader leader = context.leader();
        try (PinnedReader reader = context.pinReaderTo(leader.id())) {
            Cut cut = isolate(leader.id());
            context.cluster().awaitLeader(ChaosEnvironment.RECOVERY_TIME_MAX, leader.term());
            context.waitFaultDuration();
            context.net().heal();
            reader.finish();
            return "node " + leader.id() + ", leader of term " + leader.term() + ", " + cut + "; it answered "
                    + reader.answered() + " direct reads";
        }
    }

    String isolateFollower() throws InterruptedException {
        return isolated(context.otherThan(context.leader().id()));
    }

    String isolated(int id) throws InterruptedException {
        Cut cut = isolate(id);
        context.waitFaultDuration();
        context.net().heal();
        return "node " + id + ", " + cut;
    }

    Cut isolate(int id) {
        Cut cut = anyCut();
        for (int other : context.others(id)) {
            cut(id, other, cut);
            cut(other, id, cut);
        }
        return cut;
    }

    String slowLinks() throws InterruptedException {
        slowDown();
        context.waitFaultDuration();
        context.waitFaultDuration();
        context.net().heal();
        return "all";
    }

    void slowDown() {
        for (int from : context.cluster().ids()) {
            for (int to : context.others(from)) {
                context.net().set(ChaosEnvironment.place(from), ChaosEnvironment.place(to), slow());
            }
        }
    }

    private LinkConditions slow() {
        return new LinkConditions(
                Duration.ofMillis(context.random().nextInt(DELAY_MILLIS_MAX)),
                Duration.ofMillis(context.random().nextInt(JITTER_MILLIS_MAX)),
                BYTES_PER_SECOND_MIN + context.random().nextInt(BYTES_PER_SECOND_MORE_MAX),
                Cut.NONE);
    }

    private Cut anyCut() {
        return context.random().nextBoolean() ? Cut.HOLD : Cut.CLOSE;
    }

    private void cut(int from, int to, Cut cut) {
        context.net().set(ChaosEnvironment.place(from), ChaosEnvironment.place(to), LinkConditions.FREE.with(cut));
    }
}
