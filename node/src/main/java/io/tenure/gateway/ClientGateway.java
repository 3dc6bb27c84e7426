package io.tenure.gateway;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tenure.cluster.ClusterView;
import io.tenure.kv.watch.Watcher;
import io.tenure.kv.watch.Watches;
import io.tenure.model.BackupRead;
import io.tenure.model.CommitTimes;
import io.tenure.model.Reply;
import io.tenure.model.Response;
import io.tenure.model.WritesDone;
import io.tenure.protocol.ClusterIdentity;
import io.tenure.protocol.Limits;
import io.tenure.protocol.PublishParts;
import io.tenure.protocol.SetFrame;
import io.tenure.protocol.proto.BackupRequest;
import io.tenure.protocol.proto.ChannelMessage;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.GetManyRequest;
import io.tenure.protocol.proto.GetRequest;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.NodeReport;
import io.tenure.protocol.proto.PublishRequest;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.ScanRequest;
import io.tenure.protocol.proto.ScriptRequest;
import io.tenure.protocol.proto.SlowWrite;
import io.tenure.protocol.proto.StatusRequest;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransferRequest;
import io.tenure.protocol.proto.WatchReply;
import io.tenure.protocol.proto.WatchRequest;
import io.tenure.raft.Input;
import io.tenure.raft.Outcome;
import io.tenure.raft.Output;
import io.tenure.raft.Role;
import io.tenure.raft.Timing;
import io.tenure.security.Access;
import io.tenure.security.Caller;
import io.tenure.security.Needs;
import io.tenure.security.Refusal;
import io.tenure.security.Users;
import io.tenure.stage.Clock;
import io.tenure.stage.Stage;
import io.tenure.stage.TurnBudget;
import io.tenure.storage.entry.KeyHash;
import io.tenure.storage.entry.Operation;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.ToIntFunction;
import org.agrona.DirectBuffer;

/**
 * Where client requests enter a replica and responses leave it. Every request passes the {@link RequestGate}. Lease reads are then served at
 * once; other requests get a ticket and go to the Raft core. Nothing blocks: a request that does not fit gets BUSY, and its connection
 * is not read until there is capacity. Confined to the network thread.
 */
public final class ClientGateway implements Stage {
    private static final int REPLIES_A_TURN_MAX = 4096;

    /** Of the keys and values of one request that are written to {@code dump.txt}; formatting more would delay heartbeats. */
    private static final int TOLD_BYTES_MAX = 128 << 10;

    /** Writing to a socket takes about as long as copying so many bytes. */
    private static final int FLUSH_WORK_BYTES = 8 << 10;

    /** Election timeouts without word of a leader, after which watchers are sent elsewhere. */
    private static final int CUT_OFF_TIMEOUTS = 3;

    private final ClusterView cluster;
    private final Clock clock;
    private final RequestGate gate;
    private final ClientQueues queues;
    private final ReplicaView replica;
    private final ClientRing ring;
    private final KeyReservations reservations;
    private final GatewayLimits limits;
    private final RequestValidator requests;
    private final LeaseRead leaseRead;
    private final LeaseRead holderRead;
    private final LocalRead localRead;
    private final ReadPrefetch readPrefetch;
    private final ReadPrefetch comparePrefetch;
    private final RequestListener listener;
    private final Responses responses;
    private final Tickets tickets;
    private final Watches watches;
    private final ClientOrigins origins;
    private final GatewayMeter meter = new GatewayMeter();
    private final FlightRecorder recorder;
    private final NodeReports reports;
    private final Consumer<CommitTimes> onTimes;
    private final ArrayDeque<Client> paused = new ArrayDeque<>();
    private final ArrayDeque<Client> answered = new ArrayDeque<>();
    private final TurnBudget budget;
    private final Consumer<Response> onAnswer = this::onAnswer;

    /** Read once for all requests of a read, and for all answers of a turn. */
    private long nowNanos;

    private boolean isNowKnown;

    /** So many of {@link #answered} are flushed before more replies are taken, so that replies do not pile up in buffers. */
    private int flushesOwed;

    /** The read whose response is being built, or null. Later replies wait for it. */
    private LongRead longRead;

    /** Null unless this node runs scripts. */
    private ScriptHost scripts;

    /** Null in a replica without ports. */
    private PublishHost publications;

