package io.tenure.sim.scripts;

import com.google.protobuf.ByteString;
import io.tenure.client.logic.value.ConnectionPolicy;
import io.tenure.client.logic.value.Result;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.OpenSessionRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ScanRequest;
import io.tenure.protocol.proto.SessionOpened;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.raft.Input;
import io.tenure.raft.Message;
import io.tenure.sim.invariants.Violation;
import io.tenure.sim.world.DirectRequest;
import io.tenure.sim.world.Scenario;
import io.tenure.sim.world.SimClient;
import io.tenure.sim.world.SimHolder;
import io.tenure.sim.world.SimTransactions;
import io.tenure.sim.world.World;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Scripts in which a kept key could expire too early or too late. The holder sends its requests straight to a node. */
final class KeptKeyScripts {
    private static final long MILLI = 1_000_000;
    private static final ByteString KEY = SimTransactions.text("lock");

    /** A cold leader gives this many holders 6 s. */
    private static final int CROWD = 200;

    private final World world;
    private final ScriptedCluster cluster;
    private final SessionOpened session;
    private long number;
    private long revision;

    private KeptKeyScripts(World world, long ttlMillis) {
        this.world = world;
        cluster = new ScriptedCluster(world, 0);
        cluster.letAnyoneCampaign();
        session = await(send(
                        0,
                        ClientRequest.newBuilder().setOpenSession(OpenSessionRequest.getDefaultInstance()),
                        reply -> {}))
                .getSession();
        revision = run(step(StepKind.SET, KEY).setMillisFromNow(ttlMillis)).getIndex();
    }

    /** A leader whose clock has stopped still has its lease, although its successor has deleted the key. */
    static void renewalAtADeposedLeader(World world) {
        KeptKeyScripts script = new KeptKeyScripts(world, 1000);
        script.renewFor(100, 1000);
        script.cluster.partition(List.of(0), List.of(1, 2));
        world.node(0).clock.stopFor(3000 * MILLI);
        world.process(0).wakeAllThreads();
        script.cluster.advanceMillis(2990);
        check(world.node(1).store.get("lock") == null, "the successor has not deleted the key");
        script.renew(0, 1000);
        script.cluster.advanceMillis(500);
    }

    /** The second renewal needs no entry, but the entry of the first is lost with its leader. */
    static void renewalBeforeItsKeepIsCommitted(World world) {
        KeptKeyScripts script = new KeptKeyScripts(world, 3000);
        script.cluster.advanceMillis(2000);
        long lastIndex = world.node(0).log.lastIndex();
        world.transport().limitEntries((from, to) -> from == 0 ? lastIndex : Long.MAX_VALUE);
        script.renew(0, 3000);
        script.renew(0, 3000);
        script.cluster.advanceMillis(60);
        script.cluster.kill(0);
        script.expectGoneWithin(2000);
    }

    /** Full disks stop no renewal. They refuse a shorter TTL, and later the deletion, which must then be repeated. */
    static void renewalsOnFullDisks(World world) {
        KeptKeyScripts script = new KeptKeyScripts(world, 3000);
        script.renewFor(100, 3000);
        world.nodes().forEach(node -> node.disk.fill(Scenario.DISK_RESERVE_BYTES / 2));
        script.renewFor(4000, 3000);
        check(
                script.await(script.renew(world.leader(), 1000)).getOutcome() == Outcome.DISK_FULL,
                "another TTL is accepted");
        world.nodes().forEach(node -> node.disk.freeSpace());
        script.expectGoneWithin(3200);

        script.revision =
                script.run(step(StepKind.SET, KEY).setMillisFromNow(1000)).getIndex();
        script.renewFor(100, 1000);
        world.nodes().forEach(node -> node.disk.fill(Scenario.DISK_RESERVE_BYTES / 2));
        script.cluster.advanceMillis(1500);
        check(!script.isGone(), "full disks have taken the deletion");
        world.nodes().forEach(node -> node.disk.freeSpace());
        script.expectGoneWithin(1500);
    }

    /** A copy of a renewal arrives after its retry, and after the key has become permanent or got a longer TTL. */
    static void delayedRenewal(World world) {
        KeptKeyScripts script = new KeptKeyScripts(world, 1000);
        for (KeyStep.Builder change :
                List.of(step(StepKind.EXPIRE, KEY), SimHolder.renewal(KEY, script.revision, 60_000))) {
            script.renewFor(100, 1000);
            ClientRequest.Builder retry = script.transaction(SimHolder.renewal(KEY, script.revision, 1000), true);
            check(isConfirmed(script.await(script.send(0, retry, reply -> {}))), "the retry has failed");
            script.run(change);
            retry.getTransactionBuilder().setResent(false);
            script.await(script.send(0, retry, reply -> {}));
            check(!world.runUntil(script::isGone, 2000 * MILLI), "the delayed copy has set its TTL again");
        }
    }

