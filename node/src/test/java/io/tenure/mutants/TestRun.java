package io.tenure.mutants;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Runs one JUnit test in this JVM, with a time limit. */
final class TestRun {
    private TestRun() {}

    /**
     * Returns the test's failures, so an empty list means that it passed.
     *
     * @throws IllegalArgumentException if the test was skipped or did not end in time; its thread is then interrupted
     */
    static List<Throwable> failures(DiscoverySelector test, ClassLoader loader, Duration limit)
            throws InterruptedException {
        FutureTask<TestExecutionSummary> run = new FutureTask<>(() -> execute(test));
        Thread thread = new Thread(run, "killer");
        thread.setContextClassLoader(loader);
        thread.setDaemon(true);
        thread.start();
        TestExecutionSummary summary;
        try {
            summary = run.get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            run.cancel(true);
            throw new IllegalArgumentException("the test did not end within " + limit.toMillis() + " ms", e);
        } catch (ExecutionException e) {
            throw new IllegalArgumentException("the test could not run: " + e.getCause(), e);
        }
        if (summary.getTotalFailureCount() == 0 && summary.getTestsSucceededCount() == 0) {
            throw new IllegalArgumentException("the test was skipped");
        }
        return summary.getFailures().stream()
                .map(TestExecutionSummary.Failure::getException)
                .toList();
    }

    /** Leaves out the build's own listeners and extensions, which report on a whole test suite. */
    private static TestExecutionSummary execute(DiscoverySelector test) {
        LauncherDiscoveryRequest request = LauncherDiscoveryRequestBuilder.request()
                .selectors(test)
                .filters(EngineFilter.includeEngines("junit-jupiter"))
                .enableImplicitConfigurationParameters(false)
                .build();
        LauncherConfig config = LauncherConfig.builder()
                .enableLauncherSessionListenerAutoRegistration(false)
                .enableTestExecutionListenerAutoRegistration(false)
                .build();
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create(config).execute(request, listener);
        return listener.getSummary();
    }
}