    /** A connected client. Made by {@link #connect}. */
    public static final class Client {
        private final Caller caller;
        private final ClientConnection connection;
        private boolean closed;
        private boolean isPaused;
        private boolean isAnswered;
        private long unflushedBytes;
        private long reads;
        private long writes;
        private String lastAudited;
        int tickets;

        /** Null unless it is between the parts of a request to publish. */
        private PublishUpload upload;

        private Client(Caller caller, ClientConnection connection) {
            this.caller = caller;
            this.connection = connection;
        }

        /** The memory of a request that has partly arrived. */
        public long heldBytes() {
            return upload == null ? 0 : upload.heldBytes();
        }
    }

    /** Makes the gateway of one node. */
    public ClientGateway(
            ClusterView cluster,
            Clock clock,
            ClientQueues queues,
            ReplicaView replica,
            GatewayLimits limits,
            Access access,
            RequestListener listener) {
        this.gate = new RequestGate(access);
        this.cluster = cluster;
        this.clock = clock;
        this.queues = queues;
        this.replica = replica;
        this.ring = queues.requests();
        this.limits = limits;
        this.reservations = new KeyReservations(queues, clock, limits, this::refuseAfterWaiting, this::onQueued);
        this.requests = new RequestValidator(limits);
        this.leaseRead = new LeaseRead(replica.published().lease::get, replica.store(), clock, KeyHash::of);
        this.holderRead = new LeaseRead(replica.published().readLease::get, replica.store(), clock, KeyHash::of);
        this.localRead =
                new LocalRead(replica.published().freshness::get, replica.store(), clock, replica.clockDriftMax());
        this.readPrefetch = new ReadPrefetch(replica.store());
        this.comparePrefetch = new ReadPrefetch(replica.store());
        this.listener = listener;
        this.budget = new TurnBudget(clock);
        this.responses = new Responses(cluster, replica, clock, limits.sessionWindow());
        this.tickets = new Tickets(limits.ticketsMax());
        this.onTimes = tickets::setTimes;
        this.watches = new Watches(queues.history(), replica.store(), clock, this::isCurrent);
        this.recorder = new FlightRecorder();
        this.reports = new NodeReports(replica.published(), meter, clock);
        this.origins = new ClientOrigins(id -> cluster.members().current().has(id));
    }

    /** A client connected; what it asks comes with the handle returned. */
    public Client connect(Caller caller, ClientConnection connection) {
        return new Client(caller, connection);
    }

    /**
     * A client is gone: what comes for it is thrown away. What the core has of it may still take effect, and counts as
     * under way until the core has answered.
     */
    public void disconnect(Client client) {
        if (client.closed) {
            return;
        }
        client.closed = true;
        client.upload = null;
        if (client.isPaused) {
            client.isPaused = false;
            paused.remove(client);
        }
    }

    /** A request came in. An answer given on the spot leaves at {@link #onReadComplete}. */
    public void onRequest(Client client, ClientRequest request) {
        long id = request.getId();
        if (client.closed
                || refuse(client, id, requests.read(request))
                || deny(client, id, gate.check(client.caller, request))) {
            return;
        }
        client.lastAudited = gate.audit(request, client.lastAudited);
        if (responses.isRemoved() && !request.hasStatus()) {
            respond(client, responses.removed(id));
            return;
        }
        switch (request.getOperationCase()) {
            case GET -> onGet(client, id, request.getGet(), requests.keyRead());
            case GET_MANY -> onGetMany(client, request);
            case SCAN -> onScan(client, request);
            case WATCH -> onWatch(client, id, request.getWatch());
            case TRANSACTION -> onTransaction(client, request);
            case OPEN_SESSION -> onOpenSession(client, id);
            case TRANSFER -> onTransfer(client, id, request.getTransfer());
            case BACKUP -> onBackup(client, id, request.getBackup());
            case MEMBERS, USERS, CHECK -> onAdmin(client, request);
            case SCRIPT -> onScript(client, id, request.getScript());
            case PUBLISH -> onPublishPart(client, request);
            case STATUS -> onStatus(client, id, request.getStatus());
            default -> onWrite(client, id, Objects.requireNonNull(requests.write(), "neither a write nor known here"));
        }
    }

    /** As {@link #onRequest(Client, ClientRequest)}, for a plain write, as most of them are. */
    public void onRequest(Client client, SetFrame set) {
        if (!client.closed
                && !refuse(client, set.id(), requests.read(set))
                && !deny(client, set.id(), gate.check(client.caller, "SET", requests.write()))) {
            onWrite(client, set.id(), requests.write());
        }
    }

