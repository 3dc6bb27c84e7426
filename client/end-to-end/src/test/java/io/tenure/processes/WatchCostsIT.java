package io.tenure.processes;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.AbstractParser;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.Int32Value;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.tenure.api.etcd.client.CallOptions;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.GrpcStream;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.DeleteRangeRequest;
import io.tenure.api.etcd.proto.EmptyRequest;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.TxnRequest;
import io.tenure.api.etcd.proto.WatchCreateRequest;
import io.tenure.api.etcd.proto.WatchRequest;
import io.tenure.api.etcd.proto.WatchResponse;
import io.tenure.bench.harness.process.AllPorts;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ClassArchive;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.JvmOptions;
import io.tenure.bench.harness.process.ProcessCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What watches cost one node with a heap of 512 MiB. The limits are real times, so it needs an idle machine. */
@Tag("long")
final class WatchCostsIT {
    private static final int PUTS_PER_TXN = 100;

    /** Returns the number of a response's events. Parsing them would pause this JVM for longer than the node. */
    private static final class EventCounter extends AbstractParser<Int32Value> {
        @Override
        public Int32Value parsePartialFrom(CodedInputStream in, ExtensionRegistryLite unused)
                throws InvalidProtocolBufferException {
            int count = 0;
            try {
                for (int tag = in.readTag(); tag != 0 && in.skipField(tag); tag = in.readTag()) {
                    count += WireFormat.getTagFieldNumber(tag) == WatchResponse.EVENTS_FIELD_NUMBER ? 1 : 0;
                }
            } catch (IOException e) {
                throw new InvalidProtocolBufferException(e);
            }
            return Int32Value.of(count);
        }
    }

    @TempDir
    private Path directory;

    private ProcessCluster cluster;
    private GrpcClient etcd;
    private GrpcClient watcher;

    private void start(String ringSize) throws Exception {
        AllPorts ports = AllPorts.withEtcd(1);
        List<String> settings =
                List.of("profile: lan", "etcd: {port: " + ports.etcd(0) + ", versionBytesMax: " + ringSize + "}");
        cluster = new ProcessCluster(
                new ClusterPlan(1, ClassArchive.NODE.jar(), directory, settings, JvmOptions.deployed(3))
                        .withJvmOption("-Xmx512m"));
        cluster.startAll();
        ports.awaitEtcd(0);
        etcd = GrpcClient.to("127.0.0.1:" + ports.etcd(0));
        watcher = GrpcClient.to("127.0.0.1:" + ports.etcd(0));
    }

    @AfterEach
    void stop() {
        etcd.close();
        watcher.close();
        cluster.close();
    }

    /** Returns the revision of the last write. */
    private long put(int count, IntFunction<String> keys) {
        long revision = 0;
        for (int done = 0; done < count; done += PUTS_PER_TXN) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int at = done; at < done + PUTS_PER_TXN; at++) {
                txn.addSuccessBuilder()
                        .setRequestPut(PutRequest.newBuilder()
                                .setKey(copyFromUtf8(keys.apply(at)))
                                .setValue(copyFromUtf8("value")));
            }
            revision = etcd.await(Rpc.TXN, txn.build()).getHeader().getRevision();
        }
        return revision;
    }

    private static WatchRequest watch(String start, String end, long revision) {
        return WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(copyFromUtf8(start))
                        .setRangeEnd(copyFromUtf8(end))
                        .setStartRevision(revision))
                .build();
    }

    @ParameterizedTest
    @CsvSource({"160 MiB, 2", "32 MiB, 10"})
    void fiveThousandQuietWatchesResumeBehindHalfAMillionChanges(String ringSize, int secondsMax) throws Exception {
        start(ringSize);
        long quiet = put(5_000, at -> "app/" + at + "/quiet/key");
        put(512_000, at -> "app/" + at % 5_000 + "/busy");

        long startNanos = System.nanoTime();
        try (GrpcStream<WatchRequest, WatchResponse> stream = watcher.open(Rpc.WATCH, CallOptions.NONE)) {
            for (int at = 0; at < 5_000; at++) {
                stream.send(watch("app/" + at + "/quiet/", "app/" + at + "/quiet0", quiet + 1));
            }
            stream.send(WatchRequest.newBuilder()
                    .setProgressRequest(EmptyRequest.getDefaultInstance())
                    .build());
            for (int at = 0; at < 5_000; at++) {
                assertThat(stream.next(Await.TIMEOUT)).matches(each -> each.getCreated() && !each.getCanceled());
            }
            assertThat(stream.next(Await.TIMEOUT).getWatchId()).as("progress").isEqualTo(-1);
        }

        Duration took = Duration.ofNanos(System.nanoTime() - startNanos);
        System.out.println(
                "with a ring of " + ringSize + ", the watches have resumed after " + took.toMillis() + " ms");
        assertThat(took).isLessThan(Duration.ofSeconds(secondsMax));
    }

    @Test
    void aDeletionUnderManyOverlappingWatchesDelaysNoRange() throws Exception {
        start("32 MiB");
        for (int i = 0; i < 2; i++) {
            System.out.println("while the JVM warms up, the slowest Range has taken "
                    + slowestRange(1_000).toMillis() + " ms");
        }

        Duration slowest = slowestRange(15_000);

        System.out.println("the slowest Range has taken " + slowest.toMillis() + " ms");
        assertThat(slowest).isLessThan(Duration.ofMillis(100));
    }

    /** Deletes 9,000 keys under so many watches, and reads until 1,000 of those have their events. */
    private Duration slowestRange(int watchCount) throws Exception {
        put(9_000, at -> "m/" + at);
        RangeRequest range =
                RangeRequest.newBuilder().setKey(copyFromUtf8("other")).build();
        AtomicInteger created = new AtomicInteger();
        AtomicInteger delivered = new AtomicInteger();
        try (GrpcStream<WatchRequest, Int32Value> stream = watcher.open(
                new Rpc<>(Rpc.WATCH.path(), new EventCounter()),
                CallOptions.NONE,
                each -> (each.getValue() == 9_000 ? delivered : created).incrementAndGet())) {
            for (int at = 0; at < watchCount; at++) {
                stream.send(watch("a" + at, "z", 0));
            }
            Await.until(
                    () -> etcd.await(Rpc.RANGE, range).getCount() == 0 && created.get() == watchCount,
                    () -> "all watches");
            DeleteRangeRequest delete = DeleteRangeRequest.newBuilder()
                    .setKey(copyFromUtf8("m/"))
                    .setRangeEnd(copyFromUtf8("m0"))
                    .build();
            var deletion = etcd.call(Rpc.DELETE_RANGE, delete, CallOptions.NONE);

            long slowestNanos = 0;
            for (long deadline = System.nanoTime() + Await.TIMEOUT.toNanos(); delivered.get() < 1_000; ) {
                long startNanos = System.nanoTime();
                assertThat(startNanos).isLessThan(deadline);
                etcd.await(Rpc.RANGE, range);
                slowestNanos = Math.max(slowestNanos, System.nanoTime() - startNanos);
            }

            assertThat(deletion.join().getDeleted()).isEqualTo(9_000);
            return Duration.ofNanos(slowestNanos);
        }
    }
}
