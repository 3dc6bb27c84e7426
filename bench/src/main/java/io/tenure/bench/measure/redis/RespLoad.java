package io.tenure.bench.measure.redis;

import io.tenure.bench.process.Await;
import io.tenure.bench.process.ThreadState;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Generates Redis load over many loopback connections, on the caller's thread and without allocating per command. Every
 * reply is verified. Error replies are counted separately, and any other unexpected reply throws.
 */
final class RespLoad implements AutoCloseable {

    private final RedisTraffic traffic;
    private final int keys;
    private final RespMessages messages;
    private final Selector selector;
    private final List<Connection> connections = new ArrayList<>();
    private final Consumer<SelectionKey> onReady = this::onReady;
    private final SplittableRandom random = new SplittableRandom();

    /** All connections share this direct buffer, which saves the copy that the JDK makes of a heap buffer. */
    private final ByteBuffer transfer;

    private boolean isInOrder;
    private long sent;
    private long sentMax;
    private int inFlight;
    private long done;
    private long errors;
    private String firstError = "";

    /**
     * The results of one window.
     *
     * @param perSecond the rate of SETs or GETs whose whole pipeline completed, including any WAIT
     * @param generatorCores the fraction of a core that the load generator used
     * @param serverMicros the CPU time of the watched server thread per command, or 0 if none was watched
     * @param errors the number of error replies, including those outside the window
     */
    record Sample(double perSecond, double generatorCores, double serverMicros, long errors, String firstError) {}

    RespLoad(int port, int connectionCount, int keys, RedisTraffic traffic) throws IOException {
        this.traffic = traffic;
        this.keys = keys;
        messages = new RespMessages(keys);
        transfer = ByteBuffer.allocateDirect(traffic.pipeline() * RespMessages.BYTES_MAX);
        selector = Selector.open();
        try {
            for (int i = 0; i < connectionCount; i++) {
                Connection connection = new Connection(SocketChannel.open());
                connections.add(connection);
                connection.connect(port);
            }
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /** Sends a command for every key in order, and returns whether all succeeded. */
    boolean coverAllKeys() throws IOException {
        isInOrder = true;
        begin(keys);
        finish();
        return errors == 0;
    }

    /** Measures commands on random keys. */
    Sample measure(double warmupSeconds, double seconds) throws IOException {
        return measure(warmupSeconds, seconds, Optional.empty());
    }

    /** Measures commands on random keys, and the CPU time of a server thread. */
    Sample measure(double warmupSeconds, double seconds, Optional<ThreadState> server) throws IOException {
        begin(Long.MAX_VALUE);
        runFor(warmupSeconds);
        long doneBefore = done;
        long cpuBefore = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        long serverBefore = server.isPresent() ? server.get().cpuNanos() : 0;
        double nanos = runFor(seconds);
        long serverNanos = server.isPresent() ? server.get().cpuNanos() - serverBefore : 0;
        double serverMicros = done > doneBefore ? serverNanos / 1e3 / (done - doneBefore) : 0;
        long cpu = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - cpuBefore;
        double perSecond = (done - doneBefore) * 1e9 / nanos;
        sentMax = 0;
        finish();
        return new Sample(perSecond, cpu / nanos, serverMicros, errors, firstError);
    }

    private void begin(long commands) throws IOException {
        sent = 0;
        sentMax = commands;
        errors = 0;
        for (Connection connection : connections) {
            connection.sendNext();
        }
    }

    /** Runs the load and returns the elapsed nanoseconds. */
    private double runFor(double seconds) throws IOException {
        long start = System.nanoTime();
        double nanos = 0;
        while (nanos < seconds * 1e9) {
            select(1 + (long) (seconds * 1e3 - nanos / 1e6));
            nanos = (double) (System.nanoTime() - start);
        }
        return nanos;
    }

    private void finish() throws IOException {
        while (inFlight > 0) {
            if (select(Await.TIMEOUT.toMillis()) == 0) {
                throw new IOException(inFlight + " connections got no answer in " + Await.TIMEOUT.toSeconds() + " s");
            }
        }
    }

    private int select(long millis) throws IOException {
        try {
            return selector.select(onReady, millis);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private void onReady(SelectionKey ready) {
        try {
            ((Connection) ready.attachment()).read();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        selector.close();
        for (Connection connection : connections) {
            connection.channel.close();
        }
    }

    private final class Connection {
        /** Marks a WAIT in the list of requested keys. */
        private static final int WAIT = -1;

        private final SocketChannel channel;
        private final int[] asked = new int[2 * traffic.pipeline()];
        private final byte[] in = new byte[2 * transfer.capacity()];
        private int askedCount;
        private int answered;
        private int buffered;
        private int good;

        Connection(SocketChannel channel) {
            this.channel = channel;
        }

        void connect(int port) throws IOException {
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            channel.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            channel.configureBlocking(false).register(selector, SelectionKey.OP_READ, this);
        }

        void sendNext() throws IOException {
            askedCount = 0;
            answered = 0;
            good = 0;
            if (sent >= sentMax) {
                return;
            }
            transfer.clear();
            for (int position = 0; position < traffic.pipeline(); position++, sent++) {
                int key = isInOrder ? (int) (sent % keys) : random.nextInt(keys);
                asked[askedCount++] = key;
                if (traffic.verb() == RedisTraffic.Verb.SET) {
                    messages.putSet(transfer, key, random);
                } else {
                    messages.putGet(transfer, key);
                }
                if (traffic.waitsAfter(position)) {
                    asked[askedCount++] = WAIT;
                    RespMessages.putWait(transfer);
                }
            }
            channel.write(transfer.flip());
            // The previous pipeline has completed, so the socket's send buffer was empty.
            if (transfer.hasRemaining()) {
                throw new IOException("a socket does not take a pipeline of " + transfer.limit() + " bytes");
            }
            inFlight++;
        }

        void read() throws IOException {
            int count = channel.read(transfer.clear());
            if (count < 0) {
                throw new EOFException("the server has closed a connection");
            }
            if (count > in.length - buffered) {
                throw wrong(0, buffered);
            }
            transfer.get(0, in, buffered, count);
            buffered += count;
            int from = 0;
            for (int to = RespMessages.endOfReply(in, 0, buffered);
                    to >= 0;
                    to = RespMessages.endOfReply(in, from, buffered)) {
                check(from, to);
                from = to;
            }
            buffered -= from;
            System.arraycopy(in, from, in, 0, buffered);
            if (from > 0 && answered == askedCount) {
                done += good;
                inFlight--;
                sendNext();
            }
        }

        private void check(int from, int to) throws IOException {
            if (answered == askedCount) {
                throw wrong(from, to);
            }
            int key = asked[answered++];
            if (key != WAIT && in[from] == '-') {
                firstError = errors++ == 0 ? text(from, to) : firstError;
            } else if (!isRight(key, from, to)) {
                throw wrong(from, to);
            } else if (key != WAIT) {
                good++;
            }
        }

        private boolean isRight(int key, int from, int to) {
            if (key == WAIT) {
                return RespMessages.isReplicated(in, from, to);
            }
            return traffic.verb() == RedisTraffic.Verb.SET
                    ? RespMessages.isOk(in, from, to)
                    : messages.isValueOf(key, in, from, to);
        }

        private IOException wrong(int from, int to) {
            return new IOException("unexpected reply to " + traffic.verb() + ": " + text(from, to));
        }

        private String text(int from, int to) {
            return new String(in, from, to - from, StandardCharsets.ISO_8859_1)
                    .replace("\r\n", " ")
                    .strip();
        }
    }
}