    /** Checks a request that a port serves or forwards itself. Returns why it is refused, or null; a refusal is recorded. */
    public Refusal admit(Caller caller, String action, Needs needs) {
        return gate.access().check(caller, action, needs);
    }

    /** Any thread may use it. */
    public Access access() {
        return gate.access();
    }

    private boolean deny(Client client, long id, Refusal refusal) {
        if (refusal != null) {
            // A node that is cut off may not know a user's newest rights, so the client must ask another one.
            boolean mayBeOutdated = gate.usersVersion() != Users.ANY_VERSION && !leads() && !isCurrent();
            respond(
                    client,
                    mayBeOutdated
                            ? responses.deniedOnOldData(id, refusal.reason())
                            : responses.denied(id, refusal.reason()));
        }
        return refusal != null;
    }

    /** A client that is told "expired" opens a session of its own, and treats a retry of an earlier write as unknown. */
    private boolean refuseForeignSession(Client client, long id, long session) {
        boolean isForeign = !gate.mayUse(client.caller, session);
        if (isForeign) {
            respond(client, responses.foreignSession(id));
        }
        return isForeign;
    }

    /** Data may be newer than a revocation that was applied after the request was checked. The client then asks again. */
    private ClientReply unlessUsersChanged(long usersVersion, ClientReply reply) {
        return gate.isCurrent(usersVersion) ? reply : responses.usersChanged(reply.getId());
    }

    private boolean refuse(Client client, long id, String wrong) {
        if (wrong != null) {
            respond(client, responses.invalid(id, wrong));
        }
        return wrong != null;
    }

    /** Is to hear of reads that are about to come in. */
    public ReadPrefetch readPrefetch() {
        return readPrefetch;
    }

    /** What could be read at once has been delivered. */
    public void onReadComplete(Client client) {
        comparePrefetch.onEnd();
        isNowKnown = false;
        if (!client.closed) {
            client.connection.flush();
        }
    }

    private void onGet(Client client, long id, GetRequest get, byte[] key) {
        ReadMode mode = get.getMode();
        Tickets.Shape shape = get.getAnyBytes() ? Tickets.Shape.BYTES : Tickets.Shape.TEXT;
        if (leads()) {
            client.reads += RequestValidator.needsLeader(mode) ? 1 : 0;
            if (listener.takesNext()) {
                listener.received("GET", get.getKey().toStringUtf8(), null);
            }
        }
        boolean byLease = mode == ReadMode.LEASE || mode == ReadMode.FOLLOWER || mode == ReadMode.BOUNDED;
        if (byLease && leaseRead.read(key)) {
            meter.onReadAtOnce(mode);
            respond(client, unlessUsersChanged(gate.usersVersion(), responses.leaseRead(id, shape, leaseRead)));
            return;
        }
        if (byLease && mode != ReadMode.LEASE && holderRead.read(key)) {
            meter.onHolderRead(mode);
            respond(client, unlessUsersChanged(gate.usersVersion(), responses.holderRead(id, shape, holderRead)));
            return;
        }
        boolean local = mode == ReadMode.SESSION || mode == ReadMode.BOUNDED;
        long ageMax = mode == ReadMode.BOUNDED ? get.getStalenessMillisMax() : LocalRead.ANY_AGE;
        if (local && localRead.read(key, get.getLeastIndex(), ageMax)) {
            meter.onReadAtOnce(mode);
            respond(client, unlessUsersChanged(gate.usersVersion(), responses.localRead(id, shape, localRead)));
            return;
        }
        long ticket = take(client, id, kindOf(mode));
        if (ticket != Tickets.NONE) {
            tickets.setShape(ticket, shape);
            tickets.setMode(ticket, mode);
            handOver(client, id, ticket, ring.offerRead(ticket, mode, get.getLeastIndex(), key));
        }
    }

