package io.tenure.bench.fault.chaos;

import java.io.IOException;
import java.util.List;

/** Fills the disks of nodes temporarily. */
final class DiskFaults {
    private static final int BLOCKS_LEFT_MAX = 16;

    private final ChaosEnvironment context;

    DiskFaults(ChaosEnvironment context) {
        this.context = context;
    }

    String fullLeader() throws IOException, InterruptedException {
        return full(List.of(context.leader().id()));
    }

    String fullFollower() throws IOException, InterruptedException {
        return full(List.of(context.otherThan(context.leader().id())));
    }

    String fullAll() throws IOException, InterruptedException {
        return full(context.cluster().ids());
    }

    private String full(List<Integer> ids) throws IOException, InterruptedException {
        try {
            for (int id : ids) {
                context.machines().disk(id).fill(context.random().nextInt(BLOCKS_LEFT_MAX));
            }
            context.waitFaultDuration();
        } finally {
            for (int id : ids) {
                context.machines().disk(id).free();
            }
        }
        return "nodes " + ids;
    }
}