    /** The first attempt of a repeatable renewal gets no response in time, and full disks could log no retry. */
    static void repeatableRenewalIsRetried(World world) {
        KeptKeyScripts script = new KeptKeyScripts(world, 60_000);
        SimClient client = world.client(0);
        script.awaitRenewal(script.renewThrough(client));
        long lastIndex = world.node(0).log.lastIndex();
        world.nodes().forEach(node -> node.disk.fill(Scenario.DISK_RESERVE_BYTES / 2));
        world.network().partition(0, world.endpointOf(client));
        CompletableFuture<Result> renewal = script.renewThrough(client);
        check(!world.runUntil(renewal::isDone, 3 * world.scenario().attemptNanos), "the first attempt has ended");
        world.network().healAll();
        script.awaitRenewal(renewal);
        check(world.node(0).log.lastIndex() == lastIndex, "the retry has an entry");
        world.nodes().forEach(node -> node.disk.freeSpace());
    }

    /** The leader has offered a write of another key for early commit, which no follower stores. */
    static void renewalBesideAStuckOffer(World world) {
        KeptKeyScripts script = new KeptKeyScripts(world, 60_000);
        List<SimClient> holders = List.of(world.client(0), world.client(2));
        check(
                holders.get(0).setup().policy() == ConnectionPolicy.FORWARDER
                        && holders.get(1).setup().policy() == ConnectionPolicy.SDK,
                "the script needs both kinds of client");
        holders.forEach(holder -> script.awaitRenewal(script.renewThrough(holder)));
        long index = script.offerWriteWithheldFrom(1, 2);
        holders.forEach(holder -> script.awaitRenewal(script.renewThrough(holder)));
        check(world.node(0).raft.commitIndex() < index, "a renewal has waited for the write");
        script.releaseEntries();
    }

    /** A follower has committed a write early. One holder names its index, and an older one could know it. */
    static void holderIsAheadOfTheLeader(World world) {
        KeptKeyScripts script = new KeptKeyScripts(world, 60_000);
        script.renewFor(100, 60_000);
        long index = world.node(0).log.lastIndex() + 1;
        world.filter((from, to, message) ->
                !(message instanceof Message.AppendEntryReply reply) || reply.matchIndex() < index);
        script.offerWriteWithheldFrom(2);
        script.cluster.await(
                "node 1 has committed early", () -> world.node(1).raft.commitIndex() >= index);
        ClientRequest.Builder naming = script.transaction(SimHolder.renewal(KEY, script.revision, 60_000), false);
        naming.getTransactionBuilder().setKnownIndex(index);
        List<DirectRequest> renewals = List.of(script.send(0, naming, reply -> {}), script.renew(0, 60_000));
        script.cluster.advanceMillis(100);
        check(world.node(0).raft.commitIndex() < index, "the leader has committed the write");
        script.releaseEntries();
        for (DirectRequest renewal : renewals) {
            ClientReply reply = script.await(renewal);
            check(isConfirmed(reply) && reply.getIndex() >= index, "a holder of index " + index + " gets " + reply);
        }
    }

    /** Node 0 leads again, after another leader has renewed the key for longer than its TTL. */
    static void leaderReturns(World world) {
        KeptKeyScripts script = new KeptKeyScripts(world, 1000);
        script.renewFor(100, 1000);
        script.transferTo(1);
        script.renewFor(2000, 1000);
        script.transferTo(0);
        script.expectGoneWithin(1200);
    }

    /** Node 1 settles the key in one term, and must settle it again in a later one, after its holder has died. */
    static void leaderSettlesAgain(World world) {
        KeptKeyScripts script = new KeptKeyScripts(world, 1000);
        script.renewFor(100, 1000);
        script.transferTo(1);
        script.cluster.advanceMillis(200);
        script.transferTo(2);
        script.renewFor(400, 1000);
        script.transferTo(1);
        script.expectGoneWithin(1200);
    }

