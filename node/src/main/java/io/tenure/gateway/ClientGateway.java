package io.tenure.gateway;

import com.google.protobuf.UnsafeByteOperations;
import io.tenure.cluster.ClusterView;
import io.tenure.gateway.Tickets.Kind;
import io.tenure.gateway.Tickets.Shape;
import io.tenure.gateway.Tickets.Slot;
import io.tenure.kv.watch.Watches;
import io.tenure.model.request.BackupRead;
import io.tenure.model.request.SecondClock;
import io.tenure.model.status.PortRequests;
import io.tenure.protocol.ClusterIdentity;
import io.tenure.protocol.HiddenKeys;
import io.tenure.protocol.Limits;
import io.tenure.protocol.SetFrame;
import io.tenure.protocol.proto.BackupRequest;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.GetManyRequest;
import io.tenure.protocol.proto.GetRequest;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.proto.HistoryRequest;
import io.tenure.protocol.proto.NodeStatus;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.ScanRequest;
import io.tenure.protocol.proto.ScriptRequest;
import io.tenure.protocol.proto.StatusRequest;
import io.tenure.protocol.proto.TransferRequest;
import io.tenure.protocol.proto.WatchRequest;
import io.tenure.raft.Input;
import io.tenure.raft.Role;
import io.tenure.raft.Timing;
import io.tenure.security.Access;
import io.tenure.security.Caller;
import io.tenure.security.Needs;
import io.tenure.security.Refusal;
import io.tenure.security.Users;
import io.tenure.stage.Clock;
import io.tenure.stage.Stage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Where client requests enter a replica. Each is checked by the {@link RequestValidator} and the {@link RequestGate},
 * and then dispatched. A GET tries an {@link ImmediateRead}. A request that needs another stage gets a handle (ticket)
 * from {@link Backpressure} and is queued, and its result leaves through the {@link ResponseSender}. Nothing blocks.
 * Confined to the network thread.
 */
public final class ClientGateway implements Stage {
    /** After this many election timeouts without contact to a leader, watchers are sent to other nodes. */
    private static final int CUT_OFF_TIMEOUTS = 3;

    private final Clock clock;
    private final RequestGate gate;
    private final ClientQueues queues;
    private final ReplicaView replica;
    private final ClientRing ring;
    private final KeyReservations reservations;
    private final GatewayLimits limits;
    private final RequestValidator validator;
    private final LocalRead localRead;
    /** Estimates whether this node is cut off. Unlike {@link #localRead}, it always trusts the clock. */
    private final LocalRead leaderContact;

    private final ReadPrefetch readPrefetch;
    private final WriteIntake writes;
    private final ImmediateRead immediateRead;
    private final RequestClocks clocks;
    private final RequestTrace trace;
    private final Backpressure backpressure;
    private final ResponseSender sender;
    private final Responses responses;
    private final Tickets tickets;
    private final Watches watches;
    private final WatchRequests watchRequests;
    private final StatusRequests statusRequests;
    private final PublishRequests publishRequests;
    private final GatewayMeter meter = new GatewayMeter();
    private final NodeReports reports;

    /** Runs the scripts that other nodes forward; null if this node runs none. */
    private ScriptHost scripts;

