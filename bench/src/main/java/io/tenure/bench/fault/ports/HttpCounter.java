package io.tenure.bench.fault.ports;

import io.tenure.bench.harness.process.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;

/** A counter to which several threads add over HTTP. Each request is retried on the next node until it succeeds. */
final class HttpCounter {
    private static final String ADDITION = "{\"steps\": [{\"op\": \"add\", \"key\": \"counter\", \"amount\": 1}]}";
    private static final int ATTEMPT_MILLIS = 500;

    /** Each request has its own connection, so a client at full speed would use up the local ports. */
    private static final Duration PAUSE = Duration.ofMillis(20);

    private static final ObjectMapper JSON =
            JsonMapper.builderWithJackson2Defaults().build();

    private final List<Integer> ports;
    private final boolean usesRequestIds;
    private final AtomicLong retries = new AtomicLong();
    private final BitSet sums = new BitSet();
    private volatile boolean isStopped;

    HttpCounter(List<Integer> ports, boolean usesRequestIds) {
        this.ports = ports;
        this.usesRequestIds = usesRequestIds;
    }

    /** Adds in a new session until {@link #stop}, and returns how often. */
    long addUntilStopped() throws InterruptedException {
        String session = send("POST /sessions", "").required("session").asString();
        long count = 0;
        while (!isStopped) {
            count++;
            String query = usesRequestIds ? "?requestId=" + session + "." + count : "";
            onSum(send("POST /txn" + query, ADDITION)
                    .requiredAt("/results/0/sum")
                    .asInt());
        }
        return count;
    }

    void stop() {
        isStopped = true;
    }

    private synchronized void onSum(int sum) {
        sums.set(sum);
    }

    /** Returns how many different sums the additions have returned. */
    synchronized int distinctSums() {
        return sums.cardinality();
    }

    long retries() {
        return retries.get();
    }

    long read() throws InterruptedException {
        return send("GET /keys/counter", "").required("value").asLong();
    }

    private JsonNode send(String line, String body) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + Await.TIMEOUT.toNanos();
        for (int node = ThreadLocalRandom.current().nextInt(ports.size()); ; node = (node + 1) % ports.size()) {
            Await.pause(PAUSE);
            try {
                return attempt(node, line, body);
            } catch (IOException | JacksonException e) {
                if (System.nanoTime() - deadlineNanos > 0) {
                    throw new IllegalStateException("no node has served " + line, e);
                }
                retries.incrementAndGet();
            }
        }
    }

    /** Uses a plain socket, because the JDK's HTTP clients retry some requests by themselves. */
    private JsonNode attempt(int node, String line, String body) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), ports.get(node)), ATTEMPT_MILLIS);
            socket.setSoTimeout(ATTEMPT_MILLIS);
            String request = line + " HTTP/1.0\r\nContent-Type: application/json\r\nContent-Length: " + body.length()
                    + "\r\n\r\n" + body;
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (!response.endsWith("}\n") || response.split(" ", 3)[1].matches("503|504")) {
                throw new IOException("node " + node + " has responded: " + response);
            }
            if (!response.startsWith("HTTP/1.1 200")) {
                throw new IllegalStateException("node " + node + " has refused " + line + ": " + response);
            }
            return JSON.readTree(response.substring(response.indexOf("\r\n\r\n")));
        }
    }
}
