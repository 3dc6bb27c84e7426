package io.tenure.bench.measure.jmh;

import io.tenure.config.Settings;
import io.tenure.gateway.ClientRing;
import io.tenure.gateway.Write;
import io.tenure.model.request.Query;
import io.tenure.model.request.Reply;
import io.tenure.model.request.Response;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.raft.Outcome;
import io.tenure.security.Users;
import io.tenure.stage.Inbox;
import io.tenure.stage.Stage;
import io.tenure.stage.StageThread;
import io.tenure.stage.Wakeup;
import io.tenure.storage.entry.Operation;
import io.tenure.transport.Network;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Measures a round trip between two threads. A SET goes through the client ring buffer, and the reply returns through
 * an inbox. As in a node, an idle thread sleeps and must be woken.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class RingHopBenchmark extends Forked {
    private static final int BATCH = 64;
    /** The ring is small so that it wraps around often. */
    private static final int RING_BYTES = 1 << 16;

    /** The most bytes that a request needs in the ring in addition to its value. */
    private static final int REQUEST_REST_BYTES = 128;

    /** Whether the consumer runs on a Netty event loop or on its own thread. */
    @Param({"SHARED", "DEDICATED"})
    public Settings.Threading threading;

    @Param("100")
    public int valueBytes;

    private final WaitingThread here = new WaitingThread();
    private final Wakeup wakeup = new Wakeup();
    private final Inbox<Response> replies = new Inbox<>(2 * BATCH, here);
    private ClientRing ring;
    private final Write write = new Write();
    private Network network;
    private Runnable stop;
    private int answered;

    @Setup
    public void setUp() {
        write.key().wrap(Writes.key(1).getBytes(StandardCharsets.UTF_8));
        int requestBytes = REQUEST_REST_BYTES + valueBytes;
        ring = new ClientRing(Math.max(RING_BYTES, 2 * BATCH * requestBytes), requestBytes);
        write.value().wrap(Writes.value(valueBytes).getBytes(StandardCharsets.UTF_8));
        if (threading == Settings.Threading.SHARED) {
            network = Network.open(task -> new Thread(task, "benchmark-network"), System::nanoTime);
            var runner = network.newRunner(here::fail);
            wakeup.connect(runner);
            runner.start(new Responder());
            stop = () -> {
                runner.stop().join();
                network.close();
            };
        } else {
            StageThread thread = new StageThread(new Responder(), System::nanoTime, here::fail);
            wakeup.connect(thread);
            thread.start();
            stop = thread::close;
        }
    }

    @TearDown
    public void tearDown() {
        stop.run();
    }

    /** Sends one request and waits for its reply. */
    @Benchmark
    public int thereAndBack() throws InterruptedException {
        return exchange(1);
    }

    /** 64 requests at once, and their answers; the score is for one of them. */
    @Benchmark
    @OperationsPerInvocation(BATCH)
    public int thereAndBackInBatches() throws InterruptedException {
        return exchange(BATCH);
    }

    private int exchange(int count) throws InterruptedException {
        answered = 0;
        for (int i = 0; i < count; i++) {
            write.begin(Operation.SET, Writes.SESSION, 0, i + 1);
            if (!ring.offerWrite(i, write, Users.ANY_VERSION)) {
                throw new IllegalStateException("the ring is full");
            }
            wakeup.wake();
        }
        here.awaitUntil(() -> {
            replies.drain(reply -> answered++, BATCH);
            return answered == count;
        });
        return answered;
    }

    /** Replies to each request immediately. */
    private final class Responder implements Stage, ClientRing.Handler {
        @Override
        public int doWork() {
            ring.drain(this, BATCH);
            // When the ring wraps around, a drain can return nothing although requests are waiting.
            return ring.isEmpty() ? 0 : 1;
        }

        @Override
        public long wakeAtNanos() {
            return NEVER;
        }

        @Override
        public String roleName() {
            return "benchmark-consumer";
        }

        @Override
        public void onWrite(long ticket, Write taken, long usersVersion) {
            Reply reply = new Reply(ticket, Outcome.DONE, Writes.TERM, 0, taken.number(), taken.session(), null);
            if (!replies.offer(reply)) {
                throw new IllegalStateException("the inbox is full");
            }
        }

        @Override
        public void onTransaction(long ticket, TransactionRequest transaction, long usersVersion) {
            throw new IllegalStateException("no transaction was sent");
        }

        @Override
        public void onRead(long ticket, ReadMode mode, long leastIndex, Query query) {
            throw new IllegalStateException("no read was sent");
        }

        @Override
        public void onOpenSession(long ticket, int owner) {
            throw new IllegalStateException("no session was requested");
        }

        @Override
        public void onAwaitApplied(long ticket, long index) {
            throw new IllegalStateException("no index was awaited");
        }
    }
}
