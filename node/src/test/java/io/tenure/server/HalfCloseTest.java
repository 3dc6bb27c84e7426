package io.tenure.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.TenureClient;
import io.tenure.client.security.Rights;
import io.tenure.client.security.Token;
import io.tenure.transport.Await;
import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Gives nodes with and without I/O threads the same Redis commands, split and half-closed at random points. */
@Tag("full")
@Timeout(300)
final class HalfCloseTest {
    private static final int SEEDS = Integer.getInteger("halfClose.seeds", 120);
    private static final int CONCURRENT_CLIENTS = 8;

    private final Token token = Token.generate();

    @TempDir
    private Path directory;

    @Test
    void ioThreadsChangeNoResponse() throws Exception {
        List<String> without = responses(0);
        List<String> with = responses(8);
        assertThat(IntStream.range(0, SEEDS).filter(seed -> !without.get(seed).startsWith("+OK\r\n")))
                .as("the seeds whose first command got no response without I/O threads")
                .isEmpty();
        assertThat(IntStream.range(0, SEEDS).filter(seed -> !with.get(seed).equals(without.get(seed))))
                .as("the seeds with different responses or stored values")
                .isEmpty();
    }

    /** Returns, for each seed, the responses and the value that was stored. */
    private List<String> responses(int ioThreads) throws Exception {
        Path own = Files.createDirectory(directory.resolve("threads" + ioThreads));
        ExecutorService clients = Executors.newFixedThreadPool(CONCURRENT_CLIENTS);
        try (SecuredCluster cluster = new SecuredCluster(own, 1, "stage: connect", "ioThreads: " + ioThreads);
                TenureClient root = cluster.connectAsRoot()) {
            root.users().add("app", Rights.NONE.withWrite(""), token);
            SSLContext certified = SecuredCluster.sslContext(cluster.root());
            SSLContext anonymous =
                    SecuredCluster.sslContext(cluster.certificates().anonymous());
            int port = cluster.redisPort(0);
            List<Future<String>> exchanges = IntStream.range(0, SEEDS)
                    .mapToObj(seed -> clients.submit(() -> switch (seed % 4) {
                        case 0 -> exchange(port, null, "", seed);
                        case 1 -> exchange(port, anonymous, "AUTH app " + token.secret() + "\r\n", seed);
                        default -> exchange(port, certified, "", seed);
                    }))
                    .toList();
            List<String> responses = new ArrayList<>();
            for (int seed = 0; seed < SEEDS; seed++) {
                responses.add(exchanges.get(seed).get() + root.get("k" + seed));
            }
            return responses;
        } finally {
            clients.shutdownNow();
        }
    }

    /** Returns a complete SET, and a random part of further commands. */
    private static String commands(String key, Random random) {
        int bytes = random.nextBoolean() ? 40_000 : 1 << random.nextInt(18);
        String set =
                "*3\r\n$3\r\nSET\r\n$%d\r\n%s\r\n$%d\r\n%s\r\n".formatted(key.length(), key, bytes, "v".repeat(bytes));
        String more = "APPEND %s more\r\nGET %s\r\nPING\r\n".formatted(key, key).repeat(random.nextInt(6));
        return set + more.substring(0, random.nextInt(more.length() + 1));
    }

    private static String exchange(int port, SSLContext tls, String login, int seed) throws IOException {
        Random random = new Random(new Random(seed).nextLong());
        try (HoldingSocket wire = new HoldingSocket(port, new Random(random.nextLong()))) {
            Socket socket = tls == null ? wire : tls.getSocketFactory().createSocket(wire, "127.0.0.1", port, true);
            socket.getOutputStream().write((login + commands("k" + seed, random)).getBytes(US_ASCII));
            // Only the TLS socket sends close_notify before the FIN.
            (random.nextBoolean() ? socket : wire).shutdownOutput();
            return new String(socket.getInputStream().readAllBytes(), US_ASCII);
        }
    }

    /** Sends only before it reads or half-closes, so the end of a handshake leaves together with the commands. */
    private static final class HoldingSocket extends Socket {
        private final ByteArrayOutputStream held = new ByteArrayOutputStream();
        private final Random random;

        HoldingSocket(int port, Random random) throws IOException {
            super(InetAddress.getLoopbackAddress(), port);
            this.random = random;
            setTcpNoDelay(true);
            setSoTimeout(Await.TIMEOUT_MILLIS);
        }

        @Override
        public OutputStream getOutputStream() {
            return held;
        }

        @Override
        public InputStream getInputStream() throws IOException {
            return new FilterInputStream(super.getInputStream()) {
                @Override
                public int read(byte[] bytes, int offset, int length) throws IOException {
                    sendInPieces();
                    return super.read(bytes, offset, length);
                }
            };
        }

        @Override
        public void shutdownOutput() throws IOException {
            sendInPieces();
            super.shutdownOutput();
        }

        private void sendInPieces() throws IOException {
            byte[] bytes = held.toByteArray();
            held.reset();
            for (int sent = 0; sent < bytes.length && !isOutputShutdown(); ) {
                int length = Math.min(bytes.length - sent, 1 + random.nextInt(1 << random.nextInt(24)));
                super.getOutputStream().write(bytes, sent, length);
                sent += length;
            }
        }
    }
}
