package io.tenure.client.logic;

import com.google.protobuf.ByteString;
import io.tenure.client.logic.ConnectionState.Closed;
import io.tenure.client.logic.ConnectionState.Handshake;
import io.tenure.client.logic.Operation.State;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.ClientRequest.OperationCase;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.StatusRequest;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Sends operations to nodes and retries them, with connections, timeouts and backoff. {@link RequestLogic} interprets
 * the replies.
 */
final class Delivery {
    private static final long RETRY_FIRST_NANOS = 5_000_000;
    private static final long RETRY_LAST_NANOS = 250_000_000;
    private static final long RECONNECT_FIRST_NANOS = 20_000_000;
    private static final long RECONNECT_LAST_NANOS = 1_000_000_000;

    final KnownNodes known;
    final LeaderSearch search;
    final NamedLeader named;
    final MemberRefresh refresh;
    final ClusterChoice choice;
    final Confirmations confirmations;
    final Nearest nearest;
    final SessionNumbers numbers = new SessionNumbers();

    private final long attemptTimeoutNanos;
    private final Backoff retry;
    private final Backoff reconnect;
    private final Timers timers = new Timers();
    /** Operations that wait for a leader and are not limited by a send window, oldest first. */
    private final OperationQueue ready = new OperationQueue();
    /** Reads that any node may answer. */
    private final OperationQueue readyForAnyNode = new OperationQueue();

    private final WriteQueues writes = new WriteQueues();
    private final Silence silence;
    private final ClientPauses pauses;
    private final ConnectionDenials denials;

    final Outbox outbox = new Outbox();
    private long lastTurnNanos = Long.MIN_VALUE;
    private long namedDueAtNanos = RequestLogic.NEVER;
    private boolean isSurveying;
    private long lastOperation;
    private int lastConnection;
    private int failureCount;
    /**
     * The node that last responded as the leader, which gets reads during a leader search. Null if unknown, or once a
     * read is overdue.
     */
    private Node servesReads;

    /** The pending request to open a session, or null. */
    private Operation opening;

    Delivery(long attemptTimeoutNanos, List<String> addresses, RandomGenerator random) {
        this.attemptTimeoutNanos = attemptTimeoutNanos;
        known = new KnownNodes(addresses);
        search = new LeaderSearch(known, attemptTimeoutNanos, random);
        named = new NamedLeader(this, known, search);
        refresh = new MemberRefresh(this, known, attemptTimeoutNanos, random);
        choice = new ClusterChoice(this, known);
        confirmations = new Confirmations(outbox, attemptTimeoutNanos);
        nearest = new Nearest(search.nodes());
        silence = new Silence(this, search, attemptTimeoutNanos);
        pauses = new ClientPauses(known.all(), attemptTimeoutNanos);
        denials = new ConnectionDenials(search.nodes());
        retry = new Backoff(random, RETRY_FIRST_NANOS, RETRY_LAST_NANOS);
        reconnect = new Backoff(random, RECONNECT_FIRST_NANOS, RECONNECT_LAST_NANOS);
    }

    Operation operation(
            OperationCase kind, ByteString key, ByteString value, ReadMode mode, long now, long deadlineNanos) {
        return new Operation(++lastOperation, kind, key, value, mode, now, deadlineNanos);
    }

    Operation operation(OperationCase kind, long now, long deadlineNanos) {
        return operation(kind, ByteString.EMPTY, ByteString.EMPTY, ReadMode.LEASE, now, deadlineNanos);
    }

    /** Returns a copy of the operations that have not ended. */
    List<Operation> pending() {
        return timers.all();
    }

    /** Queues a write that needs a request ID first. */
    void submitUnnumbered(Operation operation) {
        operation.current = null;
        timers.set(operation, operation.deadlineNanos);
        operation.state = State.UNNUMBERED;
        operation.writeId = null;
        writes.add(operation);
    }

    /** Queues the operation, to be sent as soon as a suitable node is connected. */
    void submit(Operation operation) {
        operation.current = null;
        operation.state = State.READY;
        timers.set(operation, operation.deadlineNanos);
        if (operation.isPaced()) {
            writes.add(operation);
        } else {
            (operation.isLocal() ? readyForAnyNode : ready).add(operation);
        }
    }

