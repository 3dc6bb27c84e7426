package io.tenure.bench.fault.members;

import io.tenure.bench.harness.process.NodeEnvironment;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.bench.harness.relay.LinkConditions;
import io.tenure.bench.harness.relay.RelayNet;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.StringJoiner;

/**
 * Puts three nodes into the US, Europe and Asia, and their clients into Asia, which is the farthest from the center.
 */
final class Regions implements NodeEnvironment, AutoCloseable {
    private static final String US = "US";
    private static final String EUROPE = "Europe";
    private static final String ASIA = "Asia";
    private static final List<String> OF_NODES = List.of(US, EUROPE, ASIA);

    private final RelayNet net = new RelayNet(0);

    Regions() {
        link(US, EUROPE, Duration.ofMillis(93));
        link(US, ASIA, Duration.ofMillis(155));
        link(EUROPE, ASIA, Duration.ofMillis(220));
    }

    private void link(String one, String other, Duration roundTrip) {
        LinkConditions oneWay = LinkConditions.delayed(roundTrip.dividedBy(2));
        net.set(one, other, oneWay);
        net.set(other, one, oneWay);
    }

    @Override
    public int peerPort(int from, int to, int peerPort) throws IOException {
        return net.open(OF_NODES.get(from), OF_NODES.get(to), peerPort);
    }

    @Override
    public boolean hidesClientPorts() {
        return true;
    }

    /**
     * Opens the clients' relays at the advertised addresses, so that no client bypasses them. Returns those addresses.
     */
    String openForClients(ProcessCluster cluster) throws IOException {
        StringJoiner addresses = new StringJoiner(",");
        for (int id : cluster.ids()) {
            int port = cluster.clientPort(id);
            net.open(ASIA, OF_NODES.get(id), port, new InetSocketAddress(HIDDEN_HOST, port));
            addresses.add(HIDDEN_HOST + ":" + port);
        }
        return addresses.toString();
    }

    @Override
    public void close() {
        net.close();
    }
}
