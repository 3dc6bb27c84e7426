package io.tenure.peers.aeron;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.tenure.bench.harness.load.Target;
import io.tenure.bench.measure.compare.ComparedClient;
import io.tenure.peers.ClusterLayout;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

/**
 * A client of Aeron Cluster. One thread polls all its sessions, because more polling threads would take CPU time from
 * the nodes.
 */
final class AeronClient implements ComparedClient {
    private static final long END_MILLIS_MAX = 10_000;

    private final ClusterLayout layout;
    private final boolean sharesIngress;
    private final MediaDriver driver;
    private final Aeron aeron;
    private final List<AeronSession> sessions = new CopyOnWriteArrayList<>();
    private final AeronSession first;
    private final Thread thread = new Thread(this::work, "aeron-client");

    AeronClient(ClusterLayout layout, boolean sharesIngress) {
        this.layout = layout;
        this.sharesIngress = sharesIngress;
        driver = MediaDriver.launch(AeronPeer.driverContext(layout, "client"));
        aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName()));
        first = new AeronSession(layout, aeron, sharesIngress);
        sessions.add(first);
        thread.setDaemon(true);
        thread.start();
    }

    private void work() {
        IdleStrategy idle = new BackoffIdleStrategy();
        while (!sessions.isEmpty()) {
            int work = 0;
            for (AeronSession session : sessions) {
                work += session.work();
            }
            if (work == 0) {
                sessions.removeIf(AeronSession::hasEnded);
            }
            idle.idle(work);
        }
    }

    @Override
    public Target connectAnother() {
        AeronSession session = new AeronSession(layout, aeron, sharesIngress);
        sessions.add(session);
        return session;
    }

    @Override
    public CompletableFuture<?> set(String key, String value) {
        return first.set(key, value);
    }

    @Override
    public CompletableFuture<String> get(String key) {
        return first.get(key);
    }

    @Override
    public int leader() {
        return first.leader();
    }

    @Override
    public Failure failure(Throwable error) {
        return first.failure(error);
    }

    @Override
    public void close() {
        sessions.forEach(AeronSession::close);
        try {
            thread.join(END_MILLIS_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        aeron.close();
        driver.close();
    }
}