    /** Leaders that change more often than the TTL start it again only once. */
    static void deadHolderAmongElections(World world) {
        KeptKeyScripts script = new KeptKeyScripts(world, 1000);
        script.renewFor(100, 1000);
        for (int change = 1; change <= 4; change++) {
            script.cluster.advanceMillis(300);
            script.transferTo(change % 3);
        }
        script.expectGoneWithin(300);
    }

    /** A warm leader adds nothing to the TTL, however many keys are kept. */
    static void warmLeader(World world) {
        KeptKeyScripts script = withCrowd(world);
        script.transferTo(1);
        script.expectGoneWithin(1200);
    }

    /** After a restart of all nodes, the holders get time to return. */
    static void coldLeader(World world) {
        KeptKeyScripts script = withCrowd(world);
        script.restartAll();
        script.expectToStay(5000);
        script.expectGoneWithin(1500);
    }

    /** So do those whose keys a warm leader has just settled, but only once, and ordinary keys do not. */
    static void coldLeaderAfterSettling(World world) {
        KeptKeyScripts script = withCrowd(world);
        script.run(step(StepKind.SET, SimTransactions.text("cached")).setMillisFromNow(1000));
        script.transferTo(1);
        script.cluster.advanceMillis(200);
        script.restartAll();
        script.expectToStay(3000);
        check(world.node(0).store.get("cached") == null, "an ordinary key was prolonged");
        long expiryMillis = script.loggedExpiryMillis(KEY);
        script.restartAll();
        world.runUntil(() -> script.loggedExpiryMillis(KEY) != expiryMillis, 6000 * MILLI);
        check(script.isGone(), "a second cold leader has prolonged the key");
    }

    /** Renewals write nothing, and every reader still sees an expiry time. */
    static void readersOfAKeptKey(World world) {
        KeptKeyScripts script = new KeptKeyScripts(world, 1000);
        script.renewFor(100, 1000);
        long lastIndex = world.node(0).log.lastIndex();
        script.renewFor(2000, 1000);
        ClientReply last = script.await(script.renew(0, 1000));
        check(world.node(0).log.lastIndex() == lastIndex, "a renewal has an entry");
        long expiryMillis = last.getTransaction().getSteps(0).getDeadlineMillis();
        script.cluster.advanceMillis(300);

        KeyVersion scanned = script.scan();
        check(
                scanned.getKept() && Math.abs(scanned.getDeadlineMillis() - expiryMillis - 300) < 100,
                "a scan reports " + scanned);
        KeyCondition.Builder isUnchanged =
                KeyCondition.newBuilder().setKey(KEY).setDeadlineMillis(scanned.getDeadlineMillis());
        KeyStep.Builder copy =
                step(StepKind.COPY, SimTransactions.text("copy")).setSource(KEY).addConditions(isUnchanged);
        script.run(copy);
        long copiedMillis = script.loggedExpiryMillis(copy.getKey());
        check(copiedMillis == expiryMillis, "the copy expires at " + copiedMillis + ", not at " + expiryMillis);
        script.renewFor(100, 1000);
        check(script.run(copy).getTransaction().getSteps(0).getSkipped(), "a condition has missed a renewal");
    }

    private static KeptKeyScripts withCrowd(World world) {
        KeptKeyScripts script = new KeptKeyScripts(world, 60_000);
        script.cluster.advanceMillis(7000);
        for (int i = 1; i < CROWD; i++) {
            ByteString key = SimTransactions.text("member" + i);
            long created =
                    script.run(step(StepKind.SET, key).setMillisFromNow(60_000)).getIndex();
            script.run(SimHolder.renewal(key, created, 5000));
        }
        script.renewFor(100, 1000);
        return script;
    }

    private static KeyStep.Builder step(StepKind kind, ByteString key) {
        return KeyStep.newBuilder().setKind(kind).setKey(key);
    }

    private ClientRequest.Builder transaction(KeyStep.Builder step, boolean isResent) {
        return ClientRequest.newBuilder()
                .setTransaction(TransactionRequest.newBuilder()
                        .setSession(session.getSession())
                        .setBirthIndex(session.getBirthIndex())
                        .setNumber(++number)
                        .setResent(isResent)
                        .addSteps(step));
    }

    private DirectRequest send(int node, ClientRequest.Builder request, Consumer<ClientReply> onAnswer) {
        DirectRequest sent = new DirectRequest(onAnswer);
        sent.deliver(world.process(node), request.setId(1).build());
        return sent;
    }

    private ClientReply await(DirectRequest sent) {
        cluster.await("the response", sent::isAnswered);
        return sent.answer();
    }

