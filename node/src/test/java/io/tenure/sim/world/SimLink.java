package io.tenure.sim.world;

import io.tenure.gateway.ClientConnection;
import io.tenure.gateway.GatewayClient;
import io.tenure.gateway.GatewayFixture;
import io.tenure.model.request.Response;
import io.tenure.protocol.ProtocolVersion;
import io.tenure.protocol.SetFrame;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.proto.Outcome;
import io.tenure.sim.invariants.Violation;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Both ends of a client's TCP connection to a node, carrying encoded frames in order. If data is sent during a
 * partition, the connection hangs for a while and then breaks.
 */
final class SimLink implements ClientConnection {
    private static final long MILLI = 1_000_000;
    private static final long NO_REQUEST = -1;

    /** A request as the node has read it; {@code key} is that of a read, else null. */
    private record PendingRequest(boolean mustBeApplied, String key) {}

    private final World world;
    private final SimClient client;
    private final int number;
    private final int nodeId;
    private final RandomGenerator random;
    /** The request that the gateway is processing. A response during that call has not gone through the core. */
    private long inRequest = NO_REQUEST;

    private SimProcess process;
    private GatewayClient handle;
    private boolean clientEndOpen = true;
    private boolean hangs;
    private boolean paused;
    private final SimWire clientEnd = SimWire.ofClient();
    private final SimWire nodeEnd;
    private final Deque<Object> undelivered = new ArrayDeque<>();
    private final Map<Long, PendingRequest> unanswered = new TreeMap<>();

    SimLink(World world, SimClient client, int number, int nodeId, RandomGenerator random) {
        this.world = world;
        this.client = client;
        this.number = number;
        this.nodeId = nodeId;
        this.random = random;
        nodeEnd = SimWire.ofNode(world.scenario().valueBytesMax);
    }

    boolean leadsTo(SimProcess other) {
        return process == other;
    }

    // The client's end.

    void connect() {
        toNode(() -> {
            SimProcess found = world.process(nodeId);
            if (found == null || !found.isServing()) {
                toClient(() -> lost("connection refused"));
                return;
            }
            process = found;
            onGatewayThread(() -> {
                handle = process.gateway().connect(GatewayFixture.CALLER, this);
                HelloReply hello = process.gateway().writeCapabilities().toBuilder()
                        .setAccepted(true)
                        .setProtocolVersion(ProtocolVersion.CURRENT)
                        .setClusterId("simulated")
                        .setNodeId(nodeId)
                        .setKeyBytesMax(64)
                        .setValueBytesMax(world.scenario().valueBytesMax)
                        .build();
                nodeEnd.frames()
                        .add(
                                world.scenario().knowsOffers(nodeId)
                                        ? hello
                                        : hello.toBuilder()
                                                .clearBatchWritesMax()
                                                .clearAwaitsApplied()
                                                .build());
                flush();
            });
        });
    }

    /** Takes a request, which leaves at the next {@link #flushRequests}. */
    void request(ClientRequest request) {
        clientEnd.frames().add(request);
    }

    void flushRequests() {
        byte[] bytes = clientEnd.flush();
        if (bytes.length > 0) {
            toNode(() -> onGatewayThread(() -> {
                undelivered.addAll(nodeEnd.read(bytes));
                deliver();
            }));
        }
    }

    /** Closes the client's end. */
    void close() {
        clientEndOpen = false;
        clientEnd.close();
        disconnectGateway();
    }

    /** Breaks the connection. The client notices soon, or after a timeout if the link is cut. */
    void breakOff(String reason) {
        nodeEnd.close();
        if (!world.network().isCut(nodeId, world.endpointOf(client))) {
            toClient(() -> lost(reason));
        } else {
            hang();
        }
    }

    private void lost(String reason) {
        clientEndOpen = false;
        clientEnd.close();
        client.forget(number);
        disconnectGateway();
        client.logic().disconnected(client.now(), number, reason);
        client.act();
    }

    /** Drops all further traffic, and lets the client time out. */
    private void hang() {
        if (!hangs) {
            hangs = true;
            world.timeline().in(MILLI * (100 + random.nextInt(3000)), () -> {
                if (clientEndOpen) {
                    lost("connection timed out");
                }
            });
        }
    }

