package io.tenure.bench.measure.compare;

import io.tenure.bench.harness.etcd.Store;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** One piece of work, and how each interface asks for it. Each interface makes a row. */
final class Feature {
    /** The interfaces. etcd runs the first two. Each of the others is compared with etcd's gRPC. */
    enum Port {
        GRPC,
        JSON,
        SDK,
        REDIS,
        HTTP,
        KV
    }

    /** Blocks until the work is done, and throws if a response is wrong. */
    interface Step {
        void run(Caller caller) throws Exception;
    }

    private final String title;
    private final int callerCount;
    private final Map<Port, Step> steps = new EnumMap<>(Port.class);
    private Step preparation = _ -> {};
    private Step refill;

    Feature(String title, int callerCount) {
        this.title = title;
        this.callerCount = callerCount;
    }

    /** Sets what runs once, before the first step. It is not timed. */
    Feature after(Step step) {
        preparation = step;
        return this;
    }

    /** Sets what runs before each step of a single caller. It is not timed. */
    Feature eachAfter(Step step) {
        refill = step;
        return this;
    }

    Feature on(Port port, Step step) {
        steps.put(port, step);
        return this;
    }

    List<Row> rows(Setup setup) {
        List<Row> rows = new ArrayList<>();
        for (Port port : steps.keySet()) {
            String name = title + " (" + port.name().toLowerCase(Locale.ROOT) + ")";
            rows.add(new Row.Load(name, name, setup, callerCount, 3, clients -> prepare(clients, port)));
        }
        return rows;
    }

    private Traffic prepare(Clients clients, Port wanted) throws Exception {
        Port port = clients.servers.etcd().store() == Store.TENURE || wanted == Port.JSON ? wanted : Port.GRPC;
        Step step = steps.get(port);
        Caller.Shared shared = new Caller.Shared(clients, port);
        List<Caller> callers = IntStream.range(0, callerCount)
                .mapToObj(number -> new Caller(shared, number))
                .toList();
        clients.own(() -> callers.getFirst().delete(shared.prefix, shared.prefix + "~"));
        preparation.run(callers.getFirst());
        return new Traffic() {
            @Override
            public CompletableFuture<?> next(int caller) {
                try {
                    step.run(callers.get(caller));
                    return CompletableFuture.completedFuture(null);
                } catch (Exception e) {
                    return CompletableFuture.failedFuture(e);
                }
            }

            @Override
            public boolean blocks() {
                return true;
            }

            @Override
            public boolean refill() throws Exception {
                if (refill != null) {
                    refill.run(callers.getFirst());
                }
                return refill != null;
            }
        };
    }
}