    /**
     * Reads on the spot for a port of this node that speaks another protocol, by the lease or a read lease, or else of data that are new enough.
     *
     * @param leastIndex what older data must hold at least
     * @param ageMillisMax 0 for a linearizable read
     * @param found takes the key with its value as {@code KeyValue} has it, or null if it is absent
     * @return false if that can't be done now: the read must be asked for as a request
     */
    public boolean readAtOnce(Caller caller, byte[] key, long leastIndex, long ageMillisMax, Consumer<byte[]> found) {
        long usersVersion = gate.versionFor(caller);
        if (key.length > Limits.KEY_BYTES_MAX
                || (ageMillisMax > 0 && responses.isRemoved())
                || access().refusal(caller.identity(), visitor -> visitor.reads(UnsafeByteOperations.unsafeWrap(key)))
                        != null) {
            return false;
        }
        boolean isByLease = leaseRead.read(key);
        boolean isByReadLease = !isByLease && holderRead.read(key);
        boolean isRead =
                isByLease || isByReadLease || (ageMillisMax > 0 && localRead.read(key, leastIndex, ageMillisMax));
        if (!isRead || !gate.isCurrent(usersVersion)) {
            return false;
        }
        found.accept(isByLease ? leaseRead.keyValue() : isByReadLease ? holderRead.keyValue() : localRead.keyValue());
        if (leads() && listener.takesNext()) {
            listener.received("GET", new String(key, StandardCharsets.UTF_8), null);
        }
        if (isByReadLease) {
            meter.onHolderRead(ageMillisMax == 0 ? ReadMode.FOLLOWER : ReadMode.BOUNDED);
        } else {
            meter.onReadAtOnce(ageMillisMax == 0 ? ReadMode.LEASE : ReadMode.BOUNDED);
        }
        meter.onDone();
        return true;
    }

    /** Whether this node's own data can be read, however old they are; not while a snapshot takes their place. */
    public boolean isReadable() {
        replica.store().find(new byte[0]);
        return replica.store().appliedIndex() >= 0;
    }

    /** What this node knows of its cluster's identity. */
    public ClusterIdentity clusterIdentity() {
        return new ClusterIdentity(
                cluster.clusterId(),
                replica.store().restoredAt(),
                cluster.members().committed().clusterUid());
    }

    /** What it has counted. */
    public GatewayMeter meter() {
        return meter;
    }

    /** The source of the reports in a status. */
    public NodeReports reports() {
        return reports;
    }

    /** Where the time of slow writes went. */
    public FlightRecorder recorder() {
        return recorder;
    }

    /** The applier reads them, between two batches. */
    private void onGetMany(Client client, ClientRequest request) {
        GetManyRequest get = request.getGetMany();
        if (leads()) {
            client.reads += RequestValidator.needsLeader(get.getMode()) ? 1 : 0;
            tellEach(get.getKeysList(), ByteString::size, key -> listener.received("GET", key.toStringUtf8(), null));
        }
        long ticket = take(
                client,
                request.getId(),
                get.getMode() == ReadMode.SESSION ? Tickets.Kind.GET_SESSION : Tickets.Kind.GET);
        if (ticket != Tickets.NONE) {
            tickets.setShape(ticket, Tickets.Shape.MANY);
            tickets.setMode(ticket, get.getMode());
            handOver(client, request.getId(), ticket, ring.offer(ticket, request));
        }
    }

    private void onScan(Client client, ClientRequest request) {
        ScanRequest scan = request.getScan();
        if (leads()) {
            client.reads += RequestValidator.needsLeader(scan.getMode()) ? 1 : 0;
        }
        // What the applier finds is no older than what is here now.
        boolean isNewEnough = scan.getMode() == ReadMode.BOUNDED && localRead.isWithin(scan.getStalenessMillisMax());
        ClientRequest asked = isNewEnough
                ? request.toBuilder()
                        .setScan(scan.toBuilder().setMode(ReadMode.SESSION))
                        .build()
                : request;
        long ticket = take(client, request.getId(), kindOf(asked.getScan().getMode()));
        if (ticket != Tickets.NONE) {
            tickets.setMode(ticket, scan.getMode());
            handOver(client, request.getId(), ticket, ring.offer(ticket, asked));
        }
    }

    /** Takes no ticket: those who wait for changes must not keep out those who make them. */
    private void onWatch(Client client, long id, WatchRequest request) {
        long usersVersion = gate.usersVersion();
        Watcher watcher = new Watcher() {
            @Override
            public boolean hasRoom() {
                return client.closed || client.connection.hasRoom();
            }

            @Override
            public void onChanges(long index, WatchReply reply) {
                send(client, unlessUsersChanged(usersVersion, responses.changes(id, index, reply)));
            }

            @Override
            public void onNotCurrent() {
                send(client, responses.cannotFollow(id));
            }
        };
        if (!watches.poll(RequestValidator.spanOf(request.getSpan()), request, watcher)) {
            respond(
                    client,
                    responses.busy(id, watches.size() + " watches are waiting on this node, which is its limit"));
        }
    }

