package io.tenure.bench.harness.process;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.TenureClient;
import io.tenure.manual.Repository;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.zip.CRC32;
import org.agrona.IoUtil;

/**
 * Class data sharing (CDS) archives of the jars of this build. The tests start hundreds of short-lived JVMs, and an
 * archive halves the CPU time of each start. The first test that needs an archive creates it in
 * {@code bench/target/class-archives}.
 */
public enum ClassArchive {
    NODE("node/target/node.jar") {
        @Override
        void train(String listOption, Path directory) throws IOException, InterruptedException {
            // Two secured nodes also load the classes for certificates, TLS and replication.
            ClusterPlan plan = ClusterPlan.of(2, jar(), directory, "geo").withJvmOption(listOption);
            ClusterCertificates certificates = new ClusterCertificates(plan);
            try (ProcessCluster cluster = new ProcessCluster(plan, new AllPorts(2))) {
                certificates.secure(cluster);
                start(cluster);
                try (TenureClient client = cluster.connect()) {
                    client.set("key", "value");
                    client.get("key");
                    client.delete("key");
                }
                cluster.terminate(0);
                cluster.terminate(1);
            }
        }
    },

    KV("client/target/kv.jar") {
        @Override
        void train(String listOption, Path directory) throws IOException, InterruptedException {
            java(directory, listOption, "-cp", jar().toString(), "io.tenure.cli.TrainingRun");
        }
    },

    BENCH("bench/target/bench.jar") {
        @Override
        void train(String listOption, Path directory) throws IOException, InterruptedException {
            try (ProcessCluster cluster = new ProcessCluster(plan(1, directory, "lan"))) {
                start(cluster);
                java(
                        directory,
                        listOption,
                        "-jar",
                        jar().toString(),
                        "geo-client",
                        "load",
                        "--seconds=0.05",
                        "--warmup=0",
                        "--cluster=" + cluster.addresses(),
                        "--regions=a",
                        "--region=a");
            }
        }
    };

    private static final Path JAVA = Path.of(System.getProperty("java.home"), "bin", "java");

    private final String jar;

    ClassArchive(String jar) {
        this.jar = jar;
    }

    /** Runs the jar with {@code listOption}, which records the classes that it loads. */
    abstract void train(String listOption, Path directory) throws IOException, InterruptedException;

    public Path jar() {
        return Repository.ROOT.resolve(jar).toAbsolutePath().normalize();
    }

    /** Returns the JVM option that uses the archive. It works only for the jar in its original place. */
    public String option() throws IOException, InterruptedException {
        return "-XX:SharedArchiveFile=" + findOrCreate();
    }

    /** Like {@link #option}, for options that are split at spaces. It names a link in the given directory. */
    public String optionIn(Path directory) throws IOException, InterruptedException {
        return "-XX:SharedArchiveFile=" + Files.createSymbolicLink(directory.resolve(name() + ".jsa"), findOrCreate());
    }

    /** Returns a cluster plan like {@link ClusterPlan#of} whose nodes use the archive. */
    public static ClusterPlan plan(int nodes, Path directory, String profile) throws IOException, InterruptedException {
        return plan(nodes, directory, List.of("profile: " + profile));
    }

    /** Returns a cluster plan with these lines of YAML, whose nodes use the archive. */
    public static ClusterPlan plan(int nodes, Path directory, List<String> settings)
            throws IOException, InterruptedException {
        return new ClusterPlan(nodes, NODE.jar(), directory, settings, JvmOptions.SHORT_LIVED)
                .withJvmOption(NODE.option());
    }

