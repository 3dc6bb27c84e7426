package io.tenure.api.overview;

import io.tenure.protocol.proto.TrafficSample;
import java.util.Arrays;
import java.util.function.Function;
import java.util.stream.LongStream;
import tools.jackson.core.JsonGenerator;

/** Adds up the members' traffic samples for each second. */
final class TrafficJson {
    /**
     * Traffic newer than this is incomplete and omitted. A sample belongs to the second that contains its midpoint, so
     * it can end half a second later.
     */
    private static final long INCOMPLETE_MILLIS = 1_600;

    /** The latency is that of the member with the most writes, because only a leader has any. */
    private record Sum(long reads, long writes, long failed, TrafficSample busiest) {
        static Sum of(TrafficSample sample) {
            return new Sum(sample.getReads(), sample.getWrites(), sample.getFailed(), sample);
        }

        Sum plus(TrafficSample sample) {
            return new Sum(
                    reads + sample.getReads(),
                    writes + sample.getWrites(),
                    failed + sample.getFailed(),
                    sample.getWrites() > busiest.getWrites() ? sample : busiest);
        }

        Double millis(long micros) {
            return writes == 0 ? null : Fields.toMillis(micros);
        }
    }

    private TrafficJson() {}

    static void write(JsonGenerator json, Overview cluster, int seconds) {
        long first = Math.floorDiv(cluster.timeMillis - INCOMPLETE_MILLIS, 1000) - seconds + 1;
        Sum[] sums = new Sum[seconds];
        for (Run run : cluster.runs) {
            long offset = Math.floorDiv(run.startMillis() - 500, 1000) - first;
            for (TrafficSample sample : run.report().getSamplesList()) {
                long at = offset + sample.getSecond();
                if (at >= 0 && at < seconds) {
                    sums[(int) at] = sums[(int) at] == null ? Sum.of(sample) : sums[(int) at].plus(sample);
                }
            }
        }
        json.writeNumberProperty("timeMillis", cluster.timeMillis);
        Fields.numbers(
                json,
                "seconds",
                LongStream.range(first, first + seconds).boxed().toList());
        writeSeries(json, "reads", sums, Sum::reads);
        writeSeries(json, "writes", sums, Sum::writes);
        writeSeries(json, "failed", sums, Sum::failed);
        writeSeries(json, "writeP50Millis", sums, sum -> sum.millis(sum.busiest.getWriteP50Micros()));
        writeSeries(json, "writeP99Millis", sums, sum -> sum.millis(sum.busiest.getWriteP99Micros()));
    }

    private static void writeSeries(JsonGenerator json, String name, Sum[] sums, Function<Sum, Number> value) {
        Fields.numbers(
                json,
                name,
                Arrays.stream(sums)
                        .map(sum -> sum == null ? null : value.apply(sum))
                        .toList());
    }
}
