package io.tenure.bench.fault.clients;

import com.sun.jna.Function;
import com.sun.jna.Platform;
import io.tenure.bench.harness.process.Programs;
import io.tenure.client.driver.ClientThread;
import java.io.IOException;
import java.lang.management.ManagementFactory;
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
            "--enable-native-access=ALL-UNNAMED",
            "-Dio.netty.leakDetection.level=disabled",
            "-Djdk.tls.namedGroups=x25519,secp256r1");

    /** Netty's HTTP/2 classes inspect a stack trace when they are loaded. */
    static final List<String> FOR_GRPC = List.of("-XX:+StackTraceInThrowable");

    // From linux/prctl.h.
    private static final int PR_FUTEX_HASH = 78;
    private static final long PR_FUTEX_HASH_SET_SLOTS = 1;

    private static final long FUTEX_SLOTS = 16_384;

    private FleetJvm() {}

    /**
     * Since version 6.17, Linux keeps the waiting threads of a process in a hash table with 16 slots on two cores. With
     * the threads of all clients in one process, searching it takes a sixth of their CPU time. Older kernels refuse the
     * call, and need none.
     */
    static void growFutexTable() {
        if (Platform.isLinux()) {
            Function.getFunction(Platform.C_LIBRARY_NAME, "prctl")
                    .invokeVoid(new Object[] {PR_FUTEX_HASH, PR_FUTEX_HASH_SET_SLOTS, FUTEX_SLOTS, 0L, 0L});
        }
    }

    static boolean isThisOne() {
        return Boolean.getBoolean(ClientThread.SHARE_PROPERTY);
    }

    /** Returns the exit code. The options of this JVM win over the usual ones, and {@code moreOptions} over both. */
    static int run(List<String> moreOptions, List<String> arguments) throws IOException, InterruptedException {
        List<String> options = new ArrayList<>(OPTIONS);
        options.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        options.addAll(moreOptions);
        options.add("-D" + ClientThread.SHARE_PROPERTY + "=true");
        List<String> command = Programs.java(options, Programs.ownJar(), arguments.toArray(String[]::new));
        Process process = new ProcessBuilder(command).inheritIO().start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroy, "stop-clients"));
        return process.waitFor();
    }
}
