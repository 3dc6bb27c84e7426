package io.tenure.bench.fault.clients;

import io.tenure.client.driver.ClientThread;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs the command again in a JVM that leaves as much CPU time as possible to the nodes. */
final class FleetJvm {
    /** Each collection scans the stacks of two idle threads for each client, so collections must be rare. */
    private static final List<String> OPTIONS = List.of(
            "-XX:TieredStopAtLevel=1",
            "-XX:ReservedCodeCacheSize=128m",
            "-XX:+UseSerialGC",
            "-Xms2g",
            "-Xmn512m",
            "-XX:MaxTenuringThreshold=1",
            "-XX:-StackTraceInThrowable",
            "-XX:+IgnoreUnrecognizedVMOptions",
            "-XX:+UseTransparentHugePages",
            "-Dio.netty.leakDetection.level=disabled",
            "-Djdk.tls.namedGroups=x25519,secp256r1");

    private FleetJvm() {}

    static boolean isThisOne() {
        return Boolean.getBoolean(ClientThread.SHARE_PROPERTY);
    }

    /** Returns the exit code. The options of this JVM come last, so they win. */
    static int run(List<String> arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(OPTIONS);
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(
                List.of("-D" + ClientThread.SHARE_PROPERTY + "=true", "-jar", System.getProperty("java.class.path")));
        command.addAll(arguments);
        Process process = new ProcessBuilder(command).inheritIO().start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroy, "stop-clients"));
        return process.waitFor();
    }
}