    public ClientGateway(
            ClusterView cluster,
            Clock clock,
            ClientQueues queues,
            ReplicaView replica,
            GatewayLimits limits,
            Access access,
            RequestListener listener) {
        this.gate = new RequestGate(access);
        this.clock = clock;
        this.queues = queues;
        this.replica = replica;
        this.ring = queues.requests();
        this.reservations =
                new KeyReservations(queues, access, clock, limits, this::refuseAfterWaiting, this::onQueued);
        this.limits = limits;
        this.validator = new RequestValidator(limits);
        this.leaderContact = new LocalRead(
                replica.published()::freshness, () -> Long.MIN_VALUE, replica.store(), clock, replica.clockDriftMax());
        // Without a trusted clock, the age of the data is unknown, so every BOUNDED read asks the leader.
        this.localRead = new LocalRead(
                replica.published().quorumReads() ? () -> null : replica.published()::freshness,
                replica.pauses()::pausedAtNanos,
                replica.store(),
                clock,
                replica.clockDriftMax());
        this.readPrefetch = new ReadPrefetch(replica.store());
        this.immediateRead = new ImmediateRead(replica, localRead, clock);
        this.clocks = new RequestClocks(cluster, replica);
        this.trace = new RequestTrace(listener);
        this.responses = new Responses(cluster, replica, localRead, clock, limits.sessionWindow());
        this.tickets = new Tickets(limits.ticketsMax(), clock);
        this.watches = new Watches(queues.history(), replica.store(), clock, this::isInSync);
        this.reports = new NodeReports(replica.published(), meter, clock);
        this.sender = new ResponseSender(queues, tickets, responses, gate, meter, reports, clock);
        this.backpressure = new Backpressure(limits, tickets, responses, sender, queues.core());
        this.writes = new WriteIntake(replica, tickets, backpressure, reservations, meter, trace);
        this.watchRequests = new WatchRequests(
                watches, replica.store(), new PositionCheck(backpressure, ring, this::leads), responses, sender);
        this.statusRequests = new StatusRequests(cluster, replica, limits, responses, reports, sender.recorder);
        this.publishRequests = new PublishRequests(responses, sender, backpressure, this::submitForPublish);
    }

    /** Returns the handle to pass with this connection's requests. */
    public GatewayClient connect(Caller caller, ClientConnection connection) {
        responses.countConnections(1);
        return new GatewayClient(caller, connection);
    }

    /**
     * Discards further responses to this client. Its queued requests may still take effect, and count as pending until
     * they end.
     */
    public void disconnect(GatewayClient client) {
        responses.countConnections(client.closed ? 0 : -1);
        client.closed = true;
        client.upload = null;
        backpressure.onDisconnect(client);
    }

    /** Handles a request. An immediate response is buffered until {@link #onReadComplete}. */
    public void onRequest(GatewayClient client, ClientRequest request) {
        long id = request.getId();
        if (client.closed || refuse(client, id, validator.read(request)) || refuse(client, id, hiddenKeyIn(request))) {
            return;
        }
        if (request.hasSet() || request.hasSetBatch()) {
            onSets(client, request);
            return;
        }
        if (deny(client, id, gate.check(client.caller, request))) {
            return;
        }
        client.lastAudited = gate.audit(request, client.lastAudited);
        if (responses.isRemoved() && !request.hasStatus()) {
            sender.sendDirect(client, responses.removed(id));
            return;
        }
        client.secondClock = clocks.check(client, request);
        switch (request.getOperationCase()) {
            case GET -> onGet(client, id, request.getGet(), validator.keyRead());
            case GET_MANY -> onGetMany(client, request);
            case SCAN -> onScan(client, request);
            case WATCH -> watchRequests.start(client, id, request.getWatch(), gate.usersVersion());
            case TRANSACTION -> onTransaction(client, request, confirmingNode(request));
            case AWAIT_APPLIED -> onAwaitApplied(client, request);
            case OPEN_SESSION -> onOpenSession(client, id);
            case TRANSFER -> onTransfer(client, id, request.getTransfer());
            case HISTORY -> onHistory(client, id, request.getHistory());
            case BACKUP -> onBackup(client, id, request.getBackup());
            case MEMBERS, USERS, CHECK -> onAdmin(client, request);
            case SCRIPT -> onScript(client, id, request.getScript());
            case PUBLISH -> publishRequests.onPart(client, request, gate.usersVersion());
            case STATUS ->
                sender.sendDirect(
                        client, statusRequests.serve(client, id, request.getStatus(), gate.isMonitor(), clock));
            default -> throw new IllegalStateException("no handler for " + request.getOperationCase());
        }
    }

    /**
     * Handles writes that were parsed without allocating a protobuf message. Each is checked, and may be refused, by
     * itself.
     */
    public void onRequest(GatewayClient client, SetFrame frame) {
        if (frame.revision() != SetFrame.ANY_REVISION) {
            client.secondClock = replica.pauses().check(client.clock, frame.sentMillis());
        }
        writes.beginFrame(leads(), frame.confirmingNode());
        for (int i = 0; i < frame.count() && !client.closed; i++) {
            long id = frame.id() + i;
            if (!refuse(client, id, validator.readWrite(frame, i))
                    && !deny(client, id, gate.check(client.caller, "SET", validator.write()))) {
                onWrite(client, id, validator.write());
            }
        }
    }