    /** Redirects a new read in LEASE mode to a follower with a read lease, if one is nearer than the leader. */
    void preferHolder(long now, Operation operation) {
        if (operation.isRead()
                && operation.mode == ReadMode.LEASE
                && !known.holders().isEmpty()) {
            operation.holder = nearest.holder(now, known.holders(), operation, known.leader());
            operation.mode = operation.holder == null ? ReadMode.LEASE : ReadMode.FOLLOWER;
        }
    }

    /** Sends a status request to this node only, connecting first if necessary. */
    void submitTo(long now, Node node, Operation operation) {
        timers.set(operation, operation.deadlineNanos);
        if (node.isConnected()) {
            send(now, node, operation);
        } else {
            node.waiting.add(operation);
            connect(now, node);
        }
    }

    /** Retries a failed attempt without delay, unless the operation must not be repeated. */
    void retrySoon(long now, Operation operation) {
        onLate(operation);
        if (operation.mustNotRetry()) {
            giveUp(now, operation);
        } else {
            submit(operation);
        }
    }

    /** Retries a refused attempt after a backoff, unless the operation must not be repeated. */
    void retryLater(long now, Operation operation) {
        if (operation.kind == OperationCase.STATUS || (operation.isUnrepeatable && operation.mustNotRetry())) {
            giveUp(now, operation);
            return;
        }
        operation.refusals++;
        submitAt(now + retry.nanos(operation.refusals), operation);
    }

    /** Like {@link #submit}, but not before the given time. */
    void submitAt(long atNanos, Operation operation) {
        operation.current = null;
        operation.state = State.DELAYED;
        timers.set(operation, Math.min(operation.deadlineNanos, atNanos));
    }

    void giveUp(long now, Operation operation) {
        giveUp(
                now,
                operation,
                "gave up after " + Outcomes.millis(now - operation.startedAtNanos) + pauses.pauseSuffix(operation));
    }

    private void giveUp(long now, Operation operation, String because) {
        if (operation.lastCause == null && operation.state == State.UNNUMBERED && opening != null) {
            operation.recordCause(opening.lastNode, opening.lastTerm, opening.lastCause);
            operation.isLeaderMissing = opening.isLeaderMissing;
        } else if (operation.isWrite || operation.isUnrepeatable) {
            Outcomes.explainWait(now, operation, named.connected(), numbers.hasSession());
        }
        Outcomes.addDenials(operation, denials);
        end(operation, Outcomes.gaveUp(operation, because, choice, known));
    }

    private boolean isOwn(Operation operation) {
        return operation == opening || operation.isProbe() || operation.indexCheck != 0;
    }

    /**
     * Ends an operation for lack of permission. If it is the request for a session, the writes that wait for it end
     * too.
     */
    void deny(Operation operation, String reason) {
        if (operation == opening) {
            for (Operation write : writes.unnumbered()) {
                write.recordCause(operation.lastNode, operation.lastTerm, reason);
                deny(write, reason);
            }
        }
        end(operation, Outcomes.denied(operation, reason));
    }

    /** Forgets the operation, and reports its result unless that is null or no caller waits for it. */
    void end(Operation operation, Result result) {
        operation.state = State.ENDED;
        timers.remove(operation);
        OperationQueue.remove(operation);
        numbers.ended(operation);
        for (Attempt attempt : operation.attempts) {
            attempt.connection().forget(lastTurnNanos, attempt);
        }
        if (operation.kind == OperationCase.STATUS) {
            for (Node node : search.nodes()) {
                node.waiting.remove(operation);
            }
        }
        if (result != null && !isOwn(operation)) {
            complete(operation, result);
        }
        if (operation == opening) {
            opening = null;
        }
    }

    /** Reports a result. Use {@link #end} instead if the operation was submitted. */
    void complete(Operation operation, Result result) {
        if (result instanceof Result.Failed failed
                && failed.failure() != Result.Failure.INVALID
                && operation.isReadOrWrite()) {
            failureCount++;
        }
        outbox.add(new Action.Complete(operation.id, result));
    }

    int takeFailureCount() {
        int taken = failureCount;
        failureCount = 0;
        return taken;
    }

