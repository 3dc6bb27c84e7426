package io.tenure.bench.measure.geo.network;

import io.tenure.bench.harness.process.NodeEnvironment;
import io.tenure.bench.harness.relay.Cut;
import io.tenure.bench.harness.relay.LinkConditions;
import io.tenure.bench.harness.relay.RelayNet;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * Emulates the wide-area network of a {@link Matrix} on this machine. Node i is in region i. Each region also has
 * clients, whose traffic crosses the same network. Not thread-safe.
 */
public final class Wan implements NodeEnvironment, AutoCloseable {
    private final Matrix matrix;
    private final RelayNet net;

    public Wan(Matrix matrix, long seed) {
        this.matrix = matrix;
        net = new RelayNet(seed);
        restore();
    }

    public Matrix matrix() {
        return matrix;
    }

    /** Returns the port at which a node reaches its peers in another region, or in its own. */
    public int openForNodes(String from, String to, int port) throws IOException {
        return net.open(node(from), node(to), port);
    }

    /**
     * Lets each node reach a service by its own route, although all know it as {@code localhost:port}. Node i must
     * resolve that name to {@link #loopbackOf loopbackOf(i)}.
     */
    public void openForEachNode(int port, String to, int targetPort) throws IOException {
        for (int id = 0; id < matrix.regions().size(); id++) {
            try {
                net.open(
                        node(matrix.regions().get(id)),
                        node(to),
                        targetPort,
                        new InetSocketAddress(loopbackOf(id), port));
            } catch (IOException e) {
                throw new IOException(
                        "cannot listen on " + loopbackOf(id) + ", " + e.getMessage()
                                + ". On macOS, first run: sudo ifconfig lo0 alias " + loopbackOf(id),
                        e);
            }
        }
    }

    /** Returns the loopback address that only this node connects to. */
    public static String loopbackOf(int id) {
        return "127.0.0." + (id + 2);
    }

    /** Returns the one port at which the nodes of all other regions reach this node. */
    public int openForPeers(int id, int peerPort) throws IOException {
        return net.openForPeers(each -> node(matrix.regions().get(each)), id, peerPort);
    }

    /** Returns the port at which clients in a region reach a service in another, or in their own. */
    public int openForClients(String from, String to, int port) throws IOException {
        return net.open(clients(from), node(to), port);
    }

    /**
     * Opens a SOCKS 5 proxy through which one region's node reaches all nodes.
     *
     * @param addresses the advertised address of each node, which need not exist
     * @param ports the real port of each node
     */
    public int openProxy(String from, List<String> addresses, List<Integer> ports) throws IOException {
        List<RelayNet.Service> services = new ArrayList<>();
        for (int i = 0; i < ports.size(); i++) {
            services.add(
                    new RelayNet.Service(addresses.get(i), node(matrix.regions().get(i)), ports.get(i)));
        }
        return net.openSocks(node(from), services);
    }

    @Override
    public int peerPort(int from, int to, int peerPort) throws IOException {
        return openForNodes(matrix.regions().get(from), matrix.regions().get(to), peerPort);
    }

    private static String node(String region) {
        return region;
    }

    private static String clients(String region) {
        return region + " clients";
    }

    /** Partitions a region from all others. Traffic within the region still flows. */
    public void isolate(String region) {
        cut((from, to) -> !from.equals(to) && (from.equals(region) || to.equals(region)), true);
    }

    /** Blocks all traffic to and from a region's node. The region's clients still reach the other nodes. */
    public void silence(String region) {
        cut((from, to) -> to.equals(region), false);
    }

    /** Blocks all traffic between two regions, from both nodes and clients. */
    public void cutBetween(String one, String other) {
        cut((from, to) -> from.equals(one) && to.equals(other), true);
    }

    /** Limits what each node can send to each other node, until {@link #restore}. */
    public void limitBandwidth(long bytesPerSecond) {
        matrix.routes()
                .forEach((route, usual) -> net.set(
                        node(route.from()),
                        node(route.to()),
                        new LinkConditions(
                                usual.delay(), usual.jitter(), bytesPerSecond, usual.meanLife(), usual.cut())));
    }

    /** Blocks the routes that the matrix marks as cut. The opposite directions still work. */
    public void cutOneWay() {
        for (Matrix.Route route : matrix.cuts()) {
            LinkConditions cut = matrix.route(route.from(), route.to()).with(Cut.HOLD);
            net.set(node(route.from()), node(route.to()), cut);
            net.set(clients(route.from()), node(route.to()), cut);
            net.set(node(route.from()), clients(route.to()), cut);
        }
    }

    /** Heals all faults. */
    public void restore() {
        cut((from, to) -> false, false);
    }

    /** Blocks the matching routes silently, without closing connections. */
    private void cut(BiPredicate<String, String> isCut, boolean clientsAsNodes) {
        for (String from : matrix.regions()) {
            for (String to : matrix.regions()) {
                LinkConditions route = matrix.route(from, to);
                boolean cutAmongNodes = isCut.test(from, to) || isCut.test(to, from);
                boolean cutThere = clientsAsNodes ? cutAmongNodes : isCut.test(from, to);
                net.set(node(from), node(to), cutAmongNodes ? route.with(Cut.HOLD) : route);
                LinkConditions back = matrix.route(to, from);
                net.set(clients(from), node(to), cutThere ? route.with(Cut.HOLD) : route);
                net.set(node(to), clients(from), cutThere ? back.with(Cut.HOLD) : back);
            }
        }
    }

    @Override
    public void close() {
        net.close();
    }
}