    private void onSets(GatewayClient client, ClientRequest request) {
        writes.beginFrame(leads(), confirmingNode(request));
        int count = request.hasSet() ? 1 : request.getSetBatch().getKeysAndValuesCount() / 2;
        for (int i = 0; i < count && !client.closed; i++) {
            long id = request.getId() + i;
            if (!refuse(client, id, validator.readWrite(request, i))
                    && !deny(client, id, gate.checkSet(client.caller, request, i, validator.write()))) {
                onWrite(client, id, validator.write());
            }
        }
    }

    /** Whether the entry at this index gives its keys a revision, as far as this node knows. Any thread. */
    public boolean hasRevisionsAt(long index) {
        return replica.store().appliedIndex() <= 0 || replica.store().format().revisionAt(index, index) > 0;
    }

    /** Refuses a read of a hidden key. Ranges end before those keys, and the leader checks transactions. */
    private String hiddenKeyIn(ClientRequest request) {
        boolean namesOne = replica.store().hidesKeys()
                && (HiddenKeys.contains(request.getGet().getKey())
                        || (request.hasGetMany()
                                && request.getGetMany().getKeysList().stream().anyMatch(HiddenKeys::contains)));
        return namesOne ? HiddenKeys.RESERVED : null;
    }

    private static int confirmingNode(ClientRequest request) {
        return request.hasConfirmingNode() ? request.getConfirmingNode() : SetFrame.NO_NODE;
    }

    /** Returns the part of the handshake that says how clients may send writes, and have them confirmed. */
    public HelloReply writeCapabilities() {
        return HelloReply.newBuilder()
                .setBatchWritesMax(Math.min(Limits.BATCH_WRITES_MAX, limits.ticketsPerClientMax()))
                .setWrittenKeyBytesMax(limits.keyBytesMax())
                .setEarlyCommit(replica.published().earlyCommit())
                .setHasGeoTiming(replica.published().hasGeoTiming())
                .build();
    }

    /**
     * Authorizes a login or request that bypasses this gateway. Returns why it is refused, or null; a refusal is
     * recorded.
     */
    public Refusal admit(Caller caller, String action, Needs needs) {
        return gate.access().check(caller, action, needs);
    }

    /** Returns the access control, which any thread may use. */
    public Access access() {
        return gate.access();
    }

    private boolean deny(GatewayClient client, long id, Refusal refusal) {
        if (refusal != null) {
            // A node that is cut off may not know a user's newest rights, so the client must ask another node.
            boolean mayBeOutdated = gate.usersVersion() != Users.ANY_VERSION && !leads() && !isInSync();
            sender.sendDirect(
                    client,
                    mayBeOutdated
                            ? responses.deniedOnOldData(id, refusal.reason())
                            : responses.denied(id, refusal.reason()));
        }
        return refusal != null;
    }

    /**
     * Refuses a write under another user's session, and returns whether it did. "Session expired" makes the client open
     * its own.
     */
    private boolean refuseForeignSession(GatewayClient client, long id, long session) {
        boolean isForeign = !gate.mayUse(client.caller, session);
        if (isForeign) {
            sender.sendDirect(client, responses.foreignSession(id));
        }
        return isForeign;
    }

    private boolean refuse(GatewayClient client, long id, String wrong) {
        if (wrong != null) {
            sender.sendDirect(client, responses.invalid(id, wrong));
        }
        return wrong != null;
    }

    /** Returns the listener to which the request decoder announces upcoming GETs, so that their keys are prefetched. */
    public ReadPrefetch readPrefetch() {
        return readPrefetch;
    }

    /** Flushes the buffered responses. Call it after delivering all requests from one read of the socket. */
    public void onReadComplete(GatewayClient client) {
        writes.onReadComplete();
        tickets.forgetTime();
        if (!client.closed) {
            client.connection.flush();
        }
    }