    /**
     * Sends a node the count of failed requests for the traffic chart. It is never retried, or failures could count
     * twice.
     */
    void reportFailures() {
        if (failureCount == 0) {
            return;
        }
        ClientRequest.Builder report =
                ClientRequest.newBuilder().setStatus(StatusRequest.newBuilder().setFailedRequests(takeFailureCount()));
        search.nodes().stream()
                .filter(node -> node.isConnected() && !node.isRetired && choice.conflict() == null)
                .max(Comparator.comparingLong(node -> node.connection().lastHeardNanos))
                .ifPresent(node -> outbox.sendOnce(node.connection(), report));
    }

    /** Handles the reply to {@link Outbox#askForStatus}. */
    void onAskedStatus(long now, Node node, ClientReply reply) {
        node.connection().questionId = 0;
        node.connection().onBytes(now);
        if (reply.hasStatus() && choice.conflict() == null) {
            onStatus(now, reply);
            named.onStatus(node, reply);
        }
    }

    /** Records a reply that only a leader sends. */
    void onLeads(Node node, long term) {
        search.leads(node, term);
        named.onLeads(node, term);
        servesReads = node;
    }

    /** Records a reply that the node does not lead. */
    void onNotLeader(long now, Node node, ClientReply reply) {
        search.refused(now, node, reply);
        named.onRefused(node, reply);
    }

    void endAll(long now, String because) {
        namedDueAtNanos = RequestLogic.NEVER;
        refresh.stop();
        for (Operation each = timers.first(); each != null; each = timers.first()) {
            giveUp(now, each, because);
        }
        for (Node node : search.nodes()) {
            if (!(node.state instanceof Closed)) {
                outbox.add(new Action.Close(node.state.number()));
                node.disconnected(because, now);
                search.failed(node);
            }
        }
    }

    void connect(long now, Node node) {
        if (node.state instanceof Closed) {
            node.state = new Handshake(++lastConnection, now, attemptTimeoutNanos);
            outbox.add(new Action.Connect(node.state.number(), node.position, node.address));
        }
    }

    void connected(long now, Node node, HelloReply hello) {
        List<Operation> waiting = List.copyOf(node.waiting);
        node.waiting.clear();
        if (node.hasNewDataDirectory(hello)) {
            // The whole cluster may have started again empty, with its first terms and members.
            search.forgetTerms();
            named.forgetTerm();
            known.onNewDataDirectory(hello);
        }
        node.connected(new Connection(now, node, (Handshake) node.state, attemptTimeoutNanos), hello);
        known.onConnected(node);
        waiting.forEach(operation -> send(now, node, operation));
    }

    /** Closes a connection from the client's side. */
    void closeConnection(long now, Node node, String reason) {
        outbox.add(new Action.Close(node.state.number()));
        disconnected(now, node, reason);
    }

    /** Replaces a connection that may be dead, and retries its unanswered requests. */
    void renew(long now, Node node, String trouble) {
        List<Attempt> lost = node.unanswered();
        List<Operation> waiting = List.copyOf(node.waiting);
        outbox.add(new Action.Close(node.state.number()));
        node.disconnected(trouble, now);
        known.onDisconnected(node);
        named.onLost(node);
        connect(now, node);
        node.waiting.addAll(waiting);
        for (Attempt attempt : lost) {
            Operation operation = attempt.operation();
            operation.attempts.remove(attempt);
            if (attempt.isCurrent() && operation.kind == OperationCase.STATUS) {
                submitTo(now, node, operation);
            } else if (attempt.isCurrent()) {
                retrySoon(now, operation);
            }
        }
    }

    /** The connection is gone; what was sent on it may have arrived, and will not be answered. */
    void disconnected(long now, Node node, String reason) {
        node.denial = null;
        onLost(now, node, reason);
    }

    /** The client and the node do not accept each other's credentials. */
    void denied(long now, Node node, String reason) {
        node.denied(now, reason);
        // The credentials may have been replaced since the handshake began, so later calls get a new handshake.
        List<Operation> later = node.waiting.stream()
                .filter(operation -> operation.startedAtNanos > node.deniedAtNanos && !isOwn(operation))
                .toList();
        later.forEach(node.waiting::remove);
        for (Operation operation : List.copyOf(node.waiting)) {
            operation.recordCause(node.id, operation.lastTerm, reason);
            deny(operation, reason);
        }
        onLost(now, node, reason);
        later.forEach(operation -> submitTo(now, node, operation));
    }

