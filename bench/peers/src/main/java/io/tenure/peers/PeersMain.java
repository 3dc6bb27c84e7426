package io.tenure.peers;

import io.tenure.bench.measure.Programs;
import io.tenure.bench.measure.compare.ComparedClient;
import io.tenure.bench.measure.compare.Driver;
import io.tenure.peers.aeron.AeronPeer;
import io.tenure.peers.etcd.EtcdPeer;
import io.tenure.peers.jraft.JRaftPeer;
import io.tenure.peers.ratis.RatisPeer;
import io.tenure.peers.zookeeper.ZooKeeperPeer;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Runs the systems other than Tenure for {@code bench.jar compare}. {@code plan NAME FOLDER PORTS JVM-OPTION...} prints
 * the commands of the nodes and the client as JSON. {@code node NAME FOLDER PORTS ID} runs a node. {@code drive NAME
 * FOLDER PORTS} runs a client that reads commands from standard input. PORTS is a comma-separated list.
 */
public final class PeersMain {
    private static final Map<String, Supplier<PeerSystem>> ALL = new LinkedHashMap<>();

    static {
        ALL.put("aeron", () -> new AeronPeer(false));
        ALL.put("aeron-shared", () -> new AeronPeer(true));
        ALL.put("jraft", () -> new JRaftPeer(true));
        ALL.put("jraft-quorum", () -> new JRaftPeer(false));
        ALL.put("etcd", EtcdPeer::new);
        ALL.put("ratis", () -> new RatisPeer(false));
        ALL.put("ratis-eager", () -> new RatisPeer(true));
        ALL.put("zookeeper", ZooKeeperPeer::new);
    }

    private PeersMain() {}

    /** Runs one command, and exits with code 1 if it fails. */
    public static void main(String[] args) {
        try {
            run(args);
            System.exit(0);
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage());
            System.exit(1);
        } catch (Exception e) {
            e.printStackTrace(); // The parent process includes this output in its report.
            System.exit(1);
        }
    }

    private static void run(String[] args) throws Exception {
        if (args.length < 4) {
            throw new IllegalArgumentException(
                    "usage: plan NAME FOLDER PORTS JVM-OPTION... | node NAME FOLDER PORTS ID | drive NAME"
                            + " FOLDER PORTS");
        }
        PeerSystem peer = find(args[1]);
        ClusterLayout layout = new ClusterLayout(
                Path.of(args[2]).toAbsolutePath(),
                Arrays.stream(args[3].split(",")).map(Integer::valueOf).toList());
        switch (args[0]) {
            case "plan" ->
                System.out.println(
                        plan(args[1], peer, layout, args[3], List.of(args).subList(4, args.length)));
            case "node" -> peer.runNode(layout, Integer.parseInt(args[4]));
            case "drive" -> drive(peer, layout);
            default -> throw new IllegalArgumentException("no such command: " + args[0]);
        }
    }

    static PeerSystem find(String name) {
        Supplier<PeerSystem> peer = ALL.get(name);
        if (peer == null) {
            throw new IllegalArgumentException("no system is called " + name + "; known are " + ALL.keySet());
        }
        return peer.get();
    }

    private static void drive(PeerSystem peer, ClusterLayout layout) throws Exception {
        PrintStream responses = System.out;
        System.setOut(System.err); // Output from libraries must not mix with the driver's responses.
        try (ComparedClient client = peer.connect(layout);
                BufferedReader commands =
                        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            new Driver(client, commands, responses).serve();
        }
    }

    static ObjectNode plan(String name, PeerSystem peer, ClusterLayout layout, String ports, List<String> jvmOptions) {
        ObjectNode plan = new ObjectMapper().createObjectNode();
        if (peer.unavailable().isPresent()) {
            return plan.put("unavailable", peer.unavailable().get());
        }
        plan.put("title", peer.title()).put("version", peer.version());
        plan.put("restart_seconds", peer.restartSeconds());
        addAll(plan.putArray("settings"), peer.settings());
        addAll(plan.putArray("caveats"), peer.caveats());
        ArrayNode elsewhere = plan.putArray("folders_elsewhere");
        peer.extraDirectories(layout).forEach(directory -> elsewhere.add(directory.toString()));
        ArrayNode nodes = plan.putArray("nodes");
        List<String> program = program(peer, jvmOptions);
        for (int id = 0; id < ClusterLayout.NODES; id++) {
            List<String> own = with(program, "node", name, layout.directory().toString(), ports, Integer.toString(id));
            addAll(nodes.addArray(), peer.externalCommand(layout, id).orElse(own));
        }
        addAll(
                plan.putArray("driver"),
                with(program, "drive", name, layout.directory().toString(), ports));
        return plan;
    }

    private static void addAll(ArrayNode array, List<String> strings) {
        strings.forEach(array::add);
    }

    private static List<String> with(List<String> program, String... arguments) {
        List<String> command = new ArrayList<>(program);
        command.addAll(List.of(arguments));
        return command;
    }

    private static List<String> program(PeerSystem peer, List<String> jvmOptions) {
        List<String> options = new ArrayList<>(jvmOptions);
        options.addAll(peer.jvmOptions());
        return Programs.java(options, Programs.ownJar());
    }
}
