package io.tenure.bench.fault.clients;

import io.tenure.bench.process.NodeEnvironment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Starts each node with {@code setsid}. Linux's autogroup scheduling then shares the CPU among the processes instead of
 * their threads. Real clients run on other machines, but here their thousands of threads would starve the leader's
 * heartbeats.
 */
final class OwnCpuShare implements NodeEnvironment {
    @Override
    public List<String> command(int id, List<String> usual) {
        return Files.exists(Path.of("/proc/self/autogroup"))
                ? Stream.concat(Stream.of("setsid"), usual.stream()).toList()
                : usual;
    }
}
