package io.tenure.bench.measure.stalls;

import com.google.protobuf.ByteString;
import io.tenure.client.TenureClient;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.GetManyRequest;
import io.tenure.protocol.proto.GetRequest;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.ScanRequest;
import io.tenure.protocol.proto.SetRequest;
import io.tenure.protocol.proto.StatusRequest;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.protocol.proto.WatchRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Each request type in its most expensive form within the default limits, and the keys that these requests read. */
final class Loads {
    private static final int MIB = Limits.VALUE_BYTES_MAX_DEFAULT;
    private static final int KEYS = Limits.KEYS_A_REQUEST_MAX;
    private static final int LARGE_KEYS = 30;
    private static final int FEW = 4;
    private static final int SOME = 60;
    private static final int MANY = 1000;
    private static final long HOUR_MILLIS = 3_600_000;

    private static final ByteString BINARY = random(MIB);

    /** A value of zero bytes, which have the longest escape in the log: six bytes each. */
    private static final ByteString ZEROS = ByteString.copyFrom(new byte[MIB]);

    /** A value of em dashes, each of which interrupts the log encoder's fast path for text. */
    private static final ByteString DASHES = text("—".repeat(MIB / 3));

    /** Only the last byte is not UTF-8, so the encoder escapes the whole value before it starts over in Base64. */
    private static final ByteString LATE_BINARY = ZEROS.substring(1).concat(ByteString.copyFrom(new byte[] {-1}));

    /** A number of connections to the leader, or to a follower, that repeat one request. */
    record Group(int connections, boolean isAtFollower, RequestSender.Source source) {}

    /** A row of the report. {@code prepare} writes the keys that only this load reads. */
    record Load(String name, List<Group> groups, Consumer<TenureClient> prepare) {
        Load(String name, List<Group> groups) {
            this(name, groups, client -> {});
        }

        int connections() {
            return groups.stream().mapToInt(Group::connections).sum();
        }
    }

    private Loads() {}

    static void writeKeys(TenureClient client) {
        for (int i = 0; i < LARGE_KEYS; i++) {
            client.setBytes(
                    text("large" + i).toByteArray(),
                    BINARY.substring(0, MIB - 4096).toByteArray());
        }
        Map<String, String> small = new HashMap<>();
        Map<String, String> longKeys = new HashMap<>();
        for (int i = 0; i < KEYS; i++) {
            small.put("small" + i, "v".repeat(1000));
        }
        for (int i = 0; i < 200; i++) {
            longKeys.put("a".repeat(4000) + i, "");
        }
        client.setAll(small);
        client.setAll(longKeys);
        client.setAll(IntStream.range(0, Limits.ATOMIC_KEYS_MAX)
                .boxed()
                .collect(Collectors.toMap(i -> "many" + i, i -> "v".repeat(80))));
    }

    static List<Load> all() {
        return Stream.of(writes(), reads(), redis(), publications(), http(), EtcdLoads.all())
                .flatMap(List::stream)
                .toList();
    }

    private static ClientRequest plainSet(ByteString value) {
        return ClientRequest.newBuilder()
                .setSet(SetRequest.newBuilder().setKey(text("w")).setValue(value))
                .build();
    }

    private static List<Load> writes() {
        ClientRequest binary = transaction(1, i -> step(StepKind.SET, "w").setValue(BINARY));
        ByteString huge = text("9".repeat(20) + "e99");
        return List.of(
                load("set-binary", FEW, binary),
                load("set-zeros", FEW, plainSet(ZEROS)),
                load("set-dashes", FEW, plainSet(DASHES)),
                load(
                        "set-late-binary",
                        FEW,
                        transaction(1, i -> step(StepKind.SET, "w").setValue(LATE_BINARY))),
                load("set-binary-crowd", SOME, binary),
                load(
                        "set-small-crowd",
                        MANY,
                        ClientRequest.newBuilder()
                                .setSet(SetRequest.newBuilder()
                                        .setKey(text("s"))
                                        .setValue(text("v")))
                                .build()),
                load(
                        "txn-1000-sets",
                        FEW,
                        transaction(KEYS, i -> step(StepKind.SET, "t" + i).setValue(BINARY.substring(0, 1000)))),
                load(
                        "txn-binary-keys",
                        FEW,
                        transaction(250, i -> step(StepKind.SET, "").setKey(BINARY.substring(i, i + 4096)))),
                load(
                        "txn-1000-appends",
                        FEW,
                        transaction(
                                KEYS,
                                i -> i == 0
                                        ? step(StepKind.SET, "w").setValue(BINARY.substring(0, MIB - 32_000))
                                        : step(StepKind.APPEND, "w").setValue(text("x")))),
                load(
                        "txn-1000-decimals",
                        SOME,
                        transaction(
                                KEYS, i -> step(StepKind.ADD_DECIMAL, "d" + i).setValue(huge))),
                load(
                        "txn-expire-large",
                        FEW,
                        transaction(
                                LARGE_KEYS,
                                i -> step(StepKind.EXPIRE, "large" + i).setMillisFromNow(HOUR_MILLIS))),
                load(
                        "txn-read-large",
                        SOME,
                        transaction(
                                LARGE_KEYS,
                                i -> step(StepKind.GET, "large" + i)
                                        .setReturnPrevious(i < 8)
                                        .addConditions(KeyCondition.newBuilder()
                                                .setKey(text("large" + i))
                                                .setValue(text("x"))))),
                new Load(
                        "watch-binary",
                        List.of(
                                new Group(1, false, source(binary, 1)),
                                new Group(MANY / 2, false, source(watch(), 1)),
                                new Group(MANY / 2, true, source(watch(), 1)))));
    }

