package io.tenure.bench.measure.stalls;

import static com.google.protobuf.ByteString.copyFromUtf8;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.client.CallOptions;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.GrpcStream;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.DeleteRangeRequest;
import io.tenure.api.etcd.proto.LeaseGrantRequest;
import io.tenure.api.etcd.proto.LeaseId;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.RequestOp;
import io.tenure.api.etcd.proto.TxnRequest;
import io.tenure.api.etcd.proto.WatchRequest;
import io.tenure.api.etcd.proto.WatchResponse;
import io.tenure.bench.measure.stalls.Loads.Group;
import io.tenure.bench.measure.stalls.Loads.Load;
import io.tenure.client.TenureClient;
import io.tenure.protocol.Limits;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The most expensive requests of etcd's API. */
final class EtcdLoads {
    private static final int WRITE_BYTES = (3 << 19) - 4096;
    private static final int OPERATIONS = 125;
    private static final int SORTED_KEYS = 1_000_000;
    private static final int DELETED_VALUE_BYTES = 10_000;
    private static final int LEASES = 1_000;
    private static final int TXNS_PER_LEASE = 1_000 / OPERATIONS;
    private static final int WATCHES_OF_STREAM = 100_000;
    private static final int CALLS_OF_CONNECTION = 10_000;
    private static final int EXPIRING_SECONDS = 20;

    /** On a slow machine, the last revocations would find that shorter leases have expired. */
    private static final int REVOKED_SECONDS = 90;

    private static final int FEW = 4;
    private static final int SOME = 60;

    private static final ByteString BINARY = Loads.random(WRITE_BYTES);

    private EtcdLoads() {}

