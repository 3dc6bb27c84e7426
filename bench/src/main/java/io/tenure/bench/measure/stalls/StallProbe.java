package io.tenure.bench.measure.stalls;

import io.tenure.bench.measure.Programs;
import io.tenure.config.Settings;
import io.tenure.server.ProcessResources;
import io.tenure.server.TenureNode;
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

    /** Shorter stalls are not printed. */
    static final long STALL_MICROS_MIN = 2_000;

    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    private long lastCpuNanos = -1;

    private StallProbe() {}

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
            var unused = process.network().loop().scheduleWithFixedDelay(new StallProbe(), 1, 1, TimeUnit.MILLISECONDS);
            throw node.awaitStop();
        }
    }

    @Override
    public void run() {
        long cpuNanos = threads.getCurrentThreadCpuTime();
        long micros = lastCpuNanos < 0 ? 0 : TimeUnit.NANOSECONDS.toMicros(cpuNanos - lastCpuNanos);
        lastCpuNanos = cpuNanos;
        if (micros >= STALL_MICROS_MIN) {
            System.out.println(LINE_START + micros);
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