    private boolean isCurrent() {
        Timing timing = responses.status().timing();
        return timing != null
                && localRead.isWithin(
                        CUT_OFF_TIMEOUTS * TimeUnit.NANOSECONDS.toMillis(timing.electionTimeoutMaxNanos()));
    }

    /** Watches that wait for changes. */
    public int watchers() {
        return watches.size();
    }

    private void onTransaction(Client client, ClientRequest request) {
        if (refuseForeignSession(
                client, request.getId(), request.getTransaction().getSession())) {
            return;
        }
        if (leads()) {
            client.writes++;
            meter.onTransaction(request.getTransaction());
            tellEach(request.getTransaction().getStepsList(), KeyStep::getSerializedSize, this::tell);
        }
        long ticket = take(client, request.getId(), Tickets.Kind.WRITE);
        if (ticket != Tickets.NONE) {
            handOver(
                    client,
                    request.getId(),
                    ticket,
                    reservations.offerTransaction(ticket, request, gate.usersVersion()));
        }
    }

    private <T> void tellEach(List<T> parts, ToIntFunction<T> bytesOf, Consumer<T> tell) {
        long bytes = 0;
        for (int i = 0; i < parts.size(); i++) {
            if (bytes > TOLD_BYTES_MAX) {
                listener.leaveOut(parts.size() - i);
                return;
            }
            if (!listener.takesNext()) {
                return;
            }
            tell.accept(parts.get(i));
            bytes += Math.min(RequestListener.VALUE_BYTES_MAX, bytesOf.applyAsInt(parts.get(i)));
        }
    }

    private void tell(KeyStep step) {
        String value = switch (step.getKind()) {
            case SET, APPEND, SET_RANGE, ADD_DECIMAL ->
                step.getValue()
                        .substring(0, Math.min(step.getValue().size(), RequestListener.VALUE_BYTES_MAX))
                        .toStringUtf8();
            case ADD -> Long.toString(step.getAmount());
            default -> null;
        };
        listener.received(
                step.getKind() == StepKind.DELETE
                        ? Operation.DEL.word()
                        : step.getKind().name(),
                step.getKey().toStringUtf8(),
                value);
    }

    private static Tickets.Kind kindOf(ReadMode mode) {
        return switch (mode) {
            case SESSION -> Tickets.Kind.GET_SESSION;
            case BOUNDED -> Tickets.Kind.GET_BOUNDED;
            default -> Tickets.Kind.GET;
        };
    }

    private void onWrite(Client client, long id, Write write) {
        if (refuseForeignSession(client, id, write.session())) {
            return;
        }
        if (leads()) {
            client.writes++;
            meter.onSet(write.isCompareAndSet());
            if (write.isCompareAndSet()) {
                comparePrefetch.add(write.key());
            }
            if (listener.takesNext()) {
                String value = write.operation().hasValue() ? text(write.value()) : null;
                listener.received(write.operation().word(), text(write.key()), value);
            }
        }
        long ticket = take(client, id, Tickets.Kind.WRITE);
        if (ticket != Tickets.NONE) {
            handOver(client, id, ticket, reservations.offerWrite(ticket, write, gate.usersVersion()));
        }
    }

    private static String text(DirectBuffer utf8) {
        return utf8.getStringWithoutLengthUtf8(0, Math.min(utf8.capacity(), RequestListener.VALUE_BYTES_MAX));
    }

    private void onStatus(Client client, long id, StatusRequest request) {
        // The count is the client's claim, so one report adds no more than its connection can have in flight.
        reports.onFailed(Math.min(Integer.toUnsignedLong(request.getFailedRequests()), limits.ticketsPerClientMax()));
        if (request.getRoundTripsCount() > 0) {
            origins.add(clock.nanoTime(), request.getRoundTripsList(), client.reads, client.writes);
            replica.published().placement.clients().set(origins.groups());
            client.reads = 0;
            client.writes = 0;
        }
        List<SlowWrite> slowWrites = request.getSlowWrites() ? recorder.slowest(now()) : List.of();
        NodeReport report = request.hasReport() ? reports.report(request.getReport(), responses.status()) : null;
        ClientReply.Builder reply = responses.nodeStatus(id, slowWrites, report, gate.isMonitor()).toBuilder();
        clusterIdentity().addTo(reply.getStatusBuilder());
        respond(client, reply.build());
    }

