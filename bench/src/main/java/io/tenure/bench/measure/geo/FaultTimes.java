package io.tenure.bench.measure.geo;

import io.tenure.bench.measure.geo.FaultTimeline.Impact;
import io.tenure.history.Operation;
import java.util.Collection;
import java.util.List;

/**
 * The times of a fault, in nanoseconds on the same clock as the clients' operations.
 *
 * @param begin the start of the recording
 * @param strike when the injection started
 * @param struck when the injection finished
 * @param healed when the fault was healed
 * @param end the end of the recording
 */
record FaultTimes(long begin, long strike, long struck, long healed, long end) {
    private static final double NANOS_PER_MILLI = 1e6;

    /** Builds a timeline whose times are relative to the start of the fault. */
    FaultTimeline timeline(
            String fault,
            String description,
            String leader,
            String nextLeader,
            List<Impact> regions,
            BulkWriter.Figures bulk) {
        return new FaultTimeline(
                fault,
                description,
                leader,
                (begin - strike) / NANOS_PER_MILLI,
                (struck - strike) / NANOS_PER_MILLI,
                (healed - strike) / NANOS_PER_MILLI,
                (end - strike) / NANOS_PER_MILLI,
                nextLeader,
                regions,
                bulk);
    }

    /** Summarizes one region's reads or writes. {@code firstError} is empty if nothing failed. */
    Impact seen(String region, Operation.Kind kind, Collection<Operation> operations, String firstError) {
        SuccessTimes times = new SuccessTimes();
        long errors = 0;
        long unknown = 0;
        for (Operation operation : operations) {
            if (operation.kind() != kind) {
                continue;
            }
            switch (operation.outcome()) {
                case OK -> {
                    if (operation.returned() >= begin && operation.returned() <= end) {
                        times.add(operation.returned() - strike, operation.returned() - operation.invoke());
                    }
                }
                case FAIL -> errors++;
                case UNKNOWN -> unknown++;
            }
        }
        return new Impact(
                region,
                kind == Operation.Kind.WRITE,
                times.longestGapMillis(0, healed - strike, false, end - strike),
                times.longestGapMillis(healed - strike, end - strike, true, end - strike),
                times.longestGapMillis(begin - strike, 0, true, 0),
                errors,
                unknown,
                firstError,
                times.steps());
    }
}
