package io.tenure.server;

import io.tenure.replica.Replica;
import io.tenure.stage.StageThread;
import io.tenure.transport.NettyStageRunner;
import io.tenure.transport.Network;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/** Runs stages on their own threads or on the event loop, and stops them. Confined to one thread. */
final class StageRunners {
    private final Network network;
    private final Consumer<Throwable> onFailure;
    private final Deque<StageThread> threads = new ArrayDeque<>();
    private final List<NettyStageRunner> onLoop = new ArrayList<>();

    StageRunners(Network network, Consumer<Throwable> onFailure) {
        this.network = network;
        this.onFailure = onFailure;
    }

    void startThread(Replica.Part part) {
        StageThread thread = new StageThread(part.stage(), network.clock(), onFailure);
        threads.push(thread);
        part.wakeup().connect(thread);
        thread.start();
    }

    NettyStageRunner startOnLoop(Replica.Part part) {
        NettyStageRunner runner = network.newRunner(onFailure);
        onLoop.add(runner);
        part.wakeup().connect(runner);
        runner.start(part.stage());
        return runner;
    }

    /** Stops the stages on the event loop, and then the threads in the reverse order of their start. */
    void stop() {
        onLoop.forEach(runner -> runner.stop().join());
        threads.forEach(StageThread::close);
    }
}