    private static List<Load> reads() {
        ClientRequest status = ClientRequest.newBuilder()
                .setStatus(StatusRequest.newBuilder().setSlowWrites(true))
                .build();
        return List.of(
                load("get-large", MANY, get(ReadMode.LEASE)),
                load("get-large-quorum", MANY, get(ReadMode.QUORUM)),
                new Load("get-large-follower", List.of(new Group(MANY, true, source(get(ReadMode.FOLLOWER), 1)))),
                load("get-many-large", SOME, getMany("large", 8)),
                load("get-many-1000", MANY, getMany("small", KEYS)),
                load(
                        "scan-1000",
                        MANY,
                        ClientRequest.newBuilder()
                                .setScan(ScanRequest.newBuilder()
                                        .setSpan(span("small"))
                                        .setLimit(KEYS))
                                .build()),
                new Load("status-pipelined", List.of(new Group(SOME, false, source(status, 500)))));
    }

    private static List<Load> redis() {
        List<List<ByteString>> multi = new ArrayList<>(List.of(words("MULTI")));
        IntStream.range(0, KEYS).forEach(i -> multi.add(words("INCR", "n" + i)));
        multi.add(words("EXEC"));
        List<ByteString> exists = new ArrayList<>(words("EXISTS"));
        IntStream.range(0, KEYS).forEach(i -> exists.add(text("small" + i)));
        return List.of(
                both("redis-set-binary", FEW, TextSender.redis(List.of(List.of(text("SET"), text("w"), BINARY)))),
                both("redis-get-large", MANY, TextSender.redis(List.of(words("GET", "large0")))),
                both(
                        "redis-mget-large",
                        SOME,
                        TextSender.redis(List.of(words(
                                "MGET", "large0", "large1", "large2", "large3", "large4", "large5", "large6",
                                "large7")))),
                both("redis-get-pipelined", MANY, TextSender.redis(Collections.nCopies(500, words("GET", "s")))),
                both("redis-exists-1000", SOME, TextSender.redis(List.of(exists))),
                both("redis-multi-1000", SOME, TextSender.redis(multi)),
                both("redis-mget-10000", FEW, TextSender.redis(List.of(withManyKeys("MGET")))),
                both("redis-mset-10000", FEW, TextSender.redis(List.of(withManyKeys("MSET", "v".repeat(80))))),
                both(
                        "redis-multi-10000",
                        FEW,
                        TextSender.redis(multi(List.of(), key -> words("SETEX", key, "3600", "v".repeat(70))))),
                both(
                        "redis-mset-expire-10000",
                        FEW,
                        TextSender.redis(multi(
                                List.of(withManyKeys("MSET", "v".repeat(40))), key -> words("EXPIRE", key, "3600")))),
                both("redis-keys-pattern", SOME, TextSender.redis(List.of(words("KEYS", "*" + "a".repeat(10) + "b")))),
                both("redis-client-list", MANY, TextSender.redis(List.of(words("CLIENT", "LIST")))));
    }

    private static List<Load> publications() {
        List<ByteString> patterns = new ArrayList<>(words("PSUBSCRIBE"));
        IntStream.range(0, KEYS).forEach(i -> patterns.add(text("*" + "a".repeat(100) + i)));
        return List.of(
                withSubscribers(
                        "redis-publish-crowd",
                        MANY,
                        words("SUBSCRIBE", "news"),
                        words("PUBLISH", "news", "v".repeat(1000))),
                withSubscribers(
                        "redis-publish-large",
                        SOME,
                        words("SUBSCRIBE", "news"),
                        List.of(text("PUBLISH"), text("news"), BINARY)),
                withSubscribers("redis-publish-patterns", FEW, patterns, words("PUBLISH", "a".repeat(1000) + 1, "v")),
                withSubscribers(
                        "redis-notify-crowd", MANY, words("PSUBSCRIBE", "__keyspace@0__:*"), words("SET", "s", "v")));
    }