    private void onGet(GatewayClient client, long id, GetRequest get, byte[] key) {
        ReadMode mode = get.getMode();
        Shape shape = get.getAnyBytes() ? Shape.BYTES : Shape.TEXT;
        if (leads()) {
            client.reads += RequestValidator.needsLeader(mode) ? 1 : 0;
            trace.get(key);
        }
        if (immediateRead.read(
                key,
                mode,
                get.getLeastIndex(),
                get.getStalenessMillisMax(),
                client.secondClock,
                clocks.hiddenAgeMillis(client))) {
            meter.onReadAtOnce(mode, immediateRead.usedReadLease());
            ClientReply reply = responses.immediateRead(id, shape, immediateRead);
            sender.sendDirect(client, sender.unlessUsersChanged(gate.usersVersion(), reply));
            return;
        }
        Slot slot = takeTicket(client, id, kindOf(mode));
        if (slot != null) {
            slot.shape = shape;
            slot.mode = mode;
            afterOffer(client, slot, ring.offerRead(slot.ticket, mode, get.getLeastIndex(), key));
        }
    }

    /**
     * Reads a key without a request message, for the Redis port of this node.
     *
     * @param leastIndex the log index that a stale read must include
     * @param ageMillisMax the allowed staleness, or 0 for a linearizable read
     * @param found receives the {@code KeyValue} record, or null if the key is absent
     * @return false if the read is not possible now, and must be sent as an ordinary request
     */
    public boolean readAtOnce(Caller caller, byte[] key, long leastIndex, long ageMillisMax, Consumer<byte[]> found) {
        long usersVersion = gate.versionFor(caller);
        SecondClock secondClock = clocks.checkOwnPort(key);
        if (secondClock == SecondClock.OBJECTS
                || key.length > Limits.KEY_BYTES_MAX
                || (replica.store().hidesKeys() && HiddenKeys.contains(key))
                || (ageMillisMax > 0 && responses.isRemoved())
                || access().refusal(caller.identity(), visitor -> visitor.reads(UnsafeByteOperations.unsafeWrap(key)))
                        != null) {
            return false;
        }
        ReadMode mode = ageMillisMax > 0 ? ReadMode.BOUNDED : ReadMode.FOLLOWER;
        if (!immediateRead.read(key, mode, leastIndex, ageMillisMax, secondClock, 0) || !gate.isCurrent(usersVersion)) {
            return false;
        }
        boolean usedReadLease = immediateRead.usedReadLease();
        found.accept(immediateRead.keyValue());
        if (leads()) {
            trace.get(key);
        }
        meter.onReadAtOnce(ageMillisMax == 0 && !usedReadLease ? ReadMode.LEASE : mode, usedReadLease);
        meter.onDone();
        return true;
    }

    /** Whether the local data can be read, however stale it is. It cannot while a snapshot is being loaded. */
    public boolean isReadable() {
        replica.store().find(new byte[0]);
        return replica.store().appliedIndex() >= 0;
    }

    /** Whether this node has applied the log up to this index. Any thread may ask. */
    public boolean hasApplied(long index) {
        return replica.store().appliedIndex() >= index;
    }

    /** Returns this node's current term. */
    public long term() {
        return responses.status().term();
    }

    public long commitIndex() {
        return responses.status().commitIndex();
    }

    /** Has the ports complete each status for a monitor. Call it before the client port opens. */
    public void reportPortsWith(BiConsumer<StatusRequest, NodeStatus.Builder> ports) {
        statusRequests.ports = ports;
    }

    public ClusterIdentity clusterIdentity() {
        return statusRequests.clusterIdentity();
    }

    /** Returns only that part of the identity, without allocating. */
    public long foundingId() {
        return statusRequests.foundingId();
    }

    /** Returns the time that this node puts on the requests that it forwards. */
    public long timeMillis() {
        return replica.pauses().timeMillis();
    }

    public GatewayMeter meter() {
        return meter;
    }

    public PortRequests portRequests() {
        return replica.published().placement().ports();
    }

    public NodeReports reports() {
        return reports;
    }

    public FlightRecorder recorder() {
        return sender.recorder;
    }

