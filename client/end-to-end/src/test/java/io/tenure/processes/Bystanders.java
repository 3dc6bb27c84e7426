package io.tenure.processes;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.client.CallOptions;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.GrpcStream;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.LeaseGrantRequest;
import io.tenure.api.etcd.proto.LeaseId;
import io.tenure.api.etcd.proto.LeaseResponse;
import io.tenure.api.etcd.proto.LockRequest;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.bench.harness.process.Await;
import io.tenure.client.ClientOptions;
import io.tenure.client.TenureClient;
import io.tenure.client.recipes.FencedLock;
import io.tenure.client.recipes.HeldKey;
import io.tenure.client.recipes.KeepAlive;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** A lock holder and a writer on the etcd port, and the same with the SDK. None of their calls may ever fail. */
final class Bystanders implements AutoCloseable {
    /** It is long, because the test must pass on a busy machine. */
    private static final Duration TTL = Duration.ofSeconds(30);

    private static final long PAUSE_NANOS = 20_000_000;

    private interface Step {
        void run() throws Exception;
    }

    /** Repeats a step on a thread of its own. */
    private final class Loop {
        final String name;
        final AtomicLong count = new AtomicLong();
        final AtomicLong longestNanos = new AtomicLong();
        final CompletableFuture<Void> ended = new CompletableFuture<>();

        Loop(String name, Step step) {
            this.name = name;
            new Thread(() -> repeat(step), name).start();
        }

        private void repeat(Step step) {
            try {
                while (!isClosed) {
                    long startNanos = System.nanoTime();
                    step.run();
                    longestNanos.accumulateAndGet(System.nanoTime() - startNanos, Math::max);
                    count.incrementAndGet();
                    LockSupport.parkNanos(PAUSE_NANOS);
                }
                ended.complete(null);
            } catch (Exception | AssertionError e) {
                ended.completeExceptionally(e);
            }
        }
    }

    private final GrpcClient holder;
    private final GrpcClient writer;
    private final TenureClient sdk;
    private final KeepAlive alive;
    private final HeldKey sdkLock;
    private final ByteString etcdLock;
    private final List<Loop> loops;
    private volatile boolean isClosed;

    Bystanders(String etcdAddress, String addresses) {
        holder = GrpcClient.to(etcdAddress);
        writer = GrpcClient.to(etcdAddress);
        sdk = TenureClient.connect(ClientOptions.of(addresses).withTimeout(TTL));
        alive = new KeepAlive(sdk, TTL);
        sdkLock = new FencedLock(alive, "sdk-lock", "holder").tryAcquire().orElseThrow();
        LeaseId lease = grant();
        etcdLock = lock("etcd-lock", lease);
        GrpcStream<LeaseId, LeaseResponse> renewals = holder.open(Rpc.LEASE_KEEP_ALIVE, CallOptions.NONE);
        loops = List.of(
                new Loop("renewal", () -> {
                    renewals.send(lease);
                    assertThat(renewals.next(TTL).getTTL()).isEqualTo(TTL.toSeconds());
                }),
                new Loop("put and get", this::putAndGet),
                new Loop("SDK write", () -> sdk.set("sdk-key", "v".repeat(1_000))));
    }

    private LeaseId grant() {
        LeaseGrantRequest request =
                LeaseGrantRequest.newBuilder().setTTL(TTL.toSeconds()).build();
        return LeaseId.newBuilder()
                .setID(holder.await(Rpc.LEASE_GRANT, request).getID())
                .build();
    }

    private ByteString lock(String name, LeaseId lease) {
        LockRequest request = LockRequest.newBuilder()
                .setName(copyFromUtf8(name))
                .setLease(lease.getID())
                .build();
        return holder.await(Rpc.LOCK, request).getKey();
    }

    private void putAndGet() {
        ByteString key = copyFromUtf8("etcd-time");
        ByteString value = copyFromUtf8(System.nanoTime() + "v".repeat(1_000));
        writer.await(
                Rpc.PUT, PutRequest.newBuilder().setKey(key).setValue(value).build());
        assertThat(writer.await(Rpc.RANGE, RangeRequest.newBuilder().setKey(key).build())
                        .getKvs(0)
                        .getValue())
                .isEqualTo(value);
    }

    /** Checks that all still make progress, hold their locks and can take another. Returns their longest waits. */
    String assertUnharmed() throws InterruptedException {
        StringBuilder waits = new StringBuilder();
        for (Loop loop : loops) {
            long before = loop.count.get();
            Await.until(() -> loop.count.get() > before + 1 || loop.ended.isDone(), () -> "another " + loop.name);
            assertThat(loop.ended).as(loop.name).isNotDone();
            waits.append(" %s %d ms;".formatted(loop.name, loop.longestNanos.getAndSet(0) / 1_000_000));
        }
        assertThat(sdkLock.isHeld()).isTrue();
        assertThat(holder.await(
                                Rpc.RANGE,
                                RangeRequest.newBuilder().setKey(etcdLock).build())
                        .getCount())
                .isOne();
        LeaseId second = grant();
        lock("second-lock", second);
        holder.await(Rpc.LEASE_REVOKE, second);
        return waits.toString();
    }

    @Override
    public void close() {
        isClosed = true;
        // A failure has been reported by assertUnharmed.
        loops.forEach(loop -> loop.ended.exceptionally(failure -> null).join());
        alive.close();
        sdk.close();
        holder.close();
        writer.close();
    }
}
