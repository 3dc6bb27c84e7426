package io.tenure.gateway;

import io.tenure.cluster.ClusterView;
import io.tenure.model.HistoryFeed;
import io.tenure.model.StoreReader;
import io.tenure.model.request.BackupRead;
import io.tenure.model.request.KeyInterval;
import io.tenure.model.request.Query;
import io.tenure.model.request.Reply;
import io.tenure.model.request.Response;
import io.tenure.model.status.DiskSpace;
import io.tenure.model.status.NodeStatus;
import io.tenure.model.status.PlacementState;
import io.tenure.model.status.Published;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.Hello;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.raft.Configuration;
import io.tenure.raft.FreshnessOf;
import io.tenure.raft.Input;
import io.tenure.raft.MemoryUse;
import io.tenure.raft.Outcome;
import io.tenure.raft.Role;
import io.tenure.raft.lease.Lease;
import io.tenure.security.Access;
import io.tenure.security.Caller;
import io.tenure.security.Identity;
import io.tenure.security.RecordedAudit;
import io.tenure.security.Users;
import io.tenure.stage.Clock;
import io.tenure.stage.Inbox;
import io.tenure.stage.Wakeable;
import io.tenure.storage.entry.KeyValue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.agrona.DirectBuffer;

/** The gateway of node 1 in a cluster of three. The test stands in for all other stages. */
public final class GatewayFixture {
    public static final Caller CALLER = new Caller(Caller.Port.CLIENT, "127.0.0.1:1", Identity.UNSECURED);

    static final ClusterView CLUSTER = new ClusterView(
            "test",
            1,
            new TreeMap<>(Map.of(
                    0, new HostPort("node0", 7200),
                    1, new HostPort("node1", 7201),
                    2, new HostPort("node2", 7202))));

    public final Map<String, String> map = new HashMap<>();
    public final Published published = new Published();
    public final Deque<Long> tickets = new ArrayDeque<>();
    public final List<String> received = new ArrayList<>();
    final ClientRing ring;
    public final Inbox<Response> replies;
    public final ClientGateway gateway;
    public long nowNanos = 1_000_000_000;
    private final Clock clock = () -> nowNanos;
    private final PauseCheck pauses = new PauseCheck(clock, published, false, _ -> Hello.getDefaultInstance());
    final List<Input.Transfer> transfers = new ArrayList<>();
    final PlacementState placement = published.placement();
    public volatile Users users = Users.NONE;
    public final RecordedAudit audit = new RecordedAudit();
    public final Inbox<AdminCall> adminCalls = new Inbox<>(2, () -> {});
    public final Inbox<HistoryCall> pastReads = new Inbox<>(64, () -> {});
    public final Inbox<BackupRead> backups = new Inbox<>(2, () -> {});
    public final HistoryFeed history = new HistoryFeed(2 << 20, () -> {}, () -> {});
    Runnable onFind = () -> {};
    int coreWakeups;
    public long lastTicket;
    KeyInterval rangeBeingDeleted;
    public long appliedIndex = 10;
    public Query lastQuery;
    public final Deque<TransactionRequest> transactions = new ArrayDeque<>();

    /**
     * The time of a client whose clock has stopped. It vouches for every lease, so the other rules must keep its reads
     * fresh.
     */
    public static final long STOPPED_CLOCK_MILLIS = 1;

    /** Pretends that the client has sent {@link #STOPPED_CLOCK_MILLIS} before any lease began. */
    public static GatewayClient connectedLongAgo(GatewayClient client) {
        client.clock.onMessage(STOPPED_CLOCK_MILLIS, Long.MIN_VALUE / 4, Long.MIN_VALUE);
        return client;
    }

    /** A connection that records the calls that it gets. */
    static final class FakeConnection implements ClientConnection {
        final List<ClientReply> sent = new ArrayList<>();
        int flushes;
        boolean isPaused;

        @Override
        public void send(ClientReply reply) {
            sent.add(reply);
        }

        @Override
        public void flush() {
            flushes++;
        }

        @Override
        public void pauseReading() {
            isPaused = true;
        }

        @Override
        public void resumeReading() {
            isPaused = false;
        }
    }

    public GatewayFixture(GatewayLimits limits) {
        this(limits, () -> {});
    }

    public GatewayFixture(GatewayLimits limits, Wakeable gatewayWakeup) {
        this(limits, gatewayWakeup, CLUSTER);
    }

    public GatewayFixture(GatewayLimits limits, String clusterId) {
        this(limits, () -> {}, new ClusterView(clusterId, 1, CLUSTER::members));
    }