    private void onLost(long now, Node node, String reason) {
        node.hasFailedToConnect = node.state instanceof Handshake;
        String cause = node.name() + ": " + reason;
        List<Attempt> lost = node.unanswered();
        List<Operation> waiting = List.copyOf(node.waiting);
        if (node.isConnected() && !node.isRetired) {
            refresh.onConnectionLost(now);
        }
        node.failures++;
        long sinceNanos =
                node.state instanceof Handshake handshake && !handshake.isReached ? handshake.sinceNanos : now;
        node.disconnected(cause, Math.max(now, sinceNanos + backoffNanos(node)));
        known.onDisconnected(node);
        named.onLost(node);
        search.failed(node);
        for (Attempt attempt : lost) {
            Operation operation = attempt.operation();
            operation.attempts.remove(attempt);
            if (attempt.isCurrent()) {
                operation.recordCause(
                        node.id, operation.lastTerm, operation.kind == OperationCase.STATUS ? reason : cause);
                operation.tried(node);
                retrySoon(now, operation);
            }
        }
        for (Operation operation : waiting) {
            operation.recordCause(node.id, operation.lastTerm, reason);
            giveUp(now, operation);
        }
        endDeniedOperations(now);
    }

    /**
     * An SDK client that is connected to another member is in no hurry to dial a dead node again, because that member
     * names the next leader. Thousands of clients would otherwise do so several times during the election.
     */
    private long backoffNanos(Node node) {
        boolean canWait = node.hasFailedToConnect
                && node.denial == null
                && refresh.isStarted()
                && search.hasKnownLeader()
                && known.all().stream().anyMatch(other -> other.isConnected() && !other.isRetired);
        return reconnect.nanos(canWait ? Integer.MAX_VALUE : node.failures);
    }

    private void endDeniedOperations(long now) {
        long startNanosMax = denials.deniesStartsUpToNanos(now);
        if (startNanosMax == Long.MIN_VALUE) {
            return;
        }
        String reason = "cannot connect to " + denials.explain();
        for (Operation operation : timers.all()) {
            // A request for a node's status ends with that node's connection.
            if (operation.startedAtNanos <= startNanosMax
                    && !isOwn(operation)
                    && operation.kind != OperationCase.STATUS) {
                deny(operation, reason);
            }
        }
    }

    /** Updates the known addresses from the member list in a node's status. */
    void onStatus(long now, ClientReply reply) {
        if (choice.conflict() != null) {
            return;
        }
        int before = known.version();
        boolean hadHolders = !known.holders().isEmpty();
        known.onStatus(reply);
        if (!hadHolders && !known.holders().isEmpty()) {
            measure(now);
        }
        if (known.version() != before) {
            nearest.measureSoon();
            refresh.onMembersChanged(now);
        }
    }

    void useMembers(Map<Integer, String> addresses) {
        known.supply(addresses);
        nearest.measureSoon();
    }

    /** Removes and returns the attempt that a reply belongs to, or null. */
    Attempt take(long now, Node node, long requestId, ClientReply reply) {
        Attempt attempt = node.connection().onReply(now, requestId, reply);
        if (attempt != null) {
            attempt.operation().attempts.remove(attempt);
            if (attempt.operation().kind == OperationCase.STATUS && !attempt.operation().isRefresh) {
                node.measured(now - attempt.sentAtNanos());
            }
        }
        return attempt;
    }

    /** Runs due timers and sends queued operations. Called after each batch of inputs. */
    void turn(long now) {
        lastTurnNanos = now;
        pauses.detect(now, timers);
        for (Operation due = timers.first(); due != null && due.timerNanos <= now; due = timers.first()) {
            expired(now, due);
        }
        silence.runTimers(now);
        refresh.turn(now);
        confirmations.turn(now);
        if (mayDispatch(now)) {
            dispatch(now);
            outbox.endFrame();
        }
        namedDueAtNanos = named.turn(now, !isSurveying && needsNamedLeader());
    }

