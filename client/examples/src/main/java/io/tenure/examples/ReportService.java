package io.tenure.examples;

import io.tenure.client.CallInterruptedException;
import io.tenure.client.NotDoneException;
import io.tenure.client.OutcomeUnknownException;
import io.tenure.client.TenureClient;
import io.tenure.client.recipes.CachedView;
import io.tenure.client.recipes.Election;
import io.tenure.client.recipes.HeldKey;
import io.tenure.client.recipes.KeepAlive;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * A whole service. Every instance follows its settings, and the elected one writes a report twice a second. On SIGTERM
 * or Ctrl-C, it resigns, so that another instance takes over without waiting for the TTL.
 */
public final class ReportService {
    private static final String SETTINGS = "examples/reports/settings/";
    static final String TITLE = SETTINGS + "title";
    static final String LEADER = "examples/reports/leader";
    static final String REPORT = "examples/reports/latest";

    /** This is longer than the client's timeout, for which closing can wait during an outage. */
    private static final int STOP_SECONDS_MAX = 20;

    private ReportService() {}

    /** Runs until it is stopped. Start it in two terminals, and stop the leader to see the other take over. */
    public static void main(String[] arguments) {
        String addresses = arguments.length > 0 ? arguments[0] : "127.0.0.1:7200,127.0.0.1:7201,127.0.0.1:7202";
        String name = "process-" + ProcessHandle.current().pid();
        Thread service = Thread.currentThread();
        CountDownLatch closed = new CountDownLatch(1);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(service, closed)));

        // Java closes these in reverse order, so the client is still open while the recipes delete their keys.
        try (TenureClient client = TenureClient.connect(addresses);
                KeepAlive keepAlive = new KeepAlive(client, Duration.ofSeconds(15));
                CachedView settings = new CachedView(client, SETTINGS)) {
            Election election = new Election(keepAlive, LEADER);
            while (!service.isInterrupted()) {
                try (HeldKey leadership = election.campaign(name)) {
                    System.out.println(name + " is the leader");
                    lead(client, settings, leadership);
                }
            }
        } catch (InterruptedException | CallInterruptedException e) {
            service.interrupt();
        } finally {
            closed.countDown();
        }
    }

    /** Writes reports until the leadership is lost. */
    private static void lead(TenureClient client, CachedView settings, HeldKey leadership) throws InterruptedException {
        CountDownLatch ended = new CountDownLatch(1);
        var _ = leadership.ended().thenRun(ended::countDown);
        do {
            // A view that has stopped never changes again, so exit and let the supervisor restart the service.
            settings.failure().or(settings::denial).ifPresent(cause -> {
                throw cause;
            });
            String title = settings.get(TITLE).orElse("Untitled");
            try {
                // After a pause, two instances can both believe that they lead. The guard of only one succeeds.
                if (!client.set(REPORT, title, leadership.guard()).held()) {
                    return;
                }
            } catch (NotDoneException | OutcomeUnknownException e) {
                // The next report replaces this one, so it needs no retry.
                System.err.println("the report was not confirmed: " + e.getMessage());
            }
        } while (!ended.await(500, TimeUnit.MILLISECONDS));
    }

    /** The JVM exits as soon as its shutdown hooks return, so this one waits until the service has resigned. */
    private static void stop(Thread service, CountDownLatch closed) {
        service.interrupt();
        try {
            if (!closed.await(STOP_SECONDS_MAX, TimeUnit.SECONDS)) {
                System.err.println("could not resign in time; the leader's key will expire instead");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
