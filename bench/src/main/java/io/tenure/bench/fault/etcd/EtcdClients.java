package io.tenure.bench.fault.etcd;

import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.EmptyRequest;
import io.tenure.bench.fault.check.Violations;
import io.tenure.bench.harness.load.Target;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.LogText;
import io.tenure.protocol.tls.Dialer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** The lock holders and watchers that use the etcd port during faults. One thread controls them. */
public final class EtcdClients implements AutoCloseable {
    private static final int CONTENDERS = 3;
    private static final Duration PAUSE = Duration.ofMillis(50);

    private final EtcdEndpoints endpoints;
    private final EtcdLock lock;
    private final List<EtcdWatcher> watchers;
    private final List<Thread> threads = new ArrayList<>();
    private final Violations violations = new Violations();
    private volatile boolean isStopped;

    private interface Turn {
        void take() throws InterruptedException;
    }

    /**
     * @param addresses supplies the etcd ports of the current members, on any thread
     * @param watchedPrefix keys that other clients write
     */
    public EtcdClients(Supplier<List<String>> addresses, Dialer dialer, String watchedPrefix) {
        endpoints = new EtcdEndpoints(addresses, dialer);
        lock = new EtcdLock(endpoints);
        watchers = List.of(new EtcdWatcher(endpoints, watchedPrefix), new EtcdWatcher(endpoints, EtcdLock.PREFIX));
    }

    /** Whether these clients write a key, as the log spells it. Leases are keys that begin with the byte 0xff. */
    public static boolean isOwnKey(String key) {
        return key.startsWith(EtcdLock.PREFIX) || key.startsWith("\\xff");
    }

    /** Returns a client for SETs and GETs, which is valid until {@link #close}. */
    public Target target() {
        return new EtcdTarget(endpoints);
    }

    public void start() {
        watchers.forEach(watcher -> repeat(watcher::watchAtOneNode));
        for (int i = 0; i < CONTENDERS; i++) {
            repeat(() -> lock.contend(() -> isStopped));
        }
    }

    private void repeat(Turn turn) {
        Runnable loop = () -> {
            try {
                while (!isStopped) {
                    turn.take();
                    Await.pause(PAUSE);
                }
            } catch (InterruptedException | RuntimeException e) {
                violations.add("an etcd client has failed: " + e);
            }
        };
        Thread thread = new Thread(loop, "etcd-client-" + threads.size());
        thread.setDaemon(true);
        threads.add(thread);
        thread.start();
    }

    /** Ends the clients, and waits until their leases and keys have expired, so that the log no longer changes. */
    public void stop() throws InterruptedException {
        isStopped = true;
        for (Thread thread : threads) {
            thread.join();
        }
        Await.until(() -> hasNoLeases() && lock.isFree(), () -> "the end of all etcd leases and their keys");
    }

    private boolean hasNoLeases() {
        EmptyRequest all = EmptyRequest.getDefaultInstance();
        return EtcdLock.succeeds(() ->
                endpoints.any().await(Rpc.LEASE_LEASES, all, EtcdEndpoints.CALL).getLeasesCount() == 0);
    }

    /** Returns the violations, given the whole log. Call this and {@link #summary} after {@link #stop}. */
    public List<String> verify(LogText log) {
        lock.verify().forEach(violations::add);
        watchers.forEach(watcher -> watcher.verify(log).forEach(violations::add));
        return violations.list();
    }

    public List<String> summary() {
        List<String> lines = new ArrayList<>(List.of(lock.summary()));
        watchers.forEach(watcher -> lines.add(watcher.summary()));
        return lines;
    }

    @Override
    public void close() {
        isStopped = true;
        endpoints.close();
    }
}
