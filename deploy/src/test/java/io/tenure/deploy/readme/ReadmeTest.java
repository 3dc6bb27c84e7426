package io.tenure.deploy.readme;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ReadmeTest {
    private static final String ETCD_API = "bench/results/etcd-api.md";
    private static final String REGIONS = "bench/results/gcp3/etcd-api/geo.md";
    private static final String READ_LEASES = "bench/results/gcp3/read-leases/geo.md";
    private static final String RATES = "## Throughput and CPU time";
    private static final String OTHERS = "## Other figures";

    @Test
    void theTableOfTheReadmeMatchesItsReports() {
        List<String> sdk = medians("bench/results/sdk.md", RATES, "SET of 100 B; 64");

        assertThat(Readme.read().tableRows("## Performance").stream().skip(1).map(row -> row.subList(1, 3)))
                .containsExactly(
                        List.of(sdk.getFirst(), "Aeron Cluster: " + sdk.getLast()),
                        medians(ETCD_API, RATES, "Put of 100 B; 64"),
                        medians(ETCD_API, RATES, "Linearizable Range of one key; 64"),
                        medians(ETCD_API, OTHERS, "Resident memory"),
                        List.of(restarts(0), restarts(1)),
                        medians(ETCD_API, OTHERS, "The longest gap"),
                        medians(REGIONS, "## Outages", "Loss of the leader's region"),
                        List.of(inEachRegion(REGIONS, "Tenure SET"), inEachRegion(REGIONS, "etcd, default timing SET")),
                        List.of(inEachRegion(REGIONS, "Tenure GET"), inEachRegion(REGIONS, "etcd, default timing GET")),
                        List.of(inEachRegion(READ_LEASES, "Tenure GET of `config/`"), ""));
    }

    private static String restarts(int system) {
        return Stream.of("60MB", "600MB", "2GB")
                .map(size -> medians("bench/results/recovery.md", OTHERS, size + ": a restart after `kill -9`, wall"))
                .map(seconds -> seconds.get(system))
                .collect(Collectors.joining(", "));
    }

    /** Returns the figures of both systems in the row whose title begins like this, without their ranges. */
    private static List<String> medians(String report, String heading, String title) {
        List<String> row = Readme.read(report).tableRows(heading).stream()
                .filter(each -> each.get(0).startsWith(title))
                .findFirst()
                .orElseThrow();
        return row.subList(1, 3).stream().map(ReadmeTest::firstWord).toList();
    }

    private static String inEachRegion(String report, String column) {
        List<List<String>> summary = Readme.read(report).tableRows("## Summary");
        return summary.stream()
                .skip(1)
                .map(row -> firstWord(row.get(summary.get(0).indexOf(column))))
                .collect(Collectors.joining(", "));
    }

    private static String firstWord(String cell) {
        return cell.split(" ", 2)[0];
    }
}
