package io.tenure.api.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.tenure.api.redis.command.PortState;
import io.tenure.api.redis.command.Session;
import io.tenure.protocol.Resolver;
import io.tenure.protocol.Transport;
import io.tenure.stage.Clock;
import io.tenure.transport.ClientMemory;
import io.tenure.transport.ClientTurns;
import io.tenure.transport.Network;
import io.tenure.transport.PortLoads;
import io.tenure.transport.RateLimitedLog;
import io.tenure.transport.Traffic;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

/**
 * How connections share the time slice and the memory budget. The clock advances whenever it is read, so a slice is 100
 * steps.
 */
final class RedisConnectionTest {
    private static final long STEP_NANOS = ClientTurns.SLICE_NANOS / 100;
    private static final int BUDGET_BYTES = 16 << 20;

    private long nowNanos;
    private final Clock clock = () -> nowNanos += STEP_NANOS;
    private final EmbeddedChannel loop = new EmbeddedChannel();
    private final PortState port = Planning.port(
            new Network(
                    null,
                    Transport.NIO,
                    clock,
                    Resolver.ofProcess(),
                    new ClientTurns(loop.eventLoop(), clock, () -> false),
                    new ClientMemory(BUDGET_BYTES, clock),
                    new Traffic(),
                    new PortLoads(),
                    Optional.empty(),
                    channel -> {},
                    Optional.empty()),
            false,
            0);
    private final List<EmbeddedChannel> channels = new ArrayList<>();

    @AfterEach
    void close() {
        channels.forEach(EmbeddedChannel::finishAndReleaseAll);
    }

    private EmbeddedChannel connect() {
        Session session = new Session(port, channels.size() + 1, "a:1");
        RateLimitedLog log = new RateLimitedLog(LoggerFactory.getLogger(RedisPort.class), clock);
        EmbeddedChannel channel = new EmbeddedChannel(new RedisConnection(session, log));
        channels.add(channel);
        runSlices();
        return channel;
    }

    private static void send(EmbeddedChannel channel, String bytes) {
        channel.writeInbound(Unpooled.copiedBuffer(bytes, StandardCharsets.ISO_8859_1));
    }

    /** Runs all pending work, and returns the number of time slices that it took. */
    private int runSlices() {
        long before = nowNanos;
        while (loop.runScheduledPendingTasks() >= 0) {
            assertThat(nowNanos - before).as("the work ends").isLessThan(100_000 * ClientTurns.SLICE_NANOS);
        }
        return (int) ((nowNanos - before) / ClientTurns.SLICE_NANOS);
    }

    private static String received(EmbeddedChannel channel) {
        StringBuilder text = new StringBuilder();
        for (ByteBuf next = channel.readOutbound(); next != null; next = channel.readOutbound()) {
            text.append(next.toString(StandardCharsets.ISO_8859_1));
            next.release();
        }
        return text.toString();
    }

    private static String longNames(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "$1000\r\n%01000d\r\n".formatted(i))
                .collect(Collectors.joining());
    }

    static Stream<Input> longWork() {
        return Stream.of(
                new Input("a pipeline", "PING\r\n".repeat(1000)),
                new Input("empty lines", "\n".repeat(1 << 20)),
                new Input("empty commands", "*0\r\n".repeat(1 << 19)),
                new Input("a refused command", "*600000\r\n" + "$0\r\n\r\n".repeat(600_000)),
                new Input("a long reply", "COMMAND INFO" + " get".repeat(1999) + "\r\n"),
                new Input("a transaction", "MULTI\r\n" + "INFO\r\n".repeat(1000) + "EXEC\r\n"));
    }

    @ParameterizedTest
    @MethodSource("longWork")
    void aLongRunningCommandYieldsToOtherClients(Input work) {
        EmbeddedChannel busy = connect();
        EmbeddedChannel other = connect();
        send(busy, work.bytes + "ECHO end\r\n");
        send(other, "PING\r\n");
        loop.runScheduledPendingTasks();
        loop.runScheduledPendingTasks();

        assertThat(received(other)).isEqualTo("+PONG\r\n");
        assertThat(received(busy)).doesNotEndWith("end\r\n");
        runSlices();
        assertThat(received(busy)).endsWith("end\r\n");
    }

    /** Celery subscribes without waiting for the confirmation, and then reads the key on another connection. */
    @Test
    void aSubscriptionTakesEffectBeforeALaterCommandOfAnotherConnection() {
        EmbeddedChannel subscriber = connect();
        EmbeddedChannel other = connect();
        send(subscriber, "UNSUBSCRIBE earlier\r\nSUBSCRIBE result\r\n");
        send(other, "PUBSUB NUMSUB result\r\n");
        runSlices();

        assertThat(received(other)).isEqualTo("*2\r\n$6\r\nresult\r\n:1\r\n");
    }

    @Test
    void clientListIsBuiltInSeveralTimeSlices() {
        IntStream.range(0, 1000).forEach(i -> connect());
        send(channels.get(0), "CLIENT LIST\r\n");

        assertThat(runSlices()).isGreaterThan(8);
        assertThat(received(channels.get(0)).lines().filter(line -> line.startsWith("id=")))
                .hasSize(1000);
    }

    @Test
    void aConnectionThatWaitsForItsTimeSliceIsNotReadFrom() {
        EmbeddedChannel waiting = connect();
        send(connect(), "PING\r\n".repeat(1000));
        send(waiting, "PING\r\n".repeat(1000));

        assertThat(waiting.config().isAutoRead()).isFalse();
        runSlices();
        assertThat(waiting.config().isAutoRead()).isTrue();
    }

    static Stream<Input> megabytes() {
        return Stream.of(
                new Input("channels", "*1001\r\n$9\r\nSUBSCRIBE\r\n" + longNames(1000)),
                // Fewer patterns suffice, because each takes three times its size in memory.
                new Input("patterns", "*301\r\n$10\r\nPSUBSCRIBE\r\n" + longNames(300)),
                new Input("queued commands", "MULTI\r\n*1001\r\n$3\r\nDEL\r\n" + longNames(1000)),
                new Input("a partial command", "*2000\r\n$3\r\nDEL\r\n" + longNames(1000)),
                new Input("many empty words", "*99999\r\n$3\r\nDEL\r\n" + "$0\r\n\r\n".repeat(12_000)));
    }

    @ParameterizedTest
    @MethodSource("megabytes")
    void connectionsThatExceedTheMemoryBudgetAreClosed(Input megabyte) {
        EmbeddedChannel modest = connect();
        for (int i = 0; i < 20; i++) {
            EmbeddedChannel channel = connect();
            send(channel, megabyte.bytes);
            runSlices();
            channel.releaseOutbound();
        }

        assertThat(modest.isOpen()).isTrue();
        assertThat(channels.stream().filter(EmbeddedChannel::isOpen).count()).isBetween(10L, 17L);
    }

    record Input(String name, String bytes) {
        @Override
        public String toString() {
            return name;
        }
    }
}
