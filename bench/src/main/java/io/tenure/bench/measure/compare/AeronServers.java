package io.tenure.bench.measure.compare;

import io.tenure.bench.harness.load.Target;
import io.tenure.bench.harness.process.Directories;
import io.tenure.bench.harness.process.JvmOptions;
import io.tenure.bench.harness.process.NodeProcess;
import io.tenure.bench.harness.process.ProcessCluster.Leader;
import io.tenure.bench.harness.process.ProcessGroup;
import io.tenure.bench.harness.process.Programs;
import io.tenure.bench.harness.process.RunDirectory;
import io.tenure.transport.FreePorts;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three nodes of Aeron Cluster, which the module {@code bench/peers} provides. */
final class AeronServers implements Servers {
    static final Path JAR =
            Programs.ownJar().resolve("../../peers/target/peers.jar").normalize();

    private static final int NODES = 3;
    private static final int PORTS_PER_NODE = 5;
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");

    /** Only Linux knows the option for huge pages. */
    private static final List<String> JVM_OPTIONS = JvmOptions.split("-Xms256m -Xmx512m -Xmn128m -XX:+UseParallelGC"
            + " -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages " + JvmOptions.metaspace());

    private final Path directory;
    private final RunDirectory buffers;
    private final ProcessGroup group = new ProcessGroup();
    private final Target target;

    AeronServers(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory);
        Path shared = Files.createTempDirectory(Files.isDirectory(SHARED_MEMORY) ? SHARED_MEMORY : directory, "aeron-");
        buffers = new RunDirectory(shared);
        try {
            String ports = FreePorts.find(NODES * PORTS_PER_NODE).stream()
                    .map(String::valueOf)
                    .collect(Collectors.joining(","));
            for (int id = 0; id < NODES; id++) {
                String data = directory.resolve("node" + id).toString();
                group.start(
                        Programs.java(JVM_OPTIONS, JAR, shared.toString(), ports, Integer.toString(id), data),
                        Path.of(data + ".out"));
            }
            target = connect(shared, ports);
        } catch (IOException | RuntimeException e) {
            group.close();
            buffers.close();
            throw e;
        }
    }

    /** The jar gets its own class loader, because it has another version of Agrona. Its threads need it until exit. */
    @SuppressWarnings("unchecked") // AeronClient declares this type.
    private Target connect(Path shared, String ports) throws IOException {
        ClassLoader loader = new URLClassLoader(new URL[] {JAR.toUri().toURL()}, ClassLoader.getPlatformClassLoader());
        try {
            Object client = loader.loadClass("io.tenure.peers.AeronClient")
                    .getConstructor(String.class, String.class)
                    .newInstance(shared.toString(), ports);
            return new Client((BiFunction<String, String, CompletableFuture<String>>) client, (Closeable) client);
        } catch (ReflectiveOperationException e) {
            throw new IOException(
                    "cannot connect: " + Objects.requireNonNullElse(e.getCause(), e) + ". "
                            + group.get(0).lastWords(),
                    e);
        }
    }

    private record Client(BiFunction<String, String, CompletableFuture<String>> requests, Closeable session)
            implements Target {
        @Override
        public CompletableFuture<?> set(String key, String value) {
            return requests.apply(key, value);
        }

        @Override
        public CompletableFuture<String> get(String key) {
            return requests.apply(key, null);
        }

        @Override
        public Failure failure(Throwable error) {
            return Failure.UNKNOWN;
        }

        @Override
        public void close() {
            try {
                session.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Returns the settings for a report. */
    static String describe() throws IOException {
        try (URLClassLoader jar = new URLClassLoader(new URL[] {JAR.toUri().toURL()}, null)) {
            return "Aeron Cluster "
                    + jar.loadClass("io.aeron.AeronVersion").getField("VERSION").get(null)
                    + " has fileSyncLevel=1, where its default syncs nothing. It has the threading mode SHARED, as"
                    + " recommended for few cores, mtu=8k, and socket buffers of 2 MiB. Its reads go through the log,"
                    + " and it writes no snapshots. Its nodes run with " + String.join(" ", JVM_OPTIONS) + ".";
        } catch (ReflectiveOperationException e) {
            throw new IOException(JAR + " does not contain Aeron", e);
        }
    }

    @Override
    public List<NodeProcess> nodes() {
        return IntStream.range(0, NODES).mapToObj(group::get).toList();
    }

    @Override
    public void setWaiting(boolean isWaiting) throws IOException, InterruptedException {
        for (NodeProcess node : nodes()) {
            if (isWaiting) {
                node.pause();
            } else {
                node.resume();
            }
        }
    }

    @Override
    public boolean isJava() {
        return true;
    }

    @Override
    public Target target() {
        return target;
    }

    /** A client cannot see Aeron's followers, so this only checks that they run. */
    @Override
    public void awaitCaughtUp() {
        for (NodeProcess node : nodes()) {
            if (!node.isRunning()) {
                throw new IllegalStateException("a node has ended: " + node.lastWords());
            }
        }
    }

    @Override
    public Optional<Leader> leader() {
        return Optional.empty();
    }

    @Override
    public void close() throws IOException {
        try (buffers;
                group) {
            target.close();
        }
        Directories.remove(directory);
    }
}
