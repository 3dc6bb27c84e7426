package io.tenure.sim.scripts;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.GetManyRequest;
import io.tenure.protocol.proto.GetRequest;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.MembersRequest;
import io.tenure.protocol.proto.OpenSessionRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.ScanRequest;
import io.tenure.protocol.proto.SessionOpened;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.sim.invariants.Violation;
import io.tenure.sim.world.DirectRequest;
import io.tenure.sim.world.Scenario;
import io.tenure.sim.world.SimClient;
import io.tenure.sim.world.World;
import java.util.List;
import java.util.function.Predicate;

/**
 * Scripts in which the clocks of the first leader, node 0, stop. A majority must confirm its reads, because all nodes
 * have {@code quorumReads} or because something reveals the pause.
 */
final class QuorumReadScripts {
    /** What makes a majority confirm the reads. Nothing else may give the pause away. */
    enum Cause {
        SETTING,
        /** The wall clocks of all paused nodes have kept running. */
        WALL_CLOCK,
        /** Only the leader was paused, and the follower sends its time. */
        FOLLOWER_TIME,
        CLIENT_TIME,
        /** The requests come from the node's own ports, which have no second clock. */
        OWN_PORT
    }

    private static final ByteString KEY = ByteString.copyFromUtf8(SimClient.key(0));
    /** A clock at this rate still advances, but no timeout or lease ends during a script. */
    private static final double NEARLY_STOPPED = 1e-4;

    /** It is above the age that a paused node sees, and below the length of an election. */
    private static final long AGE_MILLIS_MAX = 200;

    private static final long RESPONSE_MILLIS = 50;

    private final World world;
    private final ScriptedCluster cluster;

    private final Cause cause;

    private QuorumReadScripts(World world, int learners, Cause cause) {
        this.world = world;
        this.cause = cause;
        cluster = new ScriptedCluster(world, learners);
    }

    static Scenario scenario(int voters, int learners, Cause cause) {
        Scenario scenario =
                Scenario.faultFree(voters, learners, 100, Scenario.SMALL).withClockFaults();
        return switch (cause) {
            case SETTING -> scenario.with(Scenario.QuorumReads.ALL);
            case CLIENT_TIME -> scenario.withPauses();
            case WALL_CLOCK, FOLLOWER_TIME, OWN_PORT -> scenario;
        };
    }

    /** A deposed leader whose lease seems valid serves none of the requests that it served before. */
    static void atADeposedLeader(World world, Cause cause) {
        QuorumReadScripts script = new QuorumReadScripts(world, 1, cause);
        SessionOpened session = script.serve(
                        0, ClientRequest.newBuilder().setOpenSession(OpenSessionRequest.getDefaultInstance()))
                .getSession();
        List<ClientRequest.Builder> requests = List.of(
                get(ReadMode.LEASE),
                get(ReadMode.FOLLOWER),
                get(ReadMode.BOUNDED),
                scan(ReadMode.LEASE),
                scan(ReadMode.BOUNDED),
                ClientRequest.newBuilder()
                        .setGetMany(GetManyRequest.newBuilder().addKeys(KEY)),
                ClientRequest.newBuilder()
                        .setMembers(MembersRequest.newBuilder().setBasedOn(-1)),
                failingCondition(session));
        // The ports send no BOUNDED requests.
        Predicate<ClientRequest.Builder> isSent = request -> cause != Cause.OWN_PORT
                || (request.getGet().getMode() != ReadMode.BOUNDED
                        && request.getScan().getMode() != ReadMode.BOUNDED);
        script.checkAcrossDeposal(0, requests.stream().filter(isSent).toList(), List.of(1, 2, 3));
    }

    /** One of five voters still follows the deposed leader. The two are no quorum. */
    static void atOneOfFiveVoters(World world, Cause cause) {
        new QuorumReadScripts(world, 0, cause)
                .checkAcrossDeposal(4, List.of(get(ReadMode.FOLLOWER), get(ReadMode.BOUNDED)), List.of(1, 2, 3));
    }