    /** Holds requests back, or ends them, while it is unclear which cluster they are for. */
    private boolean mayDispatch(long now) {
        isSurveying = false;
        if (choice.chosen() != null) {
            return true;
        }
        String conflict = choice.conflict();
        for (Operation operation : timers.all()) {
            if (operation.kind == OperationCase.STATUS) {
                continue;
            }
            if (conflict == null) {
                isSurveying = choice.survey(now);
                break;
            }
            operation.recordCause(-1, -1, conflict);
            end(operation, Outcomes.failed(operation, "stopped", conflict));
        }
        return conflict == null && !isSurveying;
    }

    long wakeAt() {
        Operation first = timers.first();
        long at = Math.min(refresh.dueAtNanos(), first == null ? RequestLogic.NEVER : first.timerNanos);
        for (Node node : search.nodes()) {
            at = Math.min(at, silence.dueAtNanos(node));
            if (!readyForAnyNode.isEmpty() && node.availableAtNanos() > lastTurnNanos) {
                at = Math.min(
                        at,
                        node.availableAtNanos()); // This node may become usable before the awaited connection opens.
            }
        }
        at = Math.min(at, namedDueAtNanos);
        at = isSurveying ? Math.min(at, choice.surveyEndNanos()) : at;
        boolean isPaused = search.resumeAtNanos() > lastTurnNanos && needsTarget();
        return isPaused ? Math.min(at, search.resumeAtNanos()) : at;
    }

    List<Action> takeActions() {
        return outbox.take();
    }

    private void expired(long now, Operation operation) {
        if (pauses.extendsAfterPause(now, operation, timers)) {
            return;
        }
        if (operation.deadlineNanos <= now) {
            onLate(operation);
            giveUp(now, operation);
            return;
        }
        if (operation.state == State.IN_FLIGHT) {
            Attempt attempt = operation.current;
            Node node = attempt.node();
            search.timedOut(now, node, attempt.connection().lastHeardNanos <= attempt.sentAtNanos());
            String cause = node.name() + " did not respond within " + Outcomes.millis(attemptTimeoutNanos);
            operation.recordCause(node.id, operation.lastTerm, cause);
            operation.tried(node);
        }
        retrySoon(now, operation);
    }

    /** Sends each read that any node may serve to the nearest node that it has not tried yet. */
    private void dispatchToNearest(long now) {
        if (readyForAnyNode.isEmpty()) {
            return;
        }
        if (nearest.isMeasureDue(now)) {
            measure(now);
        }
        for (Operation operation : readyForAnyNode.copy()) {
            Node node = operation.holder == null ? nearest.choose(now, operation) : operation.holder;
            operation.holder = null;
            if (node == null || !node.isConnected()) {
                // Connect to all at once, or unresponsive nodes could use up the time before a live one is tried.
                nearest.available(now).forEach(each -> connect(now, each));
            }
            if (node == null) {
                OperationQueue.remove(operation);
                operation.forgetTried();
                refresh.soon(now);
                retryLater(now, operation);
            } else if (node.isConnected()) {
                OperationQueue.remove(operation);
                send(now, node, operation);
            }
        }
    }

    private void measure(long now) {
        for (Node node : nearest.available(now)) {
            Operation probe =
                    operation(OperationCase.STATUS, now, now + Connection.OVERDUE_ATTEMPTS * attemptTimeoutNanos);
            probe.roundTrips = nearest.roundTrips();
            submitTo(now, node, probe);
        }
    }

    private void onLate(Operation operation) {
        if (operation.isRead()) {
            servesReads = null;
        }
    }

    /**
     * Sends new reads to the last known leader while overdue writes search for another, because a leader with slow peer
     * links still serves reads at once.
     */
    private void dispatchReadsDuringSearch(long now) {
        if (ready.isEmpty() || search.hasFoundLeader() || servesReads == null || servesReads != named.connected()) {
            return;
        }
        for (Operation operation : ready.copy()) {
            if (operation.isRead() && operation.sends == 0) {
                OperationQueue.remove(operation);
                send(now, servesReads, operation);
            }
        }
    }

