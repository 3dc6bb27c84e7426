package io.tenure.server;

import io.tenure.api.http.HttpPort;
import io.tenure.config.Settings;
import io.tenure.kv.store.MemoryBounds;
import io.tenure.protocol.MachineId;
import io.tenure.replica.history.HistoryStage;
import io.tenure.stage.Clock;
import io.tenure.transport.ClientMemory;
import io.tenure.transport.Network;
import java.time.InstantSource;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * What a process has once, however many replicas it hosts: the event loops, background threads and the memory budget.
 */
public final class ProcessResources implements AutoCloseable {
    final Clock clock = new Clock.OfMachine(MachineId.current());

    /**
     * The executor for long work outside the stages, such as filling the key table and freeing the space of deleted
     * files.
     */
    final ExecutorService background = prestarted(1, "tenure-background");

    private final HeapBudget heap = HeapBudget.ofThisJvm();
    private final int replicas;
    private final Network network;
    private final ClientMemory clientMemory = new ClientMemory(heap.clientBytesMax(), clock);
    private Network httpNetwork;
    private Network etcdNetwork;

    /**
     * Starts the threads.
     *
     * @param replicas how many replicas share the heap
     */
    public ProcessResources(int replicas) {
        this.replicas = replicas;
        network = Network.open(task -> new Thread(task, "tenure-network"), clock, clientMemory);
    }

    public Network network() {
        return network;
    }

    /** The event loop of the HTTP port, which starts on first use. */
    synchronized Network httpNetwork() {
        if (httpNetwork == null) {
            httpNetwork = HttpPort.openNetwork(task -> new Thread(task, "tenure-http"), network);
        }
        return httpNetwork;
    }

    /** The event loop of the etcd port, which starts on first use. */
    public synchronized Network etcdNetwork() {
        if (etcdNetwork == null) {
            etcdNetwork = Network.open(task -> new Thread(task, "tenure-etcd"), clock, clientMemory)
                    .with(network.loads());
        }
        return etcdNetwork;
    }

    MemoryBounds memoryForReplica(Settings settings) {
        heap.requireRoomForQueue(settings);
        return heap.forReplica(replicas, settings);
    }

    /**
     * Returns the resources for historical reads. Each of a replica's two readers may use a quarter of its client
     * memory budget.
     */
    HistoryStage.Resources historyForReplica() {
        return new HistoryStage.Resources(
                InstantSource.system(), clientMemory.bytesMax() / 4 / replicas, clientMemory::addShared);
    }

    /** Stops the threads. Close the nodes first. */
    @Override
    public synchronized void close() {
        if (httpNetwork != null) {
            httpNetwork.close();
        }
        if (etcdNetwork != null) {
            etcdNetwork.close();
        }
        network.close();
        background.shutdown();
    }

    /** Creates a thread pool. The threads start now, because later the system may have none left. */
    static ExecutorService prestarted(int threads, String name) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads, threads, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> daemon(task, name));
        pool.prestartAllCoreThreads();
        return pool;
    }

    static Thread daemon(Runnable task, String name) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }
}
