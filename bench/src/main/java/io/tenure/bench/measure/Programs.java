package io.tenure.bench.measure;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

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

    /** Returns the command that runs this build's {@code kv}. The list is modifiable. */
    public static List<String> kv(String... arguments) {
        Path jar = ownJar().resolve("../../../client/target/kv.jar").normalize();
        return java(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"), jar, arguments);
    }

    /** Returns the jar or directory from which this class was loaded. */
    public static Path ownJar() {
        var source = Programs.class.getProtectionDomain().getCodeSource();
        return Path.of(URI.create(source.getLocation().toString()));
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