    private void dispatch(long now) {
        dispatchToNearest(now);
        dispatchReadsDuringSearch(now);
        do {
            prepareSession(now);
            Node target = needsTarget() ? connectedTarget(now) : null;
            Node leader = named.connected();
            boolean sendsLarge = leader != null && needsNamedLeader();
            if ((target != null || sendsLarge) && nearest.isReportDue(now, sendsLarge)) {
                measure(now);
            }
            while (target != null && !ready.isEmpty()) {
                send(now, target, ready.take());
            }
            sendWrites(now, target, leader);
        } while (opening == null && isSessionWanted());
        for (Node each : search.nodes()) {
            // After a failure, the refresh reconnects, which spreads the handshakes of many clients over time.
            if (search.isStandBy(now, each) && (each.failures == 0 || !refresh.isStarted())) {
                connect(now, each);
            }
        }
    }

    private boolean needsTarget() {
        return !ready.isEmpty() || writes.hasFirst(false, numbers.hasFreeId());
    }

    private boolean needsNamedLeader() {
        return writes.hasFirst(true, numbers.hasFreeId());
    }

    /** Returns the node that the search for the leader tries now, or null if it pauses or has to connect first. */
    private Node connectedTarget(long now) {
        if (search.hasSearchedFor(now, 0)) {
            redialSuspects(now);
        }
        Node node = search.target(now);
        if (node == null) {
            refresh.soon(now);
            return null;
        }
        connect(now, node);
        return node.isConnected() ? node : null;
    }

    /**
     * Suspicion keeps requests away from a node, but not connections. The handshake ends the suspicion, so the client
     * does not miss the short times in which a flapping link works.
     */
    private void redialSuspects(long now) {
        for (int i = 0; i < search.nodes().size(); i++) {
            Node node = search.nodes().get(i);
            if (node.suspectUntilNanos > now && node.mayDial(now) && !node.isRetired) {
                connect(now, node);
            }
        }
    }

    private void sendWrites(long now, Node firstTarget, Node leader) {
        Node target = firstTarget;
        while (true) {
            if (target == null && needsTarget()) {
                target = connectedTarget(now); // A small write may have waited behind a large one.
            }
            Operation write = writes.take(now, target, leader, numbers.hasFreeId());
            if (write == null) {
                return;
            }
            Node node = write.isLarge() ? leader : target;
            if (write.writeId == null
                    && (node.connection().writes.isTooLateFor(now, write)
                            || (write.isWrite && !numbers.assign(write)))) {
                giveUp(now, write);
            } else if (write.isWrite && numbers.needsNewRequestId(write)) {
                submitUnnumbered(write);
            } else {
                send(now, node, write);
            }
        }
    }

    private boolean isSessionWanted() {
        return !numbers.hasSession() && writes.hasUnnumbered();
    }

    private void prepareSession(long now) {
        if (opening == null && isSessionWanted()) {
            opening = operation(OperationCase.OPEN_SESSION, now, RequestLogic.NEVER);
            if (numbers.losses() > 1) {
                opening.refusals = numbers.losses();
                retryLater(now, opening);
            } else {
                submit(opening);
            }
        } else if (opening != null && opening.state == State.READY && !isSessionWanted()) {
            end(opening, null);
        }
    }

    /** Sends the operation. If it is still unanswered on this connection, it only keeps waiting. */
    private void send(long now, Node node, Operation operation) {
        String wrong = Requests.wrongAt(node, operation);
        if (wrong != null) {
            end(operation, Outcomes.invalid(operation, wrong));
            return;
        }
        Attempt attempt = operation.attemptAt(node);
        if (attempt == null) {
            Node confirming = operation.mayCompleteEarly() ? nearest.confirming(now, node) : null;
            attempt = new Attempt(outbox.nextRequestId(), operation, node.connection(), now, confirming);
            operation.attempts.add(attempt);
            operation.sends++;
            operation.uncertain++;
            node.connection().sent(attempt, silence.isIdle(now, node));
            outbox.send(attempt);
            named.onSending(now, node);
        }
        node.connection().listen(now);
        operation.current = attempt;
        operation.state = State.IN_FLIGHT;
        long attemptEnd = operation.hasNoAttemptTimeout()
                ? operation.deadlineNanos
                : now + attemptTimeoutNanos + operation.waitNanos();
        timers.set(operation, Math.min(operation.deadlineNanos, attemptEnd));
    }
}