    private void toNode(Runnable arrival) {
        if (!hangs && !world.network().stream(world.endpointOf(client), nodeId, arrival)) {
            hang();
        }
    }

    private void toClient(Runnable arrival) {
        boolean gone = !hangs
                && !world.network().stream(nodeId, world.endpointOf(client), () -> {
                    if (clientEndOpen) {
                        arrival.run();
                    }
                });
        if (gone) {
            hang();
        }
    }

    // The node's end.

    private void onGatewayThread(Runnable task) {
        if (process != null && process.isServing()) {
            process.gatewayThread().submit(task);
        }
    }

    private void deliver() {
        boolean any = false;
        while (!paused && handle != null && !undelivered.isEmpty()) {
            Object message = undelivered.poll();
            if (message instanceof SetFrame set) {
                for (int i = 0; i < set.count(); i++) {
                    ask(set.id() + i, new PendingRequest(true, null));
                }
                process.gateway().onRequest(handle, set);
            } else {
                ClientRequest request = (ClientRequest) message;
                String key = request.hasGet() ? request.getGet().getKey().toStringUtf8() : null;
                ask(
                        request.getId(),
                        new PendingRequest(
                                request.hasSet() || request.hasTransaction() || request.hasAwaitApplied(), key));
                process.gateway().onRequest(handle, request);
            }
            inRequest = NO_REQUEST;
            any = true;
        }
        if (any) {
            process.gateway().onReadComplete(handle);
        }
    }

    private void ask(long id, PendingRequest asked) {
        unanswered.put(id, asked);
        inRequest = id;
    }

    private void disconnectGateway() {
        onGatewayThread(() -> {
            if (handle != null) {
                process.gateway().disconnect(handle);
                handle = null;
                nodeEnd.close();
                undelivered.clear();
            }
        });
    }

    @Override
    public void send(ClientReply reply) {
        if (reply.getOutcome() == Outcome.PROVISIONAL) {
            nodeEnd.frames().add(reply);
            return;
        }
        PendingRequest asked = answer(reply.getId(), reply.getOutcome(), reply.getIndex());
        if (reply.getOutcome() == Outcome.DISK_FULL) {
            world.onDiskFullAnswer();
        }
        boolean atOnce = reply.getId() == inRequest && asked.key != null && reply.getOutcome() == Outcome.DONE;
        // Only a read under a lease reports an age of 0.
        boolean byLease = atOnce && reply.getAgeMillis() == 0;
        if (byLease) {
            world.checker().leaseRead(process.node(), asked.key);
        }
        nodeEnd.frames().add(reply);
    }

    @Override
    public void sendWritten(long requestId, int node, long term, int leader, long index, int count) {
        for (int i = 0; i < count; i++) {
            answer(requestId + i, Outcome.DONE, index + i);
        }
        nodeEnd.frames().addWritten(requestId, node, term, leader, index, count);
    }

    @Override
    public void sendEvaluatedSet(long requestId, int node, Response.Evaluated evaluated) {
        answer(requestId, Outcome.DONE, evaluated.index());
        nodeEnd.frames()
                .addJudgedSet(
                        requestId,
                        node,
                        evaluated.term(),
                        evaluated.leader(),
                        evaluated.index(),
                        evaluated.result().timeMillis());
    }

    private PendingRequest answer(long requestId, Outcome outcome, long index) {
        PendingRequest asked = unanswered.remove(requestId);
        if (asked == null) {
            throw new Violation("OneAnswer", "node " + nodeId + " answers request " + requestId + " twice");
        }
        if (asked.mustBeApplied && outcome == Outcome.DONE) {
            world.visibleBeforeAnswer().onWritten(process.node(), index);
        }
        return asked;
    }

    @Override
    public void flush() {
        byte[] bytes = nodeEnd.flush();
        if (bytes.length > 0) {
            toClient(() -> client.receive(number, clientEnd.read(bytes)));
        }
    }

    @Override
    public void pauseReading() {
        paused = true;
    }

    @Override
    public void resumeReading() {
        paused = false;
        onGatewayThread(this::deliver);
    }
}
