package io.tenure.bench.measure.compare;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static io.tenure.bench.harness.etcd.Requests.check;
import static io.tenure.bench.harness.etcd.Requests.letters;
import static io.tenure.bench.measure.compare.Feature.Port.GRPC;
import static io.tenure.bench.measure.compare.Feature.Port.HTTP;
import static io.tenure.bench.measure.compare.Feature.Port.JSON;
import static io.tenure.bench.measure.compare.Feature.Port.KV;
import static io.tenure.bench.measure.compare.Feature.Port.REDIS;
import static io.tenure.bench.measure.compare.Feature.Port.SDK;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toMap;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.Compare;
import io.tenure.api.etcd.proto.EmptyRequest;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.TxnRequest;
import io.tenure.bench.harness.etcd.Requests;
import io.tenure.bench.harness.load.ValueKind;
import io.tenure.bench.measure.compare.Setup.Ports;
import io.tenure.client.Condition;
import io.tenure.client.KeyRange;
import io.tenure.client.Scan;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** The rows that time each feature through each interface. Where etcd lacks a feature, its row has the nearest work. */
final class WideRows {
    private static final int MANY = 48;
    private static final int KEYS = 10_000;
    private static final Feature.Step FILL = c -> c.fill(KEYS, KEYS, letters());
    private static final String TEXT = letters().toStringUtf8();
    private static final String SCRIPT = "local v = redis.call('GET', KEYS[1]) return redis.call('SET', KEYS[1], v)";

    private final List<Feature> table = new ArrayList<>();

    static List<Row> all() {
        Setup filled = Setup.shared(Ports.ALL, servers -> Procedures.put(servers, 100_000, 100_000, Requests::letters));
        // In a shared cluster, the second system would have rested during the turn of the first.
        Setup justFilled = new Setup(Ports.ALL, Setup.Lifetime.ONE_TURN, filled.filling());
        List<Row> rows = new ArrayList<>(List.of(
                procedure("New nodes: the first 20000 Puts", Setup.NEW_NODES, 1, Procedures::firstPuts),
                procedure(
                        "New nodes: 100000 Puts of 2 KiB with 10 compactions",
                        Setup.NEW_NODES,
                        1,
                        Procedures::overwrites),
                procedure("With 100000 keys: a backup", filled, 5, Procedures::backup),
                procedure("With 100000 keys: one key from the command line", filled, 5, Procedures::commandLineGet),
                new Row.Procedure(
                        "With 100000 keys: an idle second, and the memory at rest", justFilled, 1, Procedures::rest)));
        rows.addAll(new Feature("A new TLS connection with one request", 4)
                .on(GRPC, Caller::connectOnce)
                .rows(Setup.shared(Ports.ALL_WITH_TLS, _ -> {})));
        Setup empty = Setup.shared(Ports.ALL, _ -> {});
        features().forEach(feature -> rows.addAll(feature.rows(empty)));
        return rows;
    }

    private interface TitledSteps {
        void run(String title, Servers servers, Row.Figures figures) throws Exception;
    }

    private static Row procedure(String title, Setup setup, int turnsMax, TitledSteps steps) {
        return new Row.Procedure(title, setup, turnsMax, (servers, figures) -> steps.run(title, servers, figures));
    }

    private static List<Feature> features() {
        WideRows all = new WideRows();
        IntStream.of(MANY, 1).forEach(callers -> all.put("100 B", callers, ValueKind.LETTERS, 100));
        IntStream.of(MANY, 1).forEach(callers -> all.get("100 B", callers, KEYS, 100));
        IntStream.of(13, 128).forEach(all::batches);
        IntStream.of(10, 1_000).forEach(all::pages);
        IntStream.of(KEYS, 100_000).forEach(all::past);
        IntStream.of(1, 100, 3_000).forEach(all::watches);
        all.updates();
        all.leases();
        IntStream.of(100, KEYS, 100_000).forEach(all::deletion);
        all.get("100 KiB", 4, 50, 100 << 10);
        all.put("4 KiB of JSON", MANY, ValueKind.JSON, 4 << 10);
        all.put("100 KiB of JSON", 4, ValueKind.JSON, 100 << 10);
        all.put("100 KiB of random bytes", 4, ValueKind.BINARY, 100 << 10);
        all.put("1 MiB of JSON", 2, ValueKind.JSON, 1 << 20);
        return all.table;
    }

    private Feature add(String title, int callers) {
        table.add(new Feature(title + (callers > 1 ? "; " + callers + " callers" : ""), callers));
        return table.getLast();
    }

    private static String json(String key, String more) {
        return "{\"key\":\"" + Base64.getEncoder().encodeToString(key.getBytes(UTF_8)) + "\"" + more + "}";
    }

    private static RangeRequest.Builder one(String key) {
        return RangeRequest.newBuilder().setKey(copyFromUtf8(key));
    }

