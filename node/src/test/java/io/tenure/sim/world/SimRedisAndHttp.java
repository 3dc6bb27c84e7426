package io.tenure.sim.world;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.tenure.api.forward.Forwarder;
import io.tenure.api.forward.StandInProxy;
import io.tenure.api.http.connection.ConnectionMemory;
import io.tenure.api.http.connection.HttpException;
import io.tenure.api.http.connection.Quotas;
import io.tenure.api.http.connection.Request;
import io.tenure.api.http.connection.ResponseWriter;
import io.tenure.api.http.route.Client;
import io.tenure.api.http.route.NodeCalls;
import io.tenure.api.http.route.NodeView;
import io.tenure.api.http.route.ReplicaBridge;
import io.tenure.api.http.route.Routes;
import io.tenure.api.redis.EmbeddedRedisPort;
import io.tenure.api.redis.RespClient;
import io.tenure.client.logic.value.Result;
import io.tenure.client.logic.value.WriteId;
import io.tenure.cluster.ClusterView;
import io.tenure.protocol.Transport;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.reference.ports.HttpMeaning;
import io.tenure.reference.ports.Patterns;
import io.tenure.replica.Replica;
import io.tenure.security.Caller;
import io.tenure.security.Identity;
import io.tenure.sim.invariants.PortResponsesMatchTheLog.Exchange;
import io.tenure.transport.Network;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The Redis and HTTP ports of one process: the real commands and routes, which share the loop and the forwarder of its
 * etcd port. Each call has a connection of its own.
 */
final class SimRedisAndHttp implements Forwarder {
    /** {@code response} returns null until the response is complete. */
    private record Call(Exchange exchange, EmbeddedChannel channel, Supplier<String> response, Consumer<String> then) {}

    private record Serving(Optional<ReplicaBridge> serving, boolean isRepairing, boolean hasOpenMetrics, String metrics)
            implements NodeView {}

    private final World world;
    private final SimProcess process;
    private final Replica replica;
    private final SimEtcdPort etcd;

    /** It lends its event loop. Its time is frozen, because its only timers guard against a thread that hangs. */
    private final EmbeddedChannel loop = new EmbeddedChannel();

    private final Network network;
    private final EmbeddedRedisPort redis;
    private final Routes routes;
    private final Quotas quotas;
    private final Map<String, Call> callsByAddress = new LinkedHashMap<>();
    private long callCount;

    SimRedisAndHttp(World world, SimProcess process, Replica replica) {
        this.world = world;
        this.process = process;
        this.replica = replica;
        etcd = process.etcdPort();
        loop.freezeTime();
        network = new Network(loop.eventLoop(), Transport.NIO, process.clock());
        redis = new EmbeddedRedisPort(network, replica, this);
        ReplicaBridge bridge = new ReplicaBridge(network, replica.gateway(), this, () -> false);
        routes = new Routes(new Serving(Optional.of(bridge), false, false, ""), network, true);
        quotas = new Quotas(network);
    }

    int openCalls() {
        return callsByAddress.size();
    }

    /** Sends commands as one pipeline. {@code then} gets their replies, joined by spaces. */
    void callRedis(List<List<String>> commands, Exchange exchange, Consumer<String> then) {
        String address = "call " + ++callCount;
        EmbeddedChannel channel = redis.connect(address, Identity.PLAINTEXT);
        ByteArrayOutputStream received = new ByteArrayOutputStream();
        callsByAddress.put(
                address, new Call(exchange, channel, () -> replies(channel, received, commands.size()), then));
        String sent = commands.stream()
                .map(words -> RespClient.encode(words.toArray(String[]::new)))
                .collect(Collectors.joining());
        inTurn(() ->
                channel.writeInbound(Unpooled.wrappedBuffer(Patterns.bytes(sent).toByteArray())));
    }