    private ClientReply run(KeyStep.Builder step) {
        ClientReply reply = await(send(world.leader(), transaction(step, false), answer -> {}));
        check(reply.getOutcome() == Outcome.DONE, "a request has failed: " + reply);
        return reply;
    }

    private KeyVersion scan() {
        ScanRequest.Builder scan = ScanRequest.newBuilder()
                .setSpan(KeySpan.newBuilder().setStart(KEY))
                .setLimit(1);
        return await(send(world.leader(), ClientRequest.newBuilder().setScan(scan), reply -> {}))
                .getScan()
                .getKeys(0)
                .getVersion();
    }

    private DirectRequest renew(int node, long ttlMillis) {
        double untilMillis = world.checker().expiry().fastestMillis() + ttlMillis;
        long renewedRevision = revision;
        return send(node, transaction(SimHolder.renewal(KEY, revision, ttlMillis), false), reply -> {
            if (isConfirmed(reply)) {
                world.checker().expiry().onRenewed(KEY, renewedRevision, untilMillis);
            }
        });
    }

    /** Sends a repeatable renewal, as {@code KeepAlive} does. */
    private CompletableFuture<Result> renewThrough(SimClient client) {
        TransactionRequest renewal = TransactionRequest.newBuilder()
                .addSteps(SimHolder.renewal(KEY, revision, 60_000))
                .build();
        CompletableFuture<Result> result = new CompletableFuture<>();
        client.onResult(
                client.logic().renew(client.now(), renewal, client.now() + 3000 * MILLI, null), result::complete);
        client.act();
        return result;
    }

    private void awaitRenewal(CompletableFuture<Result> renewal) {
        cluster.await("the renewal has ended", renewal::isDone);
        check(renewal.join() instanceof Result.Evaluated, "a renewal has failed: " + renewal.join());
    }

    /** Returns the index of the write. */
    private long offerWriteWithheldFrom(Integer... followers) {
        long index = world.node(0).log.lastIndex() + 1;
        world.transport()
                .limitEntries((from, to) -> from == 0 && List.of(followers).contains(to) ? index - 1 : Long.MAX_VALUE);
        send(0, transaction(step(StepKind.SET, SimTransactions.text("other")), false), reply -> {});
        cluster.await("the leader has synced the write", () -> Script.stores(world, 0, index));
        world.process(0).offer(new Input.Offer(index));
        cluster.await(
                "the write is offered", () -> world.node(0).raft.offeredKeys().lastIndex() == index);
        return index;
    }

    private void releaseEntries() {
        world.transport().limitEntries((from, to) -> Long.MAX_VALUE);
        world.transport().releaseHeld();
        cluster.letAnyoneCampaign();
    }

    private static boolean isConfirmed(ClientReply reply) {
        return reply.getOutcome() == Outcome.DONE
                && !reply.getTransaction().getSteps(0).getSkipped();
    }

    /** Renews the key at once, and then every 200 ms until at least this time has passed. */
    private void renewFor(long millis, long ttlMillis) {
        for (long endNanos = world.now() + millis * MILLI; ; cluster.advanceMillis(200)) {
            ClientReply reply = await(renew(world.leader(), ttlMillis));
            check(isConfirmed(reply), "a renewal has failed: " + reply);
            if (world.now() >= endNanos) {
                return;
            }
        }
    }

    private void transferTo(int node) {
        world.process(world.leader()).offer(new Input.Transfer(Input.NO_TICKET, node, Long.MAX_VALUE));
        cluster.await("node " + node + " leads", () -> Script.leads(world, node));
        cluster.awaitOwnCommit(node);
    }

    private void restartAll() {
        world.nodes().forEach(node -> world.crash(node.id, false, 50 * MILLI));
    }

    private long loggedExpiryMillis(ByteString key) {
        return world.committed().model().at(key, world.committed().lastIndex()).getDeadlineMillis();
    }

    private boolean isGone() {
        return !world.committed().model().at(KEY, world.committed().lastIndex()).hasValue();
    }

    private void expectToStay(long millis) {
        check(!world.runUntil(this::isGone, millis * MILLI), "a cold leader has deleted the key");
    }

    private void expectGoneWithin(long millis) {
        if (!world.runUntil(this::isGone, millis * MILLI)) {
            throw new Violation("KeysExpire", "the key is still there after " + millis + " ms");
        }
    }

    private static void check(boolean holds, String problem) {
        if (!holds) {
            throw new Violation("KeptKeys", problem);
        }
    }
}