    /** One client repeats {@code command} at the leader. Half of the subscribers are connected to a follower. */
    private static Load withSubscribers(
            String name, int subscribers, List<ByteString> subscription, List<ByteString> command) {
        List<Group> groups = new ArrayList<>(
                both(name, subscribers, TextSender.subscriber(subscription)).groups());
        groups.add(new Group(1, false, TextSender.redis(List.of(command))));
        return new Load(name, groups);
    }

    private static List<ByteString> withManyKeys(String command, String... afterEachKey) {
        List<ByteString> words = new ArrayList<>(words(command));
        for (int i = 0; i < Limits.ATOMIC_KEYS_MAX; i++) {
            words.add(text("many" + i));
            words.addAll(words(afterEachKey));
        }
        return words;
    }

    /**
     * Returns a MULTI block with the commands {@code first}, followed by one command per key up to the limit of a
     * transaction.
     */
    private static List<List<ByteString>> multi(
            List<List<ByteString>> first, Function<String, List<ByteString>> ofKey) {
        List<List<ByteString>> commands = new ArrayList<>(List.of(words("MULTI")));
        commands.addAll(first);
        IntStream.range(0, Limits.ATOMIC_KEYS_MAX).forEach(i -> commands.add(ofKey.apply("many" + i)));
        commands.add(words("EXEC"));
        return commands;
    }

    private static List<Load> http() {
        return List.of(
                both("http-put-binary", FEW, TextSender.http("PUT /keys/w", BINARY)),
                both("http-get-large", MANY, TextSender.http("GET /keys/large0", ByteString.EMPTY)),
                both("http-list", MANY, TextSender.http("GET /keys?prefix=small&limit=1000", ByteString.EMPTY)),
                both("http-status", MANY, TextSender.http("GET /status", ByteString.EMPTY)));
    }

    private static Load load(String name, int connections, ClientRequest request) {
        return new Load(name, List.of(new Group(connections, false, source(request, 1))));
    }

    /** Half of the connections go to a follower, which forwards their requests. */
    static Load both(String name, int connections, RequestSender.Source source) {
        return new Load(
                name, List.of(new Group(connections / 2, false, source), new Group(connections / 2, true, source)));
    }

    private static RequestSender.Source source(ClientRequest request, int pipelined) {
        return (node, number) -> new NativeSender(node, request, pipelined);
    }

    private static ClientRequest transaction(int steps, IntFunction<KeyStep.Builder> step) {
        TransactionRequest.Builder transaction = TransactionRequest.newBuilder();
        IntStream.range(0, steps).forEach(i -> transaction.addSteps(step.apply(i)));
        return ClientRequest.newBuilder().setTransaction(transaction).build();
    }

    private static KeyStep.Builder step(StepKind kind, String key) {
        return KeyStep.newBuilder().setKind(kind).setKey(text(key));
    }

    private static ClientRequest get(ReadMode mode) {
        return ClientRequest.newBuilder()
                .setGet(GetRequest.newBuilder()
                        .setKey(text("large0"))
                        .setMode(mode)
                        .setAnyBytes(true))
                .build();
    }

    private static ClientRequest getMany(String prefix, int keys) {
        GetManyRequest.Builder get = GetManyRequest.newBuilder();
        IntStream.range(0, keys).forEach(i -> get.addKeys(text(prefix + i)));
        return ClientRequest.newBuilder().setGetMany(get).build();
    }

    private static ClientRequest watch() {
        return ClientRequest.newBuilder()
                .setWatch(WatchRequest.newBuilder().setSpan(span("w")).setWaitMillis(Limits.WATCH_WAIT_MILLIS_MAX))
                .build();
    }

    private static KeySpan span(String prefix) {
        return KeySpan.newBuilder()
                .setStart(text(prefix))
                .setEnd(text(prefix + "~"))
                .build();
    }

    private static List<ByteString> words(String... words) {
        return Stream.of(words).map(Loads::text).toList();
    }

    private static ByteString text(String text) {
        return ByteString.copyFromUtf8(text);
    }

    static ByteString random(int size) {
        byte[] bytes = new byte[size];
        new Random(1).nextBytes(bytes);
        return ByteString.copyFrom(bytes);
    }
}