    private void onOpenSession(Client client, long id) {
        long ticket = take(client, id, Tickets.Kind.OPEN_SESSION);
        if (ticket != Tickets.NONE) {
            handOver(client, id, ticket, ring.offerOpenSession(ticket, gate.sessionOwner(client.caller)));
        }
    }

    /** Not through the ring, where requests wait for the very transfer. */
    private void onTransfer(Client client, long id, TransferRequest transfer) {
        if (gate.usersVersion() != Users.ANY_VERSION && !hasAppliedAllUsers()) {
            respond(client, responses.usersChanged(id));
            return;
        }
        long ticket = take(client, id, Tickets.Kind.TRANSFER);
        if (ticket != Tickets.NONE) {
            int target = transfer.hasTarget() ? transfer.getTarget() : Input.Transfer.ANY;
            handOver(client, id, ticket, queues.transfers().test(new Input.Transfer(ticket, target, Long.MAX_VALUE)));
        }
    }

    private void onBackup(Client client, long id, BackupRequest backup) {
        long ticket = take(client, id, Tickets.Kind.BACKUP);
        if (ticket != Tickets.NONE) {
            BackupRead read = new BackupRead(ticket, backup.getDownload(), backup.getLeastIndex(), backup.getOffset());
            handOver(client, id, ticket, queues.backups().offer(read));
        }
    }

    private boolean hasAppliedAllUsers() {
        return replica.store().appliedIndex()
                        >= replica.published().lastUserIndex.get()
                && gate.isCurrent(gate.usersVersion());
    }

    private void onAdmin(Client client, ClientRequest request) {
        long ticket = take(client, request.getId(), Tickets.Kind.ADMIN);
        if (ticket != Tickets.NONE) {
            handOver(
                    client,
                    request.getId(),
                    ticket,
                    queues.admin().offer(new AdminCall(ticket, request, gate.usersVersion())));
        }
    }

    /** Accepts the scripts that other nodes hand over. Call it before the client port opens. */
    public void runScriptsWith(ScriptHost host) {
        scripts = host;
    }

    public boolean runsScripts() {
        return scripts != null;
    }

    private void onScript(Client client, long id, ScriptRequest request) {
        if (scripts == null) {
            respond(client, responses.invalid(id, "this node does not run scripts"));
        } else if (!leads()) {
            respond(client, responses.notLeader(id));
        } else {
            scripts.run(gate.caller(), request, reply -> send(client, responses.scripted(id, reply)));
        }
    }

    /** Accepts messages for Redis subscribers. Call it before the client port opens. */
    public void publishWith(PublishHost host) {
        publications = host;
    }

    private void onPublishPart(Client client, ClientRequest request) {
        long id = request.getId();
        PublishRequest part = request.getPublish();
        PublishUpload upload = part.getPart() == 0 ? new PublishUpload(id, gate.usersVersion()) : client.upload;
        client.upload = null;
        if (!leads()) {
            respond(client, responses.notLeader(id));
        } else if (upload == null || !upload.expects(request, gate.usersVersion())) {
            respond(
                    client,
                    responses.busy(id, "an earlier part of the request was refused, or the users have changed since"));
        } else if (publications == null || !publications.isOrdered()) {
            respond(client, responses.invalid(id, PublishParts.NOT_ORDERED));
        } else if (!publications.hasRoom()) {
            respond(client, responses.busy(id, "too many published messages are waiting for delivery"));
        } else if (!refuse(client, id, upload.add(part))) {
            if (part.getMore()) {
                client.upload = upload;
            } else {
                publish(client, upload.messages(), PublishUpload.decidingRequest(request));
            }
        }
    }

    /** The host stands in for the client, so it sees every response to the deciding request, and no other request pays for that. */
    private void publish(Client client, List<ChannelMessage> messages, ClientRequest deciding) {
        Client host = new Client(client.caller, publications.begin(messages, reply -> {
            if (!client.closed) {
                client.connection.send(reply);
                noteAnswered(client);
            }
        }));
        if (deciding.hasTransaction()) {
            onTransaction(host, deciding);
        } else {
            host.connection.onQueued();
            onGetMany(host, deciding);
        }
        if (host.isPaused) {
            paused.removeLastOccurrence(host);
            pause(client);
        }
    }

    /** Whether this node is the leader, as far as it knows. */
    public boolean leads() {
        return responses.status().role() == Role.LEADER;
    }

    private long now() {
        if (!isNowKnown) {
            nowNanos = clock.nanoTime();
            isNowKnown = true;
        }
        return nowNanos;
    }