    private static RangeRequest.Builder under(String prefix) {
        return one(prefix).setRangeEnd(copyFromUtf8(prefix + "~"));
    }

    private static List<String> keys(Caller c, int count) {
        int first = Requests.random(KEYS - count);
        return IntStream.range(first, first + count).mapToObj(c::key).toList();
    }

    private void put(String size, int callers, ValueKind kind, int bytes) {
        byte[] value = kind.generate(bytes, new Random(1));
        ByteString wrapped = ByteString.copyFrom(value);
        String text = wrapped.toString(ISO_8859_1);
        String field = ",\"value\":\"" + Base64.getEncoder().encodeToString(value) + "\"";
        int keys = Math.min(KEYS, (16 << 20) / bytes);
        add("Put " + size, callers)
                .on(GRPC, c -> c.call(Rpc.PUT, Caller.put(c.anyKey(keys), wrapped, 0)))
                .on(JSON, c -> c.http("POST", "/v3/kv/put", json(c.anyKey(keys), field)))
                .on(SDK, c -> c.sdk.setBytes(c.anyKey(keys).getBytes(UTF_8), value))
                .on(REDIS, c -> c.redis("SET", c.anyKey(keys), text))
                .on(HTTP, c -> c.http("PUT", "/keys/" + c.anyKey(keys), text));
    }

    private void get(String size, int callers, int keys, int bytes) {
        ByteString value = ByteString.copyFrom(ValueKind.JSON.generate(bytes, new Random(1)));
        add("Get " + size, callers)
                .after(c -> c.fill(keys, keys, value))
                .on(GRPC, c -> c.read(one(c.anyKey(keys)), 1))
                .on(JSON, c -> c.http("POST", "/v3/kv/range", json(c.anyKey(keys), "")))
                .on(SDK, c -> Caller.expect(c.sdk.getBytes(c.anyKey(keys).getBytes(UTF_8))))
                .on(REDIS, c -> c.redis("GET", c.anyKey(keys)))
                .on(HTTP, c -> c.http("GET", "/keys/" + c.anyKey(keys), ""));
    }

    private void batches(int count) {
        String step = "{\"op\":\"set\",\"value\":\"" + TEXT + "\",\"key\":\"";
        var steps = joining("\"}," + step, "{\"steps\":[" + step, "\"}]}");
        var pairs = joining(" " + TEXT + " ", "MSET ", " " + TEXT);
        add("Put " + count + " keys at once", 8)
                .on(GRPC, c -> c.putAll(Requests.random(KEYS - count), count, letters()))
                .on(SDK, c -> c.sdk.setAll(keys(c, count).stream().collect(toMap(key -> key, key -> TEXT))))
                .on(REDIS, c -> c.redis(keys(c, count).stream().collect(pairs).split(" ")))
                .on(HTTP, c -> c.http("POST", "/txn", keys(c, count).stream().collect(steps)));
        add("Get " + count + " keys at once", 8)
                .after(FILL)
                .on(GRPC, c -> {
                    TxnRequest.Builder txn = TxnRequest.newBuilder();
                    keys(c, count).forEach(key -> txn.addSuccessBuilder().setRequestRange(one(key)));
                    check(c.call(Rpc.TXN, txn.build()).getResponsesCount() == count, "a key is missing");
                })
                .on(SDK, c -> c.sdk.getAll(keys(c, count)))
                .on(REDIS, c -> c.redis(("MGET " + String.join(" ", keys(c, count))).split(" ")));
    }

    private void pages(int count) {
        add("List " + count + " keys", 8)
                .after(c -> c.fill(count, count, letters()))
                .on(GRPC, c -> c.read(under(c.row.prefix), count))
                .on(SDK, c -> c.sdk.scan(Scan.of(KeyRange.prefix(c.row.prefix)).withLimit(count)))
                .on(HTTP, c -> c.http("GET", "/keys?limit=" + count + "&prefix=" + c.row.prefix, ""));
        add("List the names of " + 10 * count + " keys", 1)
                .after(c -> c.fill(10 * count, 10 * count, letters()))
                .on(GRPC, c -> c.read(under(c.row.prefix).setKeysOnly(true), 10 * count))
                .on(REDIS, c -> c.scan("0"));
    }

    private void deletion(int count) {
        Feature.Step bySdk = c -> check(c.sdk.deleteAll(KeyRange.prefix(c.row.prefix)) == count, "keys are left");
        add("Delete a prefix of " + count + " keys", 1)
                .eachAfter(c -> c.fill(count, count, letters()))
                .on(GRPC, c -> c.delete(c.row.prefix, c.row.prefix + "~"))
                .on(count > KEYS ? KV : SDK, count > KEYS ? c -> c.kv("delete-prefix", c.row.prefix) : bySdk)
                .on(HTTP, c -> c.http("DELETE", "/keys?prefix=" + c.row.prefix, ""));
    }

