package io.tenure.bench.harness.process;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Locates the programs that benchmarks start. */
public final class Programs {
    private Programs() {}

    /** Returns the command that runs a jar with this JVM's Java installation. The list is modifiable. */
    public static List<String> java(List<String> options, Path jar, String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(options);
        command.addAll(List.of("-jar", jar.toString()));
        command.addAll(List.of(arguments));
        return command;
    }

    /** Returns the command that runs this checkout's {@code bin/kv}, as users do. The list is modifiable. */
    public static List<String> kvLauncher(String... arguments) {
        List<String> command = new ArrayList<>(List.of(arguments));
        command.add(0, ownJar().resolve("../../../deploy/bin/kv").normalize().toString());
        return command;
    }

    /** Returns the jar or directory from which this class was loaded. */
    public static Path ownJar() {
        var source = Programs.class.getProtectionDomain().getCodeSource();
        return Path.of(URI.create(source.getLocation().toString()));
    }

    /**
     * Returns the command that runs a founding member of an etcd cluster. The list is modifiable.
     *
     * @param peerUrls the advertised peer URL of each member
     */
    public static List<String> etcd(
            int id, Path directory, String clientUrl, String listenPeerUrl, List<String> peerUrls) {
        String members = IntStream.range(0, peerUrls.size())
                .mapToObj(member -> "n" + member + "=" + peerUrls.get(member))
                .collect(Collectors.joining(","));
        return new ArrayList<>(List.of(
                "etcd",
                "--name=n" + id,
                "--data-dir=" + directory.resolve("n" + id),
                "--listen-client-urls=" + clientUrl,
                "--advertise-client-urls=" + clientUrl,
                "--listen-peer-urls=" + listenPeerUrl,
                "--initial-advertise-peer-urls=" + peerUrls.get(id),
                "--initial-cluster=" + members,
                "--logger=zap",
                "--log-level=error"));
    }

    /** Returns the version of the first etcd on the PATH, or empty if there is none. */
    public static Optional<String> etcdVersion() {
        String label = "etcd Version: ";
        try (var output = new ProcessBuilder("etcd", "--version").start().inputReader(StandardCharsets.UTF_8)) {
            return output.lines()
                    .filter(line -> line.startsWith(label))
                    .map(line -> line.substring(label.length()).strip())
                    .findFirst();
        } catch (IOException e) {
            return Optional.empty(); // etcd is not installed.
        }
    }
}