    private long take(Client client, long id, Tickets.Kind kind) {
        long ticket = tickets.take(client, id, kind, now(), gate.usersVersion());
        if (ticket == Tickets.NONE) {
            refuseBusy(client, id, "the node has reached its limit of " + limits.ticketsMax() + " requests in flight");
        }
        return ticket;
    }

    private void handOver(Client client, long id, long ticket, boolean offered) {
        if (!offered) {
            tickets.release(tickets.find(ticket));
            refuseBusy(client, id, "the queue of requests is full");
            return;
        }
        queues.core().wake();
        if (client.tickets >= limits.ticketsPerClientMax()) {
            pause(client);
        }
    }

    private void onQueued(long ticket) {
        tickets.client(tickets.find(ticket)).connection.onQueued();
    }

    private void refuseAfterWaiting(long ticket) {
        send(ticket, slot -> responses.busy(tickets.requestId(slot), "the queue of requests is full"));
    }

    private void refuseBusy(Client client, long id, String reason) {
        respond(client, responses.busy(id, reason));
        pause(client);
    }

    private void pause(Client client) {
        if (!client.isPaused) {
            client.isPaused = true;
            paused.add(client);
            client.connection.pauseReading();
            client.connection.flush();
        }
    }

    /** In the order in which they were paused; a client that is resumed may deliver at once, and be paused again. */
    private void resumePaused() {
        for (int left = paused.size(); left > 0 && hasRoom() && !paused.isEmpty(); left--) {
            Client client = paused.poll();
            if (client.tickets > limits.ticketsPerClientMax() / 2) {
                paused.add(client);
            } else {
                client.isPaused = false;
                client.connection.resumeReading();
            }
        }
    }

    /** Whether it is worth while to read more; true whenever no ticket is out, so that nobody stays paused for ever. */
    private boolean hasRoom() {
        return tickets.used() < limits.ticketsMax() && tickets.used() <= limits.ticketsMax() - limits.ticketsMax() / 8;
    }

    /** Sends the replies that have come in, with one flush for each client. */
    @Override
    public int doWork() {
        isNowKnown = false;
        int count = flushesOwed == 0 ? takeReplies() : 0;
        boolean watchesHaveMore = watches.turn();
        reservations.expire(leads());
        gate.closeRevoked();
        flushAnswered();
        if (count > 0) {
            resumePaused();
        }
        isNowKnown = false;
        boolean hasReplies = longRead != null || !queues.responses().isEmpty();
        return watchesHaveMore || hasReplies || !answered.isEmpty() ? 1 : 0;
    }

    private int takeReplies() {
        budget.beginTurn();
        int count = 0;
        while (count < REPLIES_A_TURN_MAX
                && !budget.isSpent()
                && (longRead == null ? queues.responses().drain(onAnswer, 1) > 0 : continueLongRead())) {
            count++;
        }
        flushesOwed = answered.size();
        return count;
    }

    /** Returns whether its response was sent. */
    private boolean continueLongRead() {
        LongRead read = longRead;
        if (!read.proceed(budget)) {
            return false;
        }
        longRead = null;
        send(read.reply().ticket(), slot -> responses.longRead(tickets.requestId(slot), tickets.kind(slot), read));
        return true;
    }

    private void flushAnswered() {
        budget.beginTurn();
        while (!answered.isEmpty() && !budget.isSpent()) {
            Client client = answered.remove();
            flushesOwed = Math.max(0, flushesOwed - 1);
            client.isAnswered = false;
            if (!client.closed) {
                client.connection.flush();
                budget.spend(FLUSH_WORK_BYTES + client.unflushedBytes);
            }
            client.unflushedBytes = 0;
        }
    }

    private void onAnswer(Response answer) {
        queues.commitTimes().drain(onTimes, REPLIES_A_TURN_MAX);
        if (answer instanceof WritesDone done) {
            List<Output.Ready> writes = done.writes();
            for (int i = 0; i < writes.size(); i++) {
                onWritten(done, writes.get(i));
            }
        } else if (answer instanceof Response.Evaluated evaluated) {
            onEvaluated(evaluated);
        } else if (answer instanceof Response.Page page) {
            send(page.ticket(), slot -> responses.page(tickets.requestId(slot), tickets.kind(slot), page));
        } else if (answer instanceof Response.BackupPart part) {
            send(part.ticket(), slot -> responses.backup(tickets.requestId(slot), part));
        } else if (answer instanceof Response.Administered admin) {
            send(admin.ticket(), slot -> responses.administered(tickets.requestId(slot), admin));
        } else if (answer instanceof Response.Invalid invalid) {
            send(invalid.ticket(), slot -> responses.invalid(tickets.requestId(slot), invalid.reason()));
        } else if (answer instanceof Reply reply && LongRead.isLong(reply)) {
            longRead = new LongRead(reply);
        } else {
            onReply((Reply) answer);
        }
    }

