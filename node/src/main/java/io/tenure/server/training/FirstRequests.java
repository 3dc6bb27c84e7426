package io.tenure.server.training;

import io.tenure.protocol.HostPort;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.ConnectException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Runs two nodes until each has served its first requests, which loads the classes that every node needs. */
public final class FirstRequests {
    private static final int RETRY_MILLIS = 20;

    private FirstRequests() {}

    /**
     * Blocks for some seconds, and leaves the nodes' data in the working directory.
     *
     * @param etcdCalls how often each common call is sent to the etcd port of each node
     * @throws IOException if a request fails
     */
    public static void run(int etcdCalls) throws IOException, InterruptedException {
        try (TrainingCluster cluster = new TrainingCluster()) {
            cluster.start(2, Path.of("training"), "");
            // One of the two forwards its requests to the other's client port.
            for (TrainingCluster.Addresses node : cluster.addresses()) {
                expect("+OK", node.redis(), "SET key value\r\n");
                expect("$5", node.redis(), "GET key\r\n");
                expect(" 200 ", node.http(), "GET /livez HTTP/1.0\r\n\r\n");
                awaitOpen(node.etcd());
                EtcdCalls.send(node.etcd(), etcdCalls);
            }
        }
    }

    /** The etcd port opens only once its node has caught up with the leader. */
    static void awaitOpen(HostPort address) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        while (true) {
            try (Socket socket = new Socket()) {
                socket.connect(address.resolve(), TrainingCluster.TIMEOUT_MILLIS);
                return;
            } catch (ConnectException e) {
                if (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos) > TrainingCluster.TIMEOUT_MILLIS) {
                    throw e;
                }
                Thread.sleep(RETRY_MILLIS);
            }
        }
    }

    private static void expect(String expected, HostPort address, String request) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(address.resolve(), TrainingCluster.TIMEOUT_MILLIS);
            socket.setSoTimeout(TrainingCluster.TIMEOUT_MILLIS);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            String reply = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
                    .readLine();
            if (reply == null || !reply.contains(expected)) {
                throw new IOException("the reply to " + request.strip() + " was " + reply);
            }
        }
    }
}