    /** A learner still follows the deposed leader of three voters. Its request confirms nothing. */
    static void atALearner(World world, Cause cause) {
        new QuorumReadScripts(world, 1, cause).checkAcrossDeposal(3, List.of(get(ReadMode.FOLLOWER)), List.of(1, 2));
    }

    /** The reader must serve the requests at first, and none of them once the others have replaced node 0. */
    private void checkAcrossDeposal(int reader, List<ClientRequest.Builder> requests, List<Integer> others) {
        requests.forEach(request -> serve(reader, request));
        List<Integer> cutOff = List.of(0, reader);
        cutOff.forEach(id -> setClockRate(id, NEARLY_STOPPED));
        cutOff.forEach(id -> world.network().partition(id, world.endpointOf(world.client(0))));
        cluster.partition(cutOff, others);
        cluster.elect(1);
        cluster.write(1);
        ScriptedCluster.check(cluster.node(0).validLease() != null, "node 0 has noticed that its lease has ended");

        if (cause == Cause.WALL_CLOCK || cause == Cause.FOLLOWER_TIME) {
            (cause == Cause.WALL_CLOCK ? cutOff : List.of(reader)).forEach(id -> {
                world.node(id).clock.correctWallClock();
                world.process(id).wakeAllThreads();
            });
            cluster.advanceMillis(1);
        }
        List<DirectRequest> sent =
                requests.stream().map(request -> send(reader, request)).toList();
        cluster.advanceMillis(RESPONSE_MILLIS);
        for (DirectRequest each : sent) {
            if (each.isAnswered()) {
                throw new Violation(
                        "ReadsNeedAQuorum", "node " + reader + " responded without a majority: " + each.answer());
            }
        }

        cutOff.forEach(id -> setClockRate(id, 1));
        world.network().healAll();
        cluster.letAnyoneCampaign();
        cluster.await(
                "all requests are refused",
                () -> sent.stream()
                        .allMatch(each -> each.isAnswered() && each.answer().getOutcome() != Outcome.DONE));
    }

    private void setClockRate(int id, double rate) {
        cluster.node(id).clock.changeRate(rate);
        world.process(id).wakeAllThreads();
    }

    private ClientReply serve(int id, ClientRequest.Builder request) {
        DirectRequest sent = send(id, request);
        cluster.await(
                "node " + id + " has served " + request.getOperationCase(),
                () -> sent.isAnswered() && sent.answer().getOutcome() == Outcome.DONE);
        return sent.answer();
    }

    private DirectRequest send(int id, ClientRequest.Builder request) {
        DirectRequest sent = new DirectRequest();
        if (cause == Cause.OWN_PORT) {
            sent.deliverFromOwnPort(world.process(id), request.setId(1).build());
        } else {
            sent.deliver(world.process(id), request.setId(1).build());
        }
        return sent;
    }

    static ClientRequest.Builder get(ReadMode mode) {
        return ClientRequest.newBuilder()
                .setGet(GetRequest.newBuilder()
                        .setKey(KEY)
                        .setMode(mode)
                        .setStalenessMillisMax(mode == ReadMode.BOUNDED ? AGE_MILLIS_MAX : 0));
    }

    private static ClientRequest.Builder scan(ReadMode mode) {
        return ClientRequest.newBuilder()
                .setScan(ScanRequest.newBuilder()
                        .setMode(mode)
                        .setStalenessMillisMax(mode == ReadMode.BOUNDED ? AGE_MILLIS_MAX : 0));
    }

    private static ClientRequest.Builder failingCondition(SessionOpened session) {
        return ClientRequest.newBuilder()
                .setTransaction(TransactionRequest.newBuilder()
                        .setSession(session.getSession())
                        .setBirthIndex(session.getBirthIndex())
                        .setNumber(1)
                        .addConditions(KeyCondition.newBuilder().setKey(KEY).setPresent(false))
                        .addSteps(KeyStep.newBuilder()
                                .setKind(StepKind.SET)
                                .setKey(KEY)
                                .setValue(KEY)));
    }
}
