package io.tenure.cli.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class HostStatesTest {
    private static final HostReport OLD = new HostReport("app/", 1, "", HostReport.LOADED, "");
    private static final HostReport NEW = new HostReport("app/", 2, "", HostReport.LOADED, "");

    private final HostStates hosts = new HostStates("app/");

    @Test
    void aHostStaysLoadedUnlessItReportsAFailureOfTheTree() {
        read(0, Map.of("a", NEW, "b", NEW, "c", NEW, "d", OLD));
        read(60, Map.of("b", OLD, "c", NEW.with(HostReport.REJECTED, "typo"), "d", OLD));
        assertThat(hosts.progress()).isEqualTo("2 of 4 hosts have loaded the files; waiting for 'd'");
        assertThat(hosts.problems().toString()).contains("'c' rejected: typo", "'d' timed out");
    }

    @Test
    void aMissingHostIsAwaitedForTenSecondsAfterTheLastOutage() {
        read(0, Map.of("a", OLD));
        read(1, Map.of());
        hosts.onOutage();
        read(60, Map.of());
        read(69, Map.of());
        assertThat(hosts.awaited()).containsExactly("a");
        read(70, Map.of());
        assertThat(hosts.awaited()).isEmpty();
        assertThat(hosts.problems()).singleElement().asString().contains("vanished");
        read(71, Map.of("a", NEW));
        assertThat(hosts.problems()).isEmpty();
    }

    @Test
    void aForeignOrMalformedReportFailsAtOnce() {
        read(0, Map.of("a", new HostReport("other/", 2, "", HostReport.LOADED, "")));
        read(0, Collections.singletonMap("b", null));
        assertThat(hosts.awaited()).isEmpty();
        assertThat(hosts.problems()).hasSize(2).allMatch(problem -> problem.contains("does not report on this prefix"));
    }

    private void read(int second, Map<String, HostReport> reports) {
        hosts.onReports(reports, report -> report.revision() == 2, TimeUnit.SECONDS.toNanos(second));
    }
}