    /**
     * Queues a read of several keys. The applier reads them between two batches of entries, so that they are
     * consistent.
     */
    private void onGetMany(GatewayClient client, ClientRequest request) {
        GetManyRequest get = request.getGetMany();
        if (leads()) {
            client.reads += RequestValidator.needsLeader(get.getMode()) ? 1 : 0;
            trace.getMany(get.getKeysList());
        }
        Slot slot =
                takeTicket(client, request.getId(), get.getMode() == ReadMode.SESSION ? Kind.GET_SESSION : Kind.GET);
        if (slot != null) {
            slot.shape = Shape.MANY;
            slot.mode = get.getMode();
            afterOffer(client, slot, ring.offer(slot.ticket, request));
        }
    }

    private void onScan(GatewayClient client, ClientRequest request) {
        ScanRequest scan = request.getScan();
        if (leads()) {
            client.reads += RequestValidator.needsLeader(scan.getMode()) ? 1 : 0;
        }
        // Data that is fresh enough now is no older when the applier scans it, so the leader need not be asked.
        boolean isFreshEnough = scan.getMode() == ReadMode.BOUNDED
                && localRead.isWithin(scan.getStalenessMillisMax() - clocks.hiddenAgeMillis(client));
        ClientRequest queued = isFreshEnough
                ? request.toBuilder()
                        .setScan(scan.toBuilder().setMode(ReadMode.SESSION))
                        .build()
                : request;
        Slot slot = takeTicket(client, request.getId(), kindOf(queued.getScan().getMode()));
        if (slot != null) {
            slot.mode = scan.getMode();
            afterOffer(client, slot, ring.offer(slot.ticket, queued));
        }
    }

    /** Continues a valid watch. {@code onEnd} gets its next changes, or null if this node cannot serve the watch. */
    public OpenPoll openPoll(WatchRequest request, Consumer<ClientReply> onEnd) {
        return new OpenPoll(watches, responses, request, onEnd);
    }

    /** Whether this node has recently had all that a leader had committed. Any thread may call it. */
    public boolean isInSync() {
        Timing timing = responses.status().timing();
        return timing != null
                && leaderContact.isWithin(
                        CUT_OFF_TIMEOUTS * TimeUnit.NANOSECONDS.toMillis(timing.electionTimeoutMaxNanos()));
    }

    /** The number of watches that are waiting for changes. */
    public int watchers() {
        return watches.size();
    }

    private void onTransaction(GatewayClient client, ClientRequest request, int confirmingNode) {
        if (!refuseForeignSession(
                client, request.getId(), request.getTransaction().getSession())) {
            writes.beginFrame(leads(), confirmingNode);
            writes.onTransaction(client, request, gate.caller(), gate.usersVersion());
        }
    }

    private static Kind kindOf(ReadMode mode) {
        return switch (mode) {
            case SESSION -> Kind.GET_SESSION;
            case BOUNDED -> Kind.GET_BOUNDED;
            default -> Kind.GET;
        };
    }

    private void onWrite(GatewayClient client, long id, Write write) {
        if (!leads() && responses.isRemoved()) {
            sender.sendDirect(client, responses.removed(id));
        } else if (!refuseForeignSession(client, id, write.session())) {
            writes.onWrite(client, id, write, gate.usersVersion());
        }
    }

    private void onAwaitApplied(GatewayClient client, ClientRequest request) {
        Slot slot = takeTicket(client, request.getId(), Kind.AWAIT_APPLIED);
        if (slot != null) {
            afterOffer(client, slot, ring.offer(slot.ticket, request));
        }
    }

    private void onOpenSession(GatewayClient client, long id) {
        Slot slot = takeTicket(client, id, Kind.OPEN_SESSION);
        if (slot != null) {
            afterOffer(client, slot, ring.offerOpenSession(slot.ticket, access().sessionOwner(gate.caller())));
        }
    }

    /**
     * Requests a leadership transfer. It bypasses the request queue, which is not read while a transfer is in progress.
     */
    private void onTransfer(GatewayClient client, long id, TransferRequest transfer) {
        if (gate.usersVersion() != Users.ANY_VERSION && !hasAppliedAllUsers()) {
            sender.sendDirect(client, responses.usersChanged(id));
            return;
        }
        Slot slot = takeTicket(client, id, Kind.TRANSFER);
        if (slot != null) {
            int target = transfer.hasTarget() ? transfer.getTarget() : Input.Transfer.ANY;
            afterOffer(client, slot, queues.transfers().test(new Input.Transfer(slot.ticket, target, Long.MAX_VALUE)));
        }
    }

