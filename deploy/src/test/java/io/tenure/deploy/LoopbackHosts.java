package io.tenure.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.process.ClassArchive;
import io.tenure.bench.harness.process.Shell;
import io.tenure.manual.Repository;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Starts three fake hosts for one test, and runs scripts against them. */
final class LoopbackHosts implements AutoCloseable {
    static final int COUNT = 3;

    private final Path scratch;
    private final List<LoopbackHost> hosts = new ArrayList<>();
    private final int basePort = FreePorts.findBase(Stream.of(100, 200, 260, 270, 280, 290)
            .flatMap(first -> IntStream.rangeClosed(first, first + COUNT).boxed())
            .toList());
    private final String javaHome;
    private int runs;

    LoopbackHosts(Path scratch) throws IOException, InterruptedException {
        this.scratch = scratch;
        javaHome = ClassArchive.javaHome(scratch.resolve("jdk"), ClassArchive.BENCH);
        for (int i = 0; i < COUNT; i++) {
            add();
        }
    }

    /** Starts one more host. */
    void add() throws IOException, InterruptedException {
        LoopbackHost host = new LoopbackHost(
                folder().resolve(Integer.toString(hosts.size())),
                FreePorts.find(1).get(0));
        hosts.add(host);
        host.provide("java", ClassArchive.javaScript(ClassArchive.values()));
        host.start();
    }

    /** Returns the value for {@code --base-port}. The ports derived from it are free for four nodes. */
    int basePort() {
        return basePort;
    }

    List<LoopbackHost> all() {
        return hosts;
    }

    Path folder() {
        return scratch.resolve("hosts");
    }

    String user() {
        return System.getProperty("user.name");
    }

    List<Integer> clientPorts() {
        return IntStream.range(basePort + 200, basePort + 200 + hosts.size())
                .boxed()
                .toList();
    }

    /** Returns the client addresses of all nodes. */
    String addresses() {
        return String.join(
                ",", clientPorts().stream().map(port -> "127.0.0.1:" + port).toList());
    }

    /** Writes the files inventory and ssh_config to {@code scratch}, with a key that all hosts accept. */
    void writeInventory() throws IOException, InterruptedException {
        good("ssh-keygen -q -t ed25519 -N '' -f id", Map.of());
        StringBuilder inventory =
                new StringBuilder("# Three hosts; the last one is known to ssh under another name.\n\n");
        for (int i = 0; i < COUNT; i++) {
            LoopbackHost host = hosts.get(i);
            Files.copy(scratch.resolve("id.pub"), host.authorizedKeys(), StandardCopyOption.REPLACE_EXISTING);
            inventory.append(i).append(" region-").append(i).append(" 127.0.0.1 ");
            inventory.append(i == 2 ? "third # port and user: see ssh_config" : user() + "@127.0.0.1 " + host.port());
            inventory.append('\n');
        }
        Files.writeString(scratch.resolve("inventory"), inventory);
        Files.writeString(
                scratch.resolve("ssh_config"),
                String.join(
                        "\n",
                        "Host third",
                        "  HostName 127.0.0.1",
                        "  Port " + hosts.get(2).port(),
                        "  User " + user(),
                        "Host *",
                        "  IdentityFile " + scratch.resolve("id"),
                        "  IdentitiesOnly yes",
                        "  UserKnownHostsFile " + scratch.resolve("known_hosts"),
                        "  StrictHostKeyChecking accept-new",
                        ""));
    }

    /** Runs a line of shell in {@code scratch}, where the repository is $repo. */
    Shell run(String line, Map<String, String> more) throws IOException, InterruptedException {
        Map<String, String> environment = new HashMap<>(more);
        environment.put("repo", Repository.ROOT.toString());
        environment.put("JAVA_HOME", javaHome);
        environment.put("SSH_AUTH_SOCK", ""); // The current user's ssh agent must not be used.
        Path out = scratch.resolve("out-" + runs++);
        return Shell.run(scratch, out, environment, List.of("bash", "-c", line));
    }

    /** As {@link #run}, and expects success. */
    String good(String line, Map<String, String> more) throws IOException, InterruptedException {
        Shell shell = run(line, more);
        assertThat(shell.exitCode()).as(line + "\n" + shell.output()).isZero();
        return shell.output();
    }

    /** Stops the hosts, and kills the nodes that a failed test has left running. */
    @Override
    public void close() throws IOException {
        for (LoopbackHost host : hosts) {
            host.close();
        }
        try (Stream<Path> files = Files.walk(scratch)) {
            for (Path file :
                    files.filter(file -> file.toString().endsWith(".pid")).toList()) {
                ProcessHandle.of(Long.parseLong(Files.readString(file).strip()))
                        .filter(process ->
                                process.info().commandLine().orElse("").contains(scratch.toString()))
                        .ifPresent(ProcessHandle::destroyForcibly);
            }
        }
    }
}