    private void past(int changes) {
        Feature.Step change = c -> {
            c.row.revision = c.fill(1_000, 1_000, letters());
            c.fill(changes, 1_000, letters());
        };
        add("Get a key as it was " + changes + " changes ago", 8)
                .after(change)
                .on(GRPC, c -> c.read(one(c.anyKey(1_000)).setRevision(c.row.revision), 1))
                .on(SDK, c -> Caller.expect(c.sdk.at(c.row.revision).get(c.anyKey(1_000))))
                .on(HTTP, c -> c.http("GET", "/keys/" + c.anyKey(1_000) + "?at=" + c.row.revision, ""));
        add("Resume 1000 watches behind " + changes + " changes", 1)
                .after(change)
                .on(GRPC, c -> {
                    AutoCloseable stream = c.watch(1_000, false, c.row.revision + 1);
                    c.awaitEvents(1_000 + changes);
                    stream.close();
                });
    }

    private void watches(int count) {
        int streams = Math.min(count, 10);
        add("A Put reaches " + count + " watches of a prefix", 1)
                .after(c -> {
                    IntStream.range(0, streams).forEach(stream -> c.watch(count / streams, true, 0));
                    c.awaitEvents(count);
                })
                .on(GRPC, c -> {
                    c.call(Rpc.PUT, Caller.put(c.anyKey(KEYS), letters(), 0));
                    c.awaitEvents(count);
                });
    }

    /** Puts a key if its creation revision compares so with 0. */
    private static void putIf(Caller c, Compare.CompareResult result, PutRequest put, RangeRequest.Builder... reads) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        Compare.Builder compare = txn.addCompareBuilder().setKey(put.getKey());
        compare.setTarget(Compare.CompareTarget.CREATE).setResult(result).setCreateRevision(0);
        txn.addSuccessBuilder().setRequestPut(put);
        List.of(reads).forEach(read -> txn.addSuccessBuilder().setRequestRange(read));
        check(c.call(Rpc.TXN, txn.build()).getSucceeded(), "a comparison has failed");
    }

    private void updates() {
        Feature.Step update = c -> putIf(c, Compare.CompareResult.GREATER, Caller.put(c.anyKey(KEYS), letters(), 0));
        add("Update a key on a condition", MANY)
                .after(FILL)
                .on(GRPC, update)
                .on(SDK, c -> c.sdk.set(c.anyKey(KEYS), TEXT, Condition.present(c.key(0))))
                .on(REDIS, c -> c.redis("SET", c.anyKey(KEYS), TEXT, "XX"));
        add("Read and write a key in a Lua script", MANY)
                .after(FILL)
                .on(GRPC, update)
                .on(REDIS, c -> c.redis("EVAL", SCRIPT, "1", c.anyKey(KEYS)));
        add("Take and release a free lock", 8)
                .after(c -> c.row.lease = c.grant(3_600))
                .on(GRPC, c -> {
                    String key = c.key(c.number) + "/holder";
                    RangeRequest.Builder first = under(c.key(c.number) + "/").setLimit(1);
                    first.setSortTarget(RangeRequest.SortTarget.CREATE).setSortOrder(RangeRequest.SortOrder.ASCEND);
                    putIf(c, Compare.CompareResult.EQUAL, Caller.put(key, ByteString.EMPTY, c.row.lease), first);
                    c.delete(key, "");
                })
                .on(REDIS, c -> {
                    c.redis("SET", c.key(c.number), "holder", "NX", "EX", "3600");
                    c.redis("DEL", c.key(c.number));
                });
    }

    private void leases() {
        add("Grant a lease, attach a key and revoke it", MANY).on(GRPC, c -> {
            long id = c.grant(3_600);
            c.call(Rpc.PUT, Caller.put(c.key(c.number), letters(), id));
            c.call(Rpc.LEASE_REVOKE, Requests.lease(id));
        });
        for (int seconds : List.of(30, 3_600)) {
            add("Renew a lease of " + seconds + " s", MANY)
                    .after(c -> c.row.lease = c.grant(seconds))
                    .on(
                            GRPC,
                            c -> check(
                                    c.call(Rpc.LEASE_KEEP_ALIVE, Requests.lease(c.row.lease))
                                                    .getTTL()
                                            > 0,
                                    "the lease is lost"));
        }
        add("List 1000 leases", 8)
                .after(c -> IntStream.range(countLeases(c), 1_000).forEach(i -> c.grant(3_600)))
                .on(GRPC, WideRows::countLeases);
    }

    private static int countLeases(Caller c) {
        return c.call(Rpc.LEASE_LEASES, EmptyRequest.getDefaultInstance()).getLeasesCount();
    }
}
