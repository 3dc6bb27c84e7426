package io.tenure.bench.fault.failover;

import com.google.protobuf.ByteString;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.NodeConnection;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.history.Operation;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.GetRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ReadMode;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Keeps sending reads to one node without waiting for the responses. A paused leader therefore finds reads queued when
 * it resumes, and must not serve stale values. Only successful reads are added to the history.
 */
public final class PinnedReader implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofMillis(2);
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(20);

    private final String name;
    private final String keyPrefix;
    private final int keys;
    private final ReadMode mode;
    private final Duration interval;
    private final Consumer<Operation> history;
    private final NodeConnection connection;
    private final Map<Long, PendingRead> open = new ConcurrentHashMap<>();
    private final Thread sender = new Thread(this::sendReads, "pinned-sender");
    private final Thread receiver = new Thread(this::receiveResponses, "pinned-receiver");
    private volatile boolean stopping;
    private final AtomicLong answered = new AtomicLong();
    private volatile IOException failure;

    private record PendingRead(String key, long invoke) {}

    /** Connects to a node, and starts sending lease reads. */
    public PinnedReader(
            String name, ProcessCluster cluster, int node, String keyPrefix, int keys, Consumer<Operation> history)
            throws IOException {
        this(name, cluster, node, keyPrefix, keys, ReadMode.LEASE, INTERVAL, history);
    }

    /** Starts reading in the given mode, which must be linearizable, with the given pause between reads. */
    public PinnedReader(
            String name,
            ProcessCluster cluster,
            int node,
            String keyPrefix,
            int keys,
            ReadMode mode,
            Duration interval,
            Consumer<Operation> history)
            throws IOException {
        this.mode = mode;
        this.interval = interval;
        this.name = name;
        this.keyPrefix = keyPrefix;
        this.keys = keys;
        this.history = history;
        connection = cluster.connectTo(node, REPLY_TIMEOUT);
        sender.setDaemon(true);
        receiver.setDaemon(true);
        sender.start();
        receiver.start();
    }

    private void sendReads() {
        try {
            long id = 1;
            for (; !stopping; id++) {
                sendRead(id);
                Await.pause(interval);
            }
            // One more response wakes up the receiver, so that it notices the stop.
            sendRead(id);
        } catch (IOException e) {
            failure = e;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void sendRead(long id) throws IOException {
        String key = keyPrefix + ThreadLocalRandom.current().nextInt(keys);
        open.put(id, new PendingRead(key, System.nanoTime()));
        connection.send(ClientRequest.newBuilder()
                .setSentMillis(System.currentTimeMillis())
                .setId(id)
                .setGet(GetRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setMode(mode))
                .build());
    }

    private void receiveResponses() {
        try {
            while (!stopping || !open.isEmpty()) {
                ClientReply reply = connection.receive();
                long returned = System.nanoTime();
                PendingRead read = open.remove(reply.getId());
                if (read == null) {
                    throw new IOException("a response without a request: " + reply.getId());
                }
                if (reply.getOutcome() == Outcome.DONE) {
                    String value = reply.getFound() ? reply.getValue().toStringUtf8() : null;
                    history.accept(Operation.read(name, read.key, value, read.invoke, returned));
                    answered.incrementAndGet();
                }
            }
        } catch (IOException e) {
            failure = e;
        }
    }

    public void awaitDisconnection() throws InterruptedException {
        receiver.join();
    }

    /** Returns the number of successful reads. */
    public long answered() {
        return answered.get();
    }

    /**
     * Stops sending, and waits for the outstanding responses.
     *
     * @throws IOException if the connection broke
     */
    public void finish() throws IOException, InterruptedException {
        stopping = true;
        sender.join(REPLY_TIMEOUT.toMillis());
        receiver.join(REPLY_TIMEOUT.toMillis());
        if (failure != null) {
            throw failure;
        }
        if (receiver.isAlive()) {
            throw new IOException(open.size() + " reads have no response");
        }
    }

    @Override
    public void close() throws IOException {
        stopping = true;
        connection.close();
    }
}
