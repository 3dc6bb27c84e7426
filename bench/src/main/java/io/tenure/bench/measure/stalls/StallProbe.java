package io.tenure.bench.measure.stalls;

import io.tenure.bench.harness.process.Programs;
import io.tenure.config.Settings;
import io.tenure.server.ProcessResources;
import io.tenure.server.TenureNode;
import io.tenure.transport.Network;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/**
 * Runs a node with one more timer on its network thread, due every millisecond. The CPU time that the thread uses
 * between two runs of that timer is what a heartbeat would have waited. The probe prints each such stall. It counts CPU
 * time rather than elapsed time, so other processes on the machine hardly change the result.
 */
public final class StallProbe implements Runnable {
    /** Each stall is printed as this prefix, followed by its length in microseconds. */
    static final String LINE_START = "stall ";

    /** The same for the loop of the etcd port, on which the renewals of etcd's leases wait. */
    static final String ETCD_LINE_START = "etcd stall ";

    /** Shorter stalls are not printed. */
    static final long STALL_MICROS_MIN = 2_000;

    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    private final String lineStart;
    private long lastCpuNanos = -1;

    private StallProbe(String lineStart) {
        this.lineStart = lineStart;
    }

    /**
     * Runs the node.
     *
     * @param args {@code --conf FILE}
     * @throws Throwable whatever ends the node
     */
    public static void main(String[] args) throws Throwable {
        System.setProperty("io.netty.leakDetection.level", "disabled"); // As in node.jar.
        Settings settings = Settings.load(args[1]);
        try (ProcessResources process = new ProcessResources(1);
                TenureNode node = TenureNode.start(settings, process)) {
            new StallProbe(LINE_START).startOn(process.network());
            if (settings.etcd().isOn()) {
                new StallProbe(ETCD_LINE_START).startOn(process.etcdNetwork());
            }
            throw node.awaitStop();
        }
    }

    private void startOn(Network network) {
        var _ = network.loop().scheduleWithFixedDelay(this, 1, 1, TimeUnit.MILLISECONDS);
    }

    @Override
    public void run() {
        long cpuNanos = threads.getCurrentThreadCpuTime();
        long micros = lastCpuNanos < 0 ? 0 : TimeUnit.NANOSECONDS.toMicros(cpuNanos - lastCpuNanos);
        lastCpuNanos = cpuNanos;
        if (micros >= STALL_MICROS_MIN) {
            System.out.println(lineStart + micros);
        }
    }

    /** Writes a jar that starts like {@code nodeJar}, but with the probe. */
    static Path writeJar(Path nodeJar, Path directory) throws IOException {
        Manifest manifest;
        try (JarFile node = new JarFile(nodeJar.toFile())) {
            manifest = node.getManifest();
        }
        manifest.getMainAttributes().put(Attributes.Name.MAIN_CLASS, StallProbe.class.getName());
        manifest.getMainAttributes()
                .put(
                        Attributes.Name.CLASS_PATH,
                        nodeJar.toAbsolutePath().toUri() + " "
                                + Programs.ownJar().toUri());
        Path jar = Files.createDirectories(directory).resolve("probed-node.jar");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        return jar;
    }
}
