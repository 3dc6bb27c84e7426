package io.tenure.api.etcd.model;

import static io.tenure.api.etcd.service.EtcdMessages.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.api.etcd.client.CallOptions;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.transport.Await;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A process of the program {@code etcd} on the PATH, as a cluster of one member on 127.0.0.1. */
final class RealEtcd implements AutoCloseable {
    private final Process process;
    private final GrpcClient client;
    private final int port;

    RealEtcd(Path directory) throws IOException {
        this(directory, FreePorts.find(2));
    }

    private RealEtcd(Path directory, List<Integer> ports) throws IOException {
        String clientUrl = "http://127.0.0.1:" + ports.get(0);
        String peerUrl = "http://127.0.0.1:" + ports.get(1);
        Path log = directory.resolve("etcd.log");
        process = new ProcessBuilder(
                        "etcd",
                        "--data-dir=" + directory.resolve("etcd"),
                        "--listen-client-urls=" + clientUrl,
                        "--advertise-client-urls=" + clientUrl,
                        "--listen-peer-urls=" + peerUrl,
                        "--initial-advertise-peer-urls=" + peerUrl,
                        "--initial-cluster=default=" + peerUrl,
                        "--max-txn-ops=1024",
                        "--unsafe-no-fsync")
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        port = ports.get(0);
        client = GrpcClient.to("127.0.0.1:" + port);
    }

    /** Restores a snapshot with these flags of etcdutl, and waits until etcd serves it. */
    static RealEtcd restored(Path directory, Path snapshot, String... flags) throws IOException {
        List<Integer> ports = FreePorts.find(2);
        String peerUrl = "http://127.0.0.1:" + ports.get(1);
        Stream<String> restore = Stream.of(
                "etcdutl",
                "snapshot",
                "restore",
                snapshot.toString(),
                "--data-dir=" + directory.resolve("etcd"),
                "--initial-advertise-peer-urls=" + peerUrl,
                "--initial-cluster=default=" + peerUrl);
        run(Stream.concat(restore, Stream.of(flags)).toArray(String[]::new));
        RealEtcd etcd = new RealEtcd(directory, ports);
        try {
            etcd.awaitServing();
        } catch (RuntimeException | Error e) {
            etcd.close();
            throw e;
        }
        return etcd;
    }

    /** Runs one of etcd's tools, which must succeed. */
    static void run(String... command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.onExit().join().exitValue()).as(output).isZero();
    }

    void awaitServing() {
        Await.until(
                "etcd serves",
                () -> client.call(Rpc.RANGE, get("k").build(), CallOptions.NONE)
                        .handle((response, failure) -> failure == null)
                        .join());
    }

    /** Whether the PATH has an etcd of version 3.5, which the model describes. */
    static boolean isInstalled() {
        try {
            Process version = new ProcessBuilder("etcd", "--version")
                    .redirectErrorStream(true)
                    .start();
            return new String(version.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                    .contains("etcd Version: 3.5.");
        } catch (IOException e) {
            return false;
        }
    }

    /** Its calls fail as unavailable until the process listens. */
    GrpcClient client() {
        return client;
    }

    int port() {
        return port;
    }

    /** Lets it write its database, and waits until it has exited. */
    void stop() {
        process.destroy();
        process.onExit().join();
    }

    @Override
    public void close() {
        client.close();
        process.destroyForcibly().onExit().join();
    }
}