    private void onWritten(WritesDone done, Output.Ready write) {
        int slot = tickets.find(write.ticket());
        if (slot >= 0 && tickets.kind(slot) != Tickets.Kind.WRITE) {
            // A transfer that has succeeded comes with the writes.
            onReply(new Reply(write.ticket(), Outcome.DONE, done.term(), done.leader(), write.index(), 0, null));
        } else if (slot >= 0) {
            Client client = tickets.client(slot);
            long requestId = tickets.requestId(slot);
            releaseDone(slot);
            if (!client.closed) {
                meter.onDone();
                client.connection.sendWritten(requestId, responses.nodeId(), done.term(), done.leader(), write.index());
                noteAnswered(client);
            }
        }
    }

    private void onEvaluated(Response.Evaluated evaluated) {
        int slot = tickets.find(evaluated.ticket());
        if (slot < 0) {
            return;
        }
        Client client = tickets.client(slot);
        long requestId = tickets.requestId(slot);
        releaseDone(slot);
        if (!evaluated.verdict().isOneSet()) {
            send(client, Responses.evaluated(requestId, responses.nodeId(), evaluated));
        } else if (!client.closed) {
            meter.onDone();
            client.connection.sendJudgedSet(requestId, responses.nodeId(), evaluated);
            noteAnswered(client);
        }
    }

    private void releaseDone(int slot) {
        recorder.onAnswered(tickets.arrivedAtNanos(slot), tickets.times(slot), now());
        reports.onWrite(now() - tickets.arrivedAtNanos(slot));
        tickets.release(slot);
    }

    private void onReply(Reply reply) {
        send(reply.ticket(), slot -> {
            long requestId = tickets.requestId(slot);
            Tickets.Kind kind = tickets.kind(slot);
            boolean tooOld = kind == Tickets.Kind.GET_BOUNDED && reply.outcome() == Outcome.LEADER_SILENT;
            return tooOld
                    ? responses.tooOld(requestId, reply, localRead.ageMillisNow())
                    : responses.of(requestId, kind, tickets.shape(slot), reply);
        });
    }

    /** Gives a ticket back, and its client the answer, if that is still there. */
    private void send(long ticket, IntFunction<ClientReply> answerOfSlot) {
        int slot = tickets.find(ticket);
        if (slot < 0) {
            return;
        }
        Client client = tickets.client(slot);
        ClientReply answer = client.closed ? null : answerOfSlot.apply(slot);
        if (answer != null && (tickets.mode(slot) != null || tickets.kind(slot) == Tickets.Kind.BACKUP)) {
            answer = unlessUsersChanged(tickets.usersVersion(slot), answer);
        }
        if (answer != null && tickets.mode(slot) != null && client.connection.isCongested()) {
            // The client can repeat a read. More results would soon have its connection closed, with its writes in
            // flight.
            answer = responses.busy(
                    tickets.requestId(slot), "earlier responses on this connection have not been read yet");
        }
        if (answer != null) {
            meter.onAnswered(tickets.kind(slot) == Tickets.Kind.WRITE, tickets.mode(slot), answer.getOutcome());
        }
        tickets.release(slot);
        send(client, answer);
    }

    private void send(Client client, ClientReply answer) {
        if (!client.closed) {
            respond(client, answer);
            client.unflushedBytes += answer.getSerializedSize();
            budget.spend(
                    TurnBudget.ITEM_BYTES + answer.getSerializedSize() + (long) TurnBudget.ITEM_BYTES * keysOf(answer));
            noteAnswered(client);
        }
    }

    private void respond(Client client, ClientReply reply) {
        meter.onReply(reply);
        client.connection.send(reply);
    }

    private static int keysOf(ClientReply answer) {
        return answer.getVersionsCount()
                + answer.getScan().getKeysCount()
                + answer.getTransaction().getStepsCount();
    }

    private void noteAnswered(Client client) {
        if (!client.isAnswered) {
            client.isAnswered = true;
            answered.add(client);
        }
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
