package io.tenure.deploy.readme;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.manual.Repository;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class ReadmeTest {
    private static final String ONE_MACHINE = "bench/results/etcd-api.md";
    private static final String REGIONS = "bench/results/gcp3/etcd-api/geo.md";

    @Test
    void theTableOfTheReadmeMatchesItsReports() {
        List<List<String>> rates = Readme.read(ONE_MACHINE).tableRows("## Throughput and CPU time");
        List<List<String>> others = Readme.read(ONE_MACHINE).tableRows("## Other figures");
        List<List<String>> outages = Readme.read(REGIONS).tableRows("## Outages");
        String etcdReads = inEachRegion("etcd, default timing GET");

        assertThat(Readme.read().tableRows("## Performance").stream().skip(1).map(row -> row.subList(1, 3)))
                .containsExactly(
                        medians(rates, "Put of 100 B; 64"),
                        medians(rates, "Linearizable Range of one key; 64"),
                        medians(others, "Resident memory"),
                        medians(others, "The longest gap"),
                        medians(outages, "Loss of the leader's region"),
                        List.of(inEachRegion("Tenure SET"), inEachRegion("etcd, default timing SET")),
                        List.of(inEachRegion("Tenure GET of `config/`"), etcdReads),
                        List.of(inEachRegion("Tenure GET of other keys"), etcdReads));
    }

    @Test
    void theWarningAboutSlowReadsMatchesItsReport() {
        List<List<String>> rows = Readme.read(REGIONS).tableRows("## Tenure, leader in us-east1");
        List<String> leased = rows.stream()
                .filter(row -> row.containsAll(List.of("GET of leased keys", "europe-west1")))
                .findFirst()
                .orElseThrow();
        long p99 = Math.round(Double.parseDouble(leased.get(rows.get(0).indexOf("p99"))));

        assertThat(Repository.read("README.md"))
                .contains("one read in a hundred took " + p99 + " ms or more in Europe");
    }

    /** Returns Tenure's and etcd's figures in the row whose title begins like this, without their ranges. */
    private static List<String> medians(List<List<String>> table, String title) {
        List<String> row = table.stream()
                .filter(each -> each.get(0).startsWith(title))
                .findFirst()
                .orElseThrow();
        return row.subList(1, 3).stream().map(ReadmeTest::firstWord).toList();
    }

    private static String inEachRegion(String column) {
        List<List<String>> summary = Readme.read(REGIONS).tableRows("## Summary");
        return summary.stream()
                .skip(1)
                .map(row -> firstWord(row.get(summary.get(0).indexOf(column))))
                .collect(Collectors.joining(", "));
    }

    private static String firstWord(String cell) {
        return cell.split(" ", 2)[0];
    }
}