    static List<Load> all() {
        PutRequest put = put("w", BINARY).build();
        TxnRequest puts = puts(i -> put("t" + i, BINARY.substring(0, WRITE_BYTES / OPERATIONS)));
        RangeRequest large = prefix("large").build();
        TxnRequest largeInTxn = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestRange(large))
                .build();
        RangeRequest sort = prefix("sorted/")
                .setSortTarget(RangeRequest.SortTarget.VALUE)
                .setSortOrder(RangeRequest.SortOrder.DESCEND)
                .setLimit(10_000)
                .build();
        return List.of(
                both("etcd-put-binary", FEW, etcd -> etcd.await(Rpc.PUT, put)),
                both("etcd-txn-binary", FEW, etcd -> etcd.await(Rpc.TXN, puts)),
                both("etcd-range-large", FEW, etcd -> etcd.await(Rpc.RANGE, large)),
                both("etcd-txn-range-large", 2, etcd -> etcd.await(Rpc.TXN, largeInTxn)),
                both(
                        "etcd-range-crowd",
                        SOME,
                        etcd -> etcd.await(Rpc.RANGE, prefix("many").build())),
                alone("etcd-delete-10000", EtcdLoads::deleteLargeValues),
                alone("etcd-revoke-leases", etcd -> endLeases(etcd, true)),
                alone("etcd-expire-leases", etcd -> endLeases(etcd, false)),
                alone("etcd-watches-100000", etcd -> watchAndDisconnect(etcd, 1, WATCHES_OF_STREAM)),
                alone("etcd-streams-10000", etcd -> watchAndDisconnect(etcd, CALLS_OF_CONNECTION, 1)),
                new Load(
                        "etcd-sort-million",
                        both("", FEW, etcd -> etcd.await(Rpc.RANGE, sort)).groups(),
                        EtcdLoads::writeSortedKeys));
    }

    private static Load both(String name, int connections, EtcdSender.Round round) {
        return Loads.both(name, connections, EtcdSender.of(round));
    }

    private static Load alone(String name, EtcdSender.Round round) {
        return new Load(name, List.of(new Group(1, false, EtcdSender.of(round))));
    }

    private static void writeSortedKeys(TenureClient client) {
        for (int first = 0; first < SORTED_KEYS; first += Limits.ATOMIC_KEYS_MAX) {
            client.setAll(IntStream.range(first, first + Limits.ATOMIC_KEYS_MAX)
                    .boxed()
                    .collect(Collectors.toMap(i -> "sorted/" + i, i -> Integer.toHexString(Integer.reverse(i)))));
        }
    }

    private static void deleteLargeValues(EtcdSender etcd) throws IOException {
        ByteString value = copyFromUtf8("v".repeat(DELETED_VALUE_BYTES));
        etcd.awaitAll(
                Rpc.TXN, Limits.ATOMIC_KEYS_MAX / OPERATIONS, 2, txn -> puts(i -> put("gone/" + txn + "/" + i, value)));
        RangeRequest.Builder all = prefix("gone/");
        etcd.await(
                Rpc.DELETE_RANGE,
                DeleteRangeRequest.newBuilder()
                        .setKey(all.getKey())
                        .setRangeEnd(all.getRangeEnd())
                        .build());
    }

    /** The leases are renewed together while their keys are written, so they also expire together. */
    private static void endLeases(EtcdSender etcd, boolean revokes) throws IOException {
        long firstId = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE / 2);
        IntFunction<LeaseId> id = i -> LeaseId.newBuilder().setID(firstId + i).build();
        etcd.awaitAll(
                Rpc.LEASE_GRANT,
                LEASES,
                LEASES,
                i -> LeaseGrantRequest.newBuilder()
                        .setID(firstId + i)
                        .setTTL(revokes ? REVOKED_SECONDS : EXPIRING_SECONDS)
                        .build());
        for (int part = 0; part < 2 * TXNS_PER_LEASE; part++) {
            int firstTxn = part * LEASES / 2;
            etcd.awaitAll(
                    Rpc.TXN,
                    LEASES / 2,
                    FEW,
                    txn -> puts(i -> put("leased/" + (firstTxn + txn) + "/" + i, ByteString.EMPTY)
                            .setLease(firstId + (firstTxn + txn) % LEASES)));
            etcd.awaitAll(Rpc.LEASE_KEEP_ALIVE, LEASES, LEASES, id);
        }
        if (revokes) {
            etcd.awaitAll(Rpc.LEASE_REVOKE, LEASES, LEASES, id);
        }
        while (etcd.await(Rpc.RANGE, prefix("leased/").setCountOnly(true).build())
                        .getCount()
                > 0) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
        }
    }

    /** Watches a key for each number, as a proxy does for its clients, and then drops the connection. */
    private static void watchAndDisconnect(EtcdSender etcd, int streams, int watchesOfStream) {
        CountDownLatch created = new CountDownLatch(streams * watchesOfStream);
        try (GrpcClient client = etcd.connect()) {
            for (int stream = 0; stream < streams; stream++) {
                GrpcStream<WatchRequest, WatchResponse> call =
                        client.open(Rpc.WATCH, CallOptions.NONE, _ -> created.countDown());
                for (int watch = 0; watch < watchesOfStream; watch++) {
                    WatchRequest.Builder request = WatchRequest.newBuilder();
                    request.getCreateRequestBuilder().setKey(copyFromUtf8("watched/" + stream + "/" + watch));
                    call.send(request.build());
                }
            }
            if (!created.await(Stalls.TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                throw new IllegalStateException(created.getCount() + " watches were not created");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static PutRequest.Builder put(String key, ByteString value) {
        return PutRequest.newBuilder().setKey(copyFromUtf8(key)).setValue(value);
    }

    private static TxnRequest puts(IntFunction<PutRequest.Builder> put) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        IntStream.range(0, OPERATIONS).forEach(i -> txn.addSuccessBuilder().setRequestPut(put.apply(i)));
        return txn.build();
    }

    private static RangeRequest.Builder prefix(String prefix) {
        return RangeRequest.newBuilder().setKey(copyFromUtf8(prefix)).setRangeEnd(copyFromUtf8(prefix + "~"));
    }
}
