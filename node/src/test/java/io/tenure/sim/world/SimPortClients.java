package io.tenure.sim.world;

import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.reference.Sizes;
import io.tenure.reference.ports.HttpMeaning;
import io.tenure.reference.ports.RandomHttpRequests;
import io.tenure.reference.ports.RandomRedisCommands;
import io.tenure.reference.ports.RedisCommands;
import io.tenure.reference.ports.RedisMeaning;
import io.tenure.reference.random.Arguments;
import io.tenure.sim.invariants.PortResponsesMatchTheLog;
import io.tenure.sim.invariants.PortResponsesMatchTheLog.Exchange;
import io.tenure.sim.invariants.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The clients of the Redis and HTTP ports. They share their keys with {@link SimTransactions} and etcd's clients. Each
 * call is one transaction of the model, so there are no scripts, listings, streams or WATCH.
 */
final class SimPortClients {
    private static final int OPEN_CALLS_MAX = 3;
    private static final RedisCommands.Connection CONNECTION =
            new RedisCommands.Connection(Map.of(0, ""), 0, Sizes.UNLIMITED, 0, 0);

    /** The port converts these with the real wall clock, so a run with them could not be repeated. */
    private static final String ABSOLUTE_TIMES = "(?i)[EP]XAT|P?EXPIRE(AT|TIME)";

    private final World world;
    private final RandomGenerator random;
    private final PortResponsesMatchTheLog responses;

    SimPortClients(World world, RandomGenerator random) {
        this.world = world;
        this.random = random;
        responses = world.checker().ports();
    }

    /** Makes a random call, once the node has the latest storage format. */
    void callAt(SimNode node) {
        SimRedisAndHttp ports = world.process(node.id).redisAndHttp();
        if (node.store.hasLatestFormat() && ports.openCalls() < OPEN_CALLS_MAX) {
            Arguments draw = SimTransactions.arguments(world, random);
            if (draw.oneIn(3)) {
                callHttp(ports, draw);
            } else {
                callRedis(ports, draw);
            }
        }
    }

    private void callHttp(SimRedisAndHttp ports, Arguments draw) {
        HttpMeaning meaning = Stream.generate(new RandomHttpRequests(draw, 0, false)::next)
                .filter(each -> each.transaction() == null || SimTransactions.keepsToOwnKeys(draw, each.transaction()))
                .findFirst()
                .orElseThrow();
        HttpMeaning.Request request = meaning.request();
        boolean isMalformed = meaning.transaction() == null;
        Exchange exchange = responses.begin(
                String.join(
                        " ",
                        request.method(),
                        request.target(),
                        request.headers().toString(),
                        request.body().toStringUtf8()),
                isMalformed ? TransactionRequest.getDefaultInstance() : meaning.transaction(),
                isMalformed ? (_, _, _) -> HttpMeaning.describe(400, null, HttpMeaning.ERROR) : meaning.wording());
        ports.callHttp(request, exchange, judging("http " + meaning.route(), exchange));
    }

    private void callRedis(SimRedisAndHttp ports, Arguments draw) {
        boolean isMulti = draw.oneIn(4);
        List<List<String>> commands =
                new ArrayList<>(Stream.generate(new RandomRedisCommands(draw, CONNECTION, 0)::next)
                        .filter(words -> words.stream().noneMatch(word -> word.matches(ABSOLUTE_TIMES)))
                        .filter(words -> !(isMulti && meaningOf(words).isMalformed()))
                        .filter(words -> SimTransactions.keepsToOwnKeys(
                                draw, meaningOf(words).transaction()))
                        .limit(isMulti ? draw.count(3) : 1)
                        .toList());
        List<RedisMeaning> each =
                commands.stream().map(SimPortClients::meaningOf).toList();
        RedisMeaning meaning = isMulti ? RedisMeaning.ofAll(each) : each.getFirst();
        String queued = isMulti ? "+OK " + "+QUEUED ".repeat(commands.size()) : "";
        if (isMulti) {
            commands.addFirst(List.of("MULTI"));
            commands.add(List.of("EXEC"));
        }
        Exchange exchange = responses.begin(
                commands.toString(),
                meaning.transaction(),
                (reply, _, nowMillis) -> meaning.wording().of(reply.getStepsList(), nowMillis));
        Consumer<String> judge =
                judging("redis " + commands.getLast().getFirst().toUpperCase(Locale.ROOT), exchange);
        ports.callRedis(commands, exchange, replies -> {
            if (!replies.startsWith(queued)) {
                throw new Violation("PortResponsesMatchTheLog", exchange + " was not queued: " + replies);
            }
            judge.accept(replies.substring(queued.length()));
        });
    }

    private static RedisMeaning meaningOf(List<String> words) {
        return RedisCommands.meaningOf(words, CONNECTION);
    }

    private Consumer<String> judging(String name, Exchange exchange) {
        return response -> {
            world.trace().mix(world.now(), name.length(), response.length());
            world.trace().addIfKept(world.now(), () -> exchange + " -> " + response);
            responses.onResponse(name, exchange, response);
        };
    }
}