    GatewayFixture(GatewayLimits limits, Wakeable gatewayWakeup, ClusterView cluster) {
        ring = new ClientRing(1 << 14, limits.valueBytesMax() + 4096);
        replies = new Inbox<>(64, gatewayWakeup);
        StoreReader store = new StoreReader() {
            @Override
            public KeyInterval rangeBeingDeleted() {
                return rangeBeingDeleted;
            }

            @Override
            public long appliedIndex() {
                return appliedIndex;
            }

            @Override
            public byte[] find(byte[] key) {
                onFind.run();
                String text = new String(key, StandardCharsets.UTF_8);
                return map.containsKey(text) ? KeyValue.of(text, map.get(text)) : null;
            }
        };
        // An only voter needs no second clock. PauseCheckTest has the other cases.
        pauses.locate(1, Configuration.ofVoters(List.of(1)));
        gateway = new ClientGateway(
                cluster,
                clock,
                new ClientQueues(
                        ring,
                        () -> coreWakeups++,
                        this::tookTransfer,
                        replies,
                        history,
                        new Inbox<>(2, () -> {}),
                        backups,
                        adminCalls,
                        pastReads),
                new ReplicaView(
                        store, published, pauses, 0.01, () -> "", Map.of("answers", () -> 42), List::of, id -> 0),
                limits,
                new Access(() -> users, audit),
                (operation, key, value) -> received.add(operation + " " + key + (value == null ? "" : " " + value)));
    }

    public void lead(long term) {
        published.setStatus(new NodeStatus(
                Role.LEADER,
                term,
                1,
                true,
                nowNanos + 350_000_000,
                20,
                15,
                DiskSpace.UNKNOWN,
                MemoryUse.UNKNOWN,
                null));
    }

    public void follow(long term, int leader) {
        published.setStatus(new NodeStatus(
                Role.FOLLOWER, term, leader, false, 0, 20, 15, DiskSpace.UNKNOWN, MemoryUse.UNKNOWN, null));
    }

    /** A leader has just confirmed that the applied index is current. */
    public void confirmFreshness() {
        published.setFreshness(FreshnessOf.confirmed(nowNanos, 10));
    }

    public void lease() {
        published.setLease(
                new Lease(published.status().term(), 0, nowNanos, nowNanos + 350_000_000, 10, Lease.Limbo.NONE));
    }

    /** Takes all requests out of the ring, as the core would. */
    public List<String> drainRing() {
        List<String> taken = new ArrayList<>();
        ring.drain(
                new ClientRing.Handler() {
                    @Override
                    public void onWrite(long ticket, Write write, long usersVersion) {
                        took(ticket);
                        taken.add(write.operation().word() + " " + text(write.key()) + " " + text(write.value())
                                + " session " + write.session() + " born " + write.birthIndex() + " number "
                                + write.number());
                    }

                    @Override
                    public void onTransaction(long ticket, TransactionRequest transaction, long usersVersion) {
                        transactions.add(transaction);
                        tickets.add(ticket);
                    }

                    @Override
                    public void onRead(long ticket, ReadMode mode, long leastIndex, Query query) {
                        String key = (query instanceof Query.Scan scan
                                        ? List.of(scan.span().start())
                                        : ((Query.Keys) query).keys())
                                .stream()
                                        .map(each -> new String(each, StandardCharsets.UTF_8))
                                        .collect(Collectors.joining(" "));
                        took(ticket);
                        lastQuery = query;
                        taken.add("READ " + key + " " + mode + (leastIndex == 0 ? "" : " AT " + leastIndex));
                    }

                    @Override
                    public void onAwaitApplied(long ticket, long index) {
                        replies.add(new Response.Applied(ticket, index, 3));
                        taken.add("AWAIT " + index);
                    }

                    @Override
                    public void onOpenSession(long ticket, int owner) {
                        took(ticket);
                        taken.add(owner == 0 ? "OPEN" : "OPEN for user " + owner);
                    }
                },
                Integer.MAX_VALUE);
        return taken;
    }

    private static String text(DirectBuffer utf8) {
        return utf8.getStringWithoutLengthUtf8(0, utf8.capacity());
    }

    private boolean tookTransfer(Input.Transfer transfer) {
        took(transfer.ticket());
        return transfers.add(transfer);
    }

    private void took(long ticket) {
        lastTicket = ticket;
        tickets.add(ticket);
    }

    public void done(long index, long session, String value) {
        reply(Outcome.DONE, index, session, value);
    }

    /** Responds to the oldest drained request as the leader of term 4, and runs one turn of the gateway. */
    public void reply(Outcome outcome, long index, long session, String value) {
        replies.offer(new Reply(
                tickets.remove(),
                outcome,
                4,
                1,
                index,
                session,
                Collections.singletonList(value == null ? null : KeyValue.of("", value))));
        gateway.doWork();
    }
}