    private void onBackup(GatewayClient client, long id, BackupRequest backup) {
        Slot slot = takeTicket(client, id, Kind.BACKUP);
        if (slot != null) {
            BackupRead read =
                    new BackupRead(slot.ticket, backup.getDownload(), backup.getLeastIndex(), backup.getOffset());
            afterOffer(client, slot, queues.backups().offer(read));
        }
    }

    /** A full queue does not pause the connection, which may also carry the writes of other Redis and HTTP clients. */
    private void onHistory(GatewayClient client, long id, HistoryRequest request) {
        if (!queues.pastReads().hasRoom()) {
            sender.sendDirect(client, responses.busy(id, "too many reads of the past are waiting on this node"));
            return;
        }
        Slot slot = takeTicket(client, id, Kind.HISTORY);
        if (slot != null) {
            afterOffer(client, slot, queues.pastReads().offer(new HistoryCall(slot.ticket, request, gate.userNames())));
        }
    }

    private boolean hasAppliedAllUsers() {
        return replica.store().appliedIndex() >= replica.published().lastUserIndex()
                && gate.isCurrent(gate.usersVersion());
    }

    private void onAdmin(GatewayClient client, ClientRequest request) {
        Slot slot = takeTicket(client, request.getId(), Kind.ADMIN);
        if (slot != null) {
            afterOffer(client, slot, queues.admin().offer(new AdminCall(slot.ticket, request, gate.usersVersion())));
        }
    }

    /** Accepts the scripts that other nodes hand over. Call it before the client port opens. */
    public void runScriptsWith(ScriptHost host) {
        scripts = host;
    }

    public boolean runsScripts() {
        return scripts != null;
    }

    private void onScript(GatewayClient client, long id, ScriptRequest request) {
        if (scripts == null) {
            sender.sendDirect(client, responses.invalid(id, "this node does not run scripts"));
        } else if (!leads()) {
            sender.sendDirect(client, responses.notLeader(id));
        } else {
            scripts.run(gate.caller(), request, reply -> sender.send(client, responses.scripted(id, reply)));
        }
    }

    /** Accepts messages for Redis subscribers. Call it before the client port opens. */
    public void publishWith(PublishHost host) {
        publishRequests.attach(host);
    }

    private void submitForPublish(GatewayClient host, ClientRequest deciding) {
        if (deciding.hasTransaction()) {
            // Disable early commit: Pub/Sub messages are delivered only after the leader itself has committed.
            onTransaction(host, deciding, SetFrame.NO_NODE);
        } else {
            host.connection.onQueued();
            onGetMany(host, deciding);
        }
    }

    /** Whether this node is the leader, as far as it knows. */
    public boolean leads() {
        return responses.status().role() == Role.LEADER;
    }

    private void onQueued(long ticket) {
        tickets.find(ticket).client.connection.onQueued();
    }

    private void refuseAfterWaiting(long ticket) {
        sender.send(ticket, slot -> responses.busy(slot.requestId, "the queue of requests is full"));
    }

    private Slot takeTicket(GatewayClient client, long id, Kind kind) {
        return backpressure.admit(client, id, kind, gate.usersVersion());
    }

    private void afterOffer(GatewayClient client, Slot slot, boolean isQueued) {
        backpressure.afterOffer(client, slot.ticket, isQueued);
    }

    @Override
    public int doWork() {
        tickets.forgetTime();
        int count = sender.drain();
        boolean watchesHaveMore = watches.turn();
        reservations.expire(leads());
        gate.closeRevoked();
        sender.flush();
        if (count > 0) {
            backpressure.resumePaused();
        }
        tickets.forgetTime();
        return watchesHaveMore || sender.hasMore() ? 1 : 0;
    }

    @Override
    public long wakeAtNanos() {
        return Math.min(watches.wakeAtNanos(), reservations.wakeAtNanos());
    }

    @Override
    public String roleName() {
        return "gateway";
    }
}
