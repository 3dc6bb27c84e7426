package io.tenure.cli.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class ReloadStateTest {
    private ReloadState runs = new ReloadState(1);

    /** The clock overflows during the tests. */
    private long nowNanos = Long.MAX_VALUE - 1;

    @Test
    void changesDuringARunCauseOneMoreRun() {
        change(1);
        assertThat(runs.startIfDue(nowNanos)).isTrue();
        change(2);
        change(3);
        assertThat(runs.startIfDue(nowNanos)).isFalse();
        runs.onEnd(null, nowNanos);
        assertThat(runs.result()).isEqualTo(files(1));
        run(null);
        assertThat(runs.result()).isEqualTo(files(3));
        assertThat(runs.hasSucceeded()).isTrue();
    }

    @Test
    void aFailureIsReportedAfterTheLastRetryAndLastsUntilTheFilesChange() {
        runs = new ReloadState(7);
        change(1);
        run("broken");
        for (int seconds : new int[] {1, 2, 4, 8, 16, 32, 32}) {
            assertThat(runs.result()).isNull();
            nowNanos += TimeUnit.SECONDS.toNanos(seconds);
            assertThat(runs.startIfDue(nowNanos - 1)).isFalse();
            run("broken");
        }
        runs.onShown(files(2));
        assertThat(runs.result()).isEqualTo(files(2).with(HostReport.FAILED, "broken"));
        change(3);
        run(null);
        assertThat(runs.result()).isEqualTo(files(3));
    }

    @Test
    void steadyChangesDoNotHideFailures() {
        change(1);
        for (int revision = 2; revision <= 3; revision++) {
            assertThat(runs.result()).isNull();
            assertThat(runs.startIfDue(nowNanos)).isTrue();
            change(revision);
            runs.onEnd("broken", nowNanos);
        }
        assertThat(runs.result()).isEqualTo(files(2).with(HostReport.FAILED, "broken"));
    }

    @Test
    void theRunOfAnEarlierExportIsAwaitedAndProvesNothing() {
        runs.inheritRun();
        runs.onShown(files(1));
        assertThat(runs.startIfDue(nowNanos)).isFalse();
        runs.onEnd(null, nowNanos);
        assertThat(runs.result()).isNull();
        run(null);
        assertThat(runs.result()).isEqualTo(files(1));
    }

    private void change(long revision) {
        runs.request(nowNanos);
        runs.onShown(files(revision));
    }

    private void run(String failure) {
        assertThat(runs.startIfDue(nowNanos)).isTrue();
        runs.onEnd(failure, nowNanos);
    }

    private static HostReport files(long revision) {
        return new HostReport("app/", revision, "", HostReport.LOADED, "");
    }
}
