package io.tenure.bench.measure.wide;

import java.util.EnumMap;
import java.util.Map;

/** One piece of work, and how each interface asks for it. */
final class Workload {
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

    final String title;
    final int callers;
    final Map<Port, Step> steps = new EnumMap<>(Port.class);

    /** Runs once, before the first step. It is not timed. */
    Step setUp = caller -> {};

    /** Runs before each step of a single caller, and is not timed. It is null if the steps need nothing. */
    Step refill;

    Workload(String title, int callers) {
        this.title = title;
        this.callers = callers;
    }

    Workload after(Step step) {
        setUp = step;
        return this;
    }

    Workload eachAfter(Step step) {
        refill = step;
        return this;
    }

    Workload on(Port port, Step step) {
        steps.put(port, step);
        return this;
    }
}