    private static String replies(EmbeddedChannel channel, ByteArrayOutputStream received, int count) {
        for (ByteBuf bytes = channel.readOutbound(); bytes != null; bytes = channel.readOutbound()) {
            received.writeBytes(ByteBufUtil.getBytes(bytes));
            bytes.release();
        }
        try {
            List<String> replies = RespClient.parse(received.toByteArray());
            return replies.size() < count && channel.isOpen() ? null : String.join(" ", replies);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends a request. {@code then} gets the response as {@link HttpMeaning#describe} shows it. */
    void callHttp(HttpMeaning.Request sent, Exchange exchange, Consumer<String> then) {
        Caller caller = new Caller(Caller.Port.HTTP, "call " + ++callCount, Identity.PLAINTEXT);
        EmbeddedChannel channel = new EmbeddedChannel();
        ConnectionMemory memory = new ConnectionMemory(network, network.memory().open(channel, "HTTP"));
        Client client = new Client(
                channel, memory, new NodeCalls(network, quotas, memory, caller), new ResponseWriter(channel, memory));
        HttpRequest head =
                new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.valueOf(sent.method()), sent.target());
        sent.headers().forEach(head.headers()::set);
        CompletableFuture<String> described = CompletableFuture.supplyAsync(
                        () -> Request.of(head).withBody(sent.body()), this::inTurn)
                .thenCompose(request -> routes.answer(request, client))
                .exceptionally(HttpException::responseTo)
                .thenApply(response -> HttpMeaning.describe(
                        response.status().code(),
                        response.headers().get("etag"),
                        response.contentType(),
                        response.body()));
        callsByAddress.put(caller.address(), new Call(exchange, channel, () -> described.getNow(null), then));
    }

    /** Runs a task on the loop with all that follows from it, and passes on the responses that are then complete. */
    private void inTurn(Runnable task) {
        etcd.afterPass(() -> {
            process.withoutPause(() -> {
                task.run();
                while (loop.hasPendingTasks()) {
                    loop.runPendingTasks();
                }
                return true;
            });
            for (String address : List.copyOf(callsByAddress.keySet())) {
                String response = callsByAddress.get(address).response().get();
                if (response != null) {
                    Call call = callsByAddress.remove(address);
                    call.channel().finishAndReleaseAll();
                    call.then().accept(response);
                }
            }
        });
    }

    @Override
    public ClusterView cluster() {
        return replica.cluster();
    }

    @Override
    public int valueBytesMax() {
        return world.scenario().valueBytesMax;
    }

    @Override
    public Proxy onBehalfOf(Caller caller) {
        Exchange exchange = callsByAddress.get(caller.address()).exchange();
        SimForwarder forwarder = etcd.forwarder();
        return new StandInProxy() {
            @Override
            public Caller caller() {
                return caller;
            }

            @Override
            public CompletableFuture<Result> set(ByteString key, ByteString value, WriteId id, int timeoutMillis) {
                replica.gateway().portRequests().onWrite();
                return send(
                        timeoutMillis,
                        deadline -> forwarder.logic().write(world.now(), key, value, deadline, exchange::onNamed));
            }

            @Override
            public CompletableFuture<Result> transact(TransactionRequest request, WriteId id, int timeoutMillis) {
                replica.gateway().portRequests().onWrite();
                return send(
                        timeoutMillis,
                        deadline -> forwarder.logic().transact(world.now(), request, id, deadline, exchange::onNamed));
            }

            @Override
            public CompletableFuture<Result> read(List<ByteString> keys, int timeoutMillis) {
                replica.gateway().portRequests().onRead();
                return send(
                        timeoutMillis,
                        deadline -> forwarder.logic().getMany(world.now(), keys, ReadMode.FOLLOWER, deadline));
            }

            private CompletableFuture<Result> send(int timeoutMillis, LongUnaryOperator start) {
                CompletableFuture<Result> done = new CompletableFuture<>();
                forwarder.send(caller, timeoutMillis, start, result -> {
                    exchange.onResult(result);
                    inTurn(() -> done.complete(result));
                });
                return done;
            }
        };
    }
}