    /**
     * Returns the body of a bash script that stands in for {@code java}. It turns off the optimizing compiler, and it
     * replaces an exact copy of one of the jars with the original, so that the archive applies.
     */
    public static String javaScript(ClassArchive... archives) throws IOException, InterruptedException {
        StringBuilder cases = new StringBuilder();
        for (ClassArchive each : archives) {
            cases.append("    if cmp -s \"$word\" %1$s; then word=%1$s archive=%2$s; fi\n"
                    .formatted(Shell.quoted(each.jar()), Shell.quoted(each.option())));
        }
        return """
                words=() previous="" archive=""
                for word in "$@"; do
                  if [ "$previous" = -jar ]; then
                %s  fi
                  # This script supplies the archive, so an installation need not spend seconds on another one.
                  [ "$word" != -Dtenure.training=true ] || exit 1
                  words+=("$word")
                  previous="$word"
                done
                exec %s -XX:TieredStopAtLevel=1 ${archive:+"$archive"} "${words[@]}"
                """.formatted(cases, Shell.quoted(JAVA));
    }

    /**
     * Creates a directory for {@code JAVA_HOME} that has only the script of {@link #javaScript} as its
     * {@code bin/java}.
     */
    public static String javaHome(Path directory, ClassArchive... archives) throws IOException, InterruptedException {
        Path java = Files.createDirectories(directory.resolve("bin")).resolve("java");
        Files.writeString(java, "#!/usr/bin/env bash\n" + javaScript(archives));
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwxr-xr-x"));
        return directory.toString();
    }

    private synchronized Path findOrCreate() throws IOException, InterruptedException {
        Path directory = Files.createDirectories(BENCH.jar().resolveSibling("class-archives"));
        String name = name().toLowerCase(Locale.ROOT);
        // The JVM compares only the size and time of the jar, and the jars of all builds have the same time.
        CRC32 checksum = new CRC32();
        checksum.update(Files.readAllBytes(jar()));
        String key = checksum.getValue() + "-" + jar().toFile().lastModified() + "-" + Runtime.version();
        Path work = directory.resolve(name);
        Path file = work.resolve(key + ".jsa");
        // Several JVMs run tests at the same time.
        try (FileChannel lock = FileChannel.open(directory.resolve(name + ".lock"), CREATE, WRITE)) {
            lock.lock();
            if (Files.notExists(file)) {
                IoUtil.delete(work.toFile(), false);
                create(Files.createDirectory(work), file);
            }
        }
        return file;
    }

    private void create(Path work, Path file) throws IOException, InterruptedException {
        Path list = work.resolve("classes.txt");
        Path partial = work.resolve("partial.jsa");
        train("-XX:DumpLoadedClassList=" + work.resolve("%p.classes"), work);
        Set<String> classes = loadedClasses(work);
        if (this != NODE) {
            // Add the node's class list, because only the node's training run loads the TLS classes. The JVM skips
            // listed classes that this jar does not have.
            loadedClasses(NODE.findOrCreate().getParent()).stream()
                    .filter(line -> !line.startsWith("@lambda-proxy io/"))
                    .forEach(classes::add);
        }
        Files.write(list, classes);
        java(
                work,
                "-Xshare:dump",
                "-XX:SharedClassListFile=" + list,
                "-XX:SharedArchiveFile=" + partial,
                "-cp",
                jar().toString());
        Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Merges the class lists of several processes, without the IDs and constants that the JDK adds to each. */
    private static Set<String> loadedClasses(Path directory) throws IOException {
        Set<String> classes = new LinkedHashSet<>();
        for (File list : directory.toFile().listFiles((parent, name) -> name.endsWith(".classes"))) {
            Files.readAllLines(list.toPath()).stream()
                    .filter(line -> !line.startsWith("@cp ") && !line.contains(" source: "))
                    .forEach(line -> classes.add(line.replaceFirst(" id: \\d+$", "")));
        }
        return classes;
    }

    private static void start(ProcessCluster cluster) throws IOException, InterruptedException {
        cluster.startAll();
        cluster.await("a leader", () -> {
            assertThat(cluster.ids()).as(cluster::describe).allMatch(cluster::isRunning);
            return cluster.leader().isPresent();
        });
    }

    private static void java(Path directory, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(JAVA.toString()));
        command.addAll(JvmOptions.SHORT_LIVED);
        command.addAll(List.of(arguments));
        Shell ran = Shell.run(directory, directory.resolve("java.out"), command);
        assertThat(ran.exitCode()).as("%s%n%s", command, ran.output()).isZero();
    }
}
