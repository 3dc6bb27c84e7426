package io.tenure.sim.world;

import io.tenure.sim.world.ClientSetup.Given;
import java.util.List;
import java.util.stream.IntStream;

/** The proxies and firewalls between one client and the nodes. */
public final class ClientNetwork {
    /** Where an address leads if a firewall discards its packets. */
    static final int NOWHERE = -1;

    private static final String PROXY = "proxy:9000";

    private final World world;
    private final ClientSetup setup;
    private final int endpoint;
    private int nextBackend;
    private int lostNode = NOWHERE;
    private boolean isLostNodeAccepting;
    private long droppedAtNanos = -1;
    private long swallowsUntilNanos;
    private long faultAtNanos;

    ClientNetwork(World world, ClientSetup setup, int endpoint) {
        this.world = world;
        this.setup = setup;
        this.endpoint = endpoint;
        nextBackend = setup.home();
    }

    List<String> givenAddresses() {
        return switch (setup.given()) {
            case ALL -> world.nodes().stream().map(node -> addressOf(node.id)).toList();
            case ONE -> List.of(addressOf(setup.home()));
            case FORWARDED, BALANCER -> List.of(PROXY);
        };
    }

    private static String addressOf(int node) {
        return "node" + node + ":7200";
    }

    static int nodeAt(String advertised) {
        return Integer.parseInt(advertised.substring("node".length(), advertised.indexOf(':')));
    }

    static boolean isProxy(String address) {
        return address.equals(PROXY);
    }

    /** Returns the node to which a new connection to this address leads, or {@link #NOWHERE}. */
    int route(String address) {
        if (!isProxy(address)) {
            return setup.isBlocked(nodeAt(address)) ? NOWHERE : nodeAt(address);
        }
        int machines = world.scenario().machines;
        int backend = IntStream.range(nextBackend, nextBackend + machines)
                .map(node -> node % machines)
                .filter(node -> (world.committed().roster().members() >> node & 1) != 0)
                // Nobody points a proxy at a machine that is off for good, or whose join has not installed a node.
                .filter(node -> world.node(node).presence == SimNode.Presence.IN_SERVICE)
                .filter(node -> setup.given() == Given.FORWARDED || (world.process(node) != null && isLinked(node)))
                .findFirst()
                .orElse(setup.home());
        nextBackend = setup.given() == Given.BALANCER ? backend + 1 : backend;
        return backend;
    }

    /** Whether this node would answer a new connection, at an address that is sure to lead to it. */
    public boolean reachesDirectly(int node) {
        return responds(node) && (!setup.isBlocked(node) || (setup.given() == Given.FORWARDED && node == nextBackend));
    }

    /** Whether this node would answer a new connection, and could carry a tunnel to the member. */
    public boolean hasEntrance(int node, int member) {
        return (setup.given() == Given.BALANCER ? responds(node) : reachesDirectly(node))
                && (node == member
                        || (node != world.scenario().closedEntrance
                                && world.network().isPrompt(node, member)));
    }

    private boolean responds(int node) {
        SimProcess process = world.process(node);
        return process != null && process.isServing() && process.isRunnable() && isLinked(node);
    }

    private boolean isLinked(int node) {
        return node != lostNode && world.network().isPrompt(endpoint, node);
    }

    /** Makes a firewall forget the open connections, without telling either end. */
    public void dropConnections() {
        droppedAtNanos = world.now();
        onFault("has its connections dropped", 0);
    }

    /** For this long, new connections are accepted and then never answered. */
    public void swallowHandshakes(long nanos) {
        swallowsUntilNanos = world.now() + nanos;
        onFault("gets no answer to handshakes for " + nanos / 1_000_000 + " ms", nanos);
    }

    /**
     * Discards all data between the client and this node, and no longer that of another.
     *
     * @param accepts whether connections are still accepted, as by a sidecar that has lost its upstream
     */
    public void loseLinkTo(int node, boolean accepts) {
        lostNode = node;
        isLostNodeAccepting = accepts;
        onFault("loses its link to node " + node + (accepts ? ", which still accepts connections" : ""), 0);
    }

    void heal() {
        lostNode = NOWHERE;
        swallowsUntilNanos = 0;
    }

    private void onFault(String what, long nanos) {
        world.trace("client " + (endpoint - world.scenario().machines) + " " + what);
        faultAtNanos = Math.max(faultAtNanos, world.now() + nanos);
    }

    /** When the newest of these faults has struck, or ends. */
    public long faultAtNanos() {
        return faultAtNanos;
    }

    /** Whether a new connection to this node is accepted, and then never answered. */
    boolean swallowsHandshake(int node) {
        return world.now() < swallowsUntilNanos || (isLostNodeAccepting && node == lostNode && node != NOWHERE);
    }

    boolean carries(int node, long openedAtNanos) {
        return node != NOWHERE && node != lostNode && openedAtNanos > droppedAtNanos;
    }
}
