package io.tenure.replica;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.cluster.CheckMessage;
import io.tenure.config.Settings;
import io.tenure.kv.store.StoreWrites;
import io.tenure.protocol.proto.CheckFrame;
import io.tenure.protocol.proto.CheckRequest;
import io.tenure.protocol.proto.CheckResult;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.MemberCheck;
import io.tenure.protocol.proto.MembersRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.SessionOpened;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.protocol.proto.UserRecord;
import io.tenure.protocol.proto.UsersRequest;
import io.tenure.raft.HardState;
import io.tenure.raft.Message;
import io.tenure.raft.PeerMessage;
import io.tenure.replica.check.CheckFindings;
import io.tenure.security.Identity;
import io.tenure.security.TestUsers;
import io.tenure.storage.format.MetadataFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The consistency check on three whole replicas, in a fixed order of events. */
final class ConsistencyCheckTest {
    private static final String SMALL_LOG = """
            limits: {segmentBytes: 4KiB}
            snapshots: {everyLogBytes: 4KiB, keepLogBytes: 0}
            history: {bytesMax: 0}""";

    private final ClusterInMemory cluster = new ClusterInMemory();
    private int leader;
    private int follower;
    private SessionOpened session;
    private long writes;

    @Test
    void aFollowerHashesAtTheCheckIndexEvenInsideABatch() {
        start(0);
        cluster.filter((from, to, message) -> to != follower || !(message instanceof Message.AppendEntry));
        long index = increment();
        CheckRequest started = ask(CheckRequest.getDefaultInstance()).getCheck().getNext();
        increment();
        increment();
        assertThat(cluster.node(follower).store().appliedIndex()).isLessThan(index);
        cluster.filter((from, to, message) -> true);

        CheckResult result = finish(started);

        assertThat(result.getIndex()).isEqualTo(index);
        assertThat(ids(result, MemberCheck.State.EQUAL)).containsExactly(0, 1, 2);
    }

    @Test
    void aFollowerThatHasPassedTheCheckIndexIsNotChecked() {
        start(0);
        cluster.filter((from, to, message) -> to != follower || !(message instanceof CheckMessage));
        CheckRequest started = ask(CheckRequest.getDefaultInstance()).getCheck().getNext();
        increment();
        cluster.settle();
        cluster.filter((from, to, message) -> true);

        CheckResult result = finish(started);

        assertThat(ids(result, MemberCheck.State.NOT_CHECKED)).containsExactly(follower);
        assertThat(result.getMembers(follower).getReason()).contains("missed the index");
        assertThat(findings(leader).differences()).isZero();
    }

    @Test
    void aSilentMemberIsNotChecked() {
        start(0);
        cluster.stop(follower);

        CheckResult result = check();

        assertThat(ids(result, MemberCheck.State.NOT_CHECKED)).containsExactly(follower);
        assertThat(result.getMembers(follower).getReason()).contains("did not respond");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void allMembersReportWhichNodeHasAnAlteredValue(int node) {
        start(0);
        alter(node);

        assertThat(ids(check(), MemberCheck.State.DIFFERENT)).containsExactly(node);
        for (int id = 0; id < 3; id++) {
            assertThat(findings(id).differences()).isOne();
            assertThat(findings(id).differedAtIndex() > 0).isEqualTo(id == node);
            assertThat(cluster.node(id).outvoted().isDone()).isEqualTo(id == node);
        }
    }

    @Test
    void nobodyIsOutvotedWhileTheThirdMemberIsDown() {
        start(0);
        alter(follower);
        cluster.stop(3 - leader - follower);

        assertThat(check().getUndecided()).isTrue();
        cluster.passMillis(1_000);

        assertThat(cluster.node(leader).outvoted()).isNotDone();
        assertThat(cluster.node(follower).outvoted()).isNotDone();
    }

    @Test
    void aRejoinedMemberIsNoWitnessUntilAllMembersHaveBeenEqual() throws IOException {
        start(0);
        int third = 3 - leader - follower;
        cluster.stop(third);
        MetadataFiles metadata =
                new MetadataFiles(cluster.disk(third), settings(third, 0).nodeFolder());
        metadata.write(metadata.readIfValid().withHardState(HardState.forgotten(30_000)));
        cluster.start(settings(third, 0));
        cluster.passMillis(60_000);
        assertThat(cluster.node(third).raftMeter().isRejoining()).isFalse();
        restart(third, 0);
        alter(follower);

        assertThat(check().getUndecided()).isTrue();
        assertThat(cluster.node(follower).outvoted()).isNotDone();

        increment();
        assertThat(ids(check(), MemberCheck.State.EQUAL)).containsExactly(0, 1, 2);
        alter(follower);
        check();
        assertThat(cluster.node(follower).outvoted()).isDone();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theCopyOfAWrongLeaderDoesNotOutvoteTheRightMember(boolean restarts) {
        start(0);
        int third = 3 - leader - follower;
        cluster.stop(third);
        alter(leader);
        compactLog();
        cluster.start(settings(third, 0));
        cluster.settle();
        if (restarts) {
            restart(third, 0);
        }
        assertThat(cluster.node(third).store().get("k")).isEqualTo("7");

        for (int round = 0; round < 2; round++) {
            CheckResult result = check();
            assertThat(result.getUndecided()).isTrue();
            assertThat(result.getMembers(third).getHash().getIsCopy()).isTrue();
        }
        assertThat(cluster.node(follower).outvoted()).isNotDone();
    }

    @Test
    void aCopyThatAsksForACheckIsAWitnessAgainAlsoAfterARestart() {
        start(3_600_000);
        cluster.passMillis(10_000);
        installSnapshotOn(follower);
        assertThat(isMarked(follower)).isTrue();

        cluster.passMillis(10_000);
        assertThat(isMarked(follower)).isFalse();
        restart(follower, 3_600_000);
        alter(3 - leader - follower);

        assertThat(ids(check(), MemberCheck.State.DIFFERENT)).containsExactly(3 - leader - follower);
    }

    @Test
    void aCheckThatLacksAMemberConfirmsNoCopy() {
        start(0);
        installSnapshotOn(follower);
        cluster.stop(3 - leader - follower);

        assertThat(ids(check(), MemberCheck.State.EQUAL)).contains(follower);

        assertThat(check().getMembers(follower).getHash().getIsCopy()).isTrue();
    }

    @Test
    void aCopyAsksForAnotherCheckOnceTheDeadMemberIsRemoved() {
        start(3_600_000);
        installSnapshotOn(follower);
        int dead = 3 - leader - follower;
        cluster.stop(dead);
        cluster.passMillis(30_000);
        assertThat(isMarked(follower)).isTrue();

        cluster.ask(ClientRequest.newBuilder()
                .setMembers(MembersRequest.newBuilder()
                        .setBasedOn(
                                cluster.ask(ClientRequest.newBuilder().setMembers(MembersRequest.getDefaultInstance()))
                                        .getMembers()
                                        .getConfigurationIndex())
                        .addRemove(dead)
                        .setAllowFewVoters(true)));
        cluster.passMillis(10_000);

        assertThat(cluster.node(leader).raft().configuration().ids()).hasSize(2);
        assertThat(isMarked(follower)).isFalse();
    }

    @Test
    void aLateResultDoesNotConfirmASnapshotThatCameAfterItsCheck() {
        start(0);
        List<PeerMessage> results = new ArrayList<>();
        cluster.filter(
                (from, to, message) -> to != follower || !is(message, CheckFrame::hasResult) || !results.add(message));
        assertThat(ids(check(), MemberCheck.State.EQUAL)).containsExactly(0, 1, 2);
        installSnapshotOn(follower);

        cluster.receive(leader, follower, results.getFirst());
        cluster.passMillis(2_000);

        assertThat(findings(follower).checks()).isOne();
        assertThat(isMarked(follower)).isTrue();
    }

    @Test
    void theNextLeaderHasTheResultOfACheckWhoseLeaderHasStopped() {
        start(0);
        alter(leader);
        CheckRequest started = ask(CheckRequest.getDefaultInstance()).getCheck().getNext();
        cluster.await(() -> cluster.node(leader).outvoted().isDone());
        cluster.stop(leader);

        assertThat(ids(finish(started), MemberCheck.State.DIFFERENT)).containsExactly(leader);
    }

    @Test
    void aDivergenceIsStillReportedAfterAWriteHasMadeAllMembersEqual() {
        start(0);
        alter(leader);
        long index = check().getIndex();
        increment();

        assertThat(ids(check(), MemberCheck.State.EQUAL)).containsExactly(0, 1, 2);
        assertThat(cluster.node(follower).store().get("k")).isEqualTo("8");
        assertThat(findings(follower).differences()).isOne();
        assertThat(findings(leader).differedAtIndex()).isEqualTo(index);
    }

    @Test
    void aRestartedMemberIsCheckedOnceWhenItHasCaughtUp() {
        start(3_600_000);
        cluster.passMillis(10_000);
        assertThat(findings(leader).checks()).isOne();
        cluster.stop(follower);
        increment();
        cluster.filter((from, to, message) -> to != follower
                || !(message instanceof Message.AppendEntry append)
                || append.entries().isEmpty());
        cluster.start(settings(follower, 3_600_000));
        cluster.passMillis(5_000);
        assertThat(findings(leader).checks()).isOne();

        cluster.filter((from, to, message) -> true);
        cluster.passMillis(20_000);

        assertThat(findings(leader).checks()).isEqualTo(2);
        assertThat(findings(follower).members(MemberCheck.State.EQUAL)).containsExactly(0, 1, 2);
    }

    @Test
    void anOnlyMemberDoesNotHashItsDataWhileItFeedsANewOne() {
        cluster.start(Settings.parse("node.yaml", """
                nodeId: 0
                clusterId: test
                members: [{id: 0, peer: "h:1", client: "h:2"}]"""));
        cluster.passMillis(5_000);
        MembersRequest.Builder join = MembersRequest.newBuilder();
        join.getJoinBuilder()
                .setPeerAddress("h:3")
                .setClientAddress("h:4")
                .setIncarnation(7)
                .setFormatAllowed(6);
        cluster.ask(ClientRequest.newBuilder().setMembers(join));
        cluster.passMillis(20_000);

        assertThat(cluster.node(0).raft().configuration().ids()).hasSize(2);
        assertThat(findings(0).checks()).isZero();
    }

    @Test
    void checksRepeatAtTheInterval() {
        start(10_000);
        cluster.await(() -> findings(leader).checks() == 1);
        alter(follower);
        cluster.passMillis(9_000);
        assertThat(findings(leader).checks()).isOne();

        cluster.passMillis(2_000);

        assertThat(findings(leader).members(MemberCheck.State.DIFFERENT)).containsExactly(follower);
    }

    @Test
    void anIntervalOfZeroTurnsAutomaticChecksOff() {
        start(0);
        cluster.passMillis(10_000);

        assertThat(findings(leader).checks()).isZero();
    }

    @Test
    void aNewLeaderStartsTheCheckAgain() {
        start(0);
        cluster.filter((from, to, message) -> from != follower || !is(message, CheckFrame::hasHash));
        CheckRequest started = ask(CheckRequest.getDefaultInstance()).getCheck().getNext();
        cluster.stop(leader);
        cluster.start(settings(leader, 0));
        cluster.filter((from, to, message) -> true);

        assertThat(ids(finish(started), MemberCheck.State.EQUAL)).containsExactly(0, 1, 2);
    }

    @Test
    void aRequestNeverGetsTheResultOfACheckThatBeganBeforeIt() {
        start(0);
        cluster.stop(follower);
        ask(CheckRequest.getDefaultInstance());
        long index = increment();

        assertThat(check().getIndex()).isEqualTo(index);
    }

    @Test
    void onlyAnAdminMayRunAConsistencyCheck() {
        start(0);
        UserRecord monitor = TestUsers.WRITER.toBuilder().setMonitor(true).build();
        put(monitor);
        put(TestUsers.ADMIN);
        ClientRequest.Builder check = ClientRequest.newBuilder().setCheck(CheckRequest.getDefaultInstance());

        assertThat(askAs(TestUsers.identityOf(monitor), check).getOutcome()).isEqualTo(Outcome.DENIED);
        assertThat(askAs(TestUsers.identityOf(TestUsers.ADMIN), check).getOutcome())
                .isEqualTo(Outcome.DONE);
        assertThat(ids(check(), MemberCheck.State.EQUAL)).containsExactly(0, 1, 2);
    }

    private void start(int everyMillis) {
        for (int id = 0; id < 3; id++) {
            cluster.start(settings(id, everyMillis));
        }
        leader = cluster.leader();
        follower = (leader + 1) % 3;
        session = cluster.openSession();
        increment();
        cluster.settle();
    }

    private static Settings settings(int id, int everyMillis) {
        return ClusterInMemory.settings(id, "check: {everyMillis: " + everyMillis + "}\n" + SMALL_LOG);
    }

    private void restart(int node, int everyMillis) {
        cluster.stop(node);
        cluster.start(settings(node, everyMillis));
        cluster.settle();
    }

    /** Lets a running follower fall behind the leader's log, without losing its heartbeats. */
    private void installSnapshotOn(int node) {
        cluster.filter((from, to, message) -> to != node
                || (message instanceof Message.AppendEntry append
                        && append.entries().isEmpty()));
        compactLog();
        cluster.filter((from, to, message) -> true);
        cluster.settle();
    }

    /** Writes another key until the leader's log lacks all entries that it has now. */
    private void compactLog() {
        long next = cluster.node(leader).raft().log().lastIndex() + 1;
        while (cluster.node(leader).raft().log().base().index() <= next) {
            increment("other");
            cluster.passMillis(5);
        }
    }

    private boolean isMarked(int node) {
        return cluster.disk(node).exists(settings(node, 0).nodeFolder() + "/copied-from-peer");
    }

    /** Returns the index of the write. */
    private long increment() {
        return increment("k");
    }

    private long increment(String key) {
        ClientRequest.Builder request = ClientRequest.newBuilder()
                .setTransaction(TransactionRequest.newBuilder()
                        .setSession(session.getSession())
                        .setBirthIndex(session.getBirthIndex())
                        .setNumber(++writes)
                        .addSteps(KeyStep.newBuilder()
                                .setKind(StepKind.ADD)
                                .setKey(ByteString.copyFromUtf8(key))
                                .setAmount(1)));
        ClientReply reply = cluster.ask(request);
        while (reply.getOutcome() == Outcome.BUSY) {
            reply = cluster.ask(request);
        }
        assertThat(reply.getOutcome()).as(reply.getReason()).isEqualTo(Outcome.DONE);
        return reply.getIndex();
    }

    private void put(UserRecord user) {
        UsersRequest.Builder request = UsersRequest.newBuilder()
                .setName(user.getName())
                .setPut(user)
                .setBasedOn(cluster.node(leader).access().users().version());
        cluster.await(() -> askAs(Identity.ROOT, ClientRequest.newBuilder().setUsers(request))
                        .getUsers()
                        .getUsersCount()
                == 1);
    }

    /** Sets the value to 7 on one node. The key was written last, so it keeps its revision. */
    private void alter(int node) {
        StoreWrites.corrupt(cluster.node(node).store(), "k", "7");
    }

    private CheckResult check() {
        return finish(CheckRequest.getDefaultInstance());
    }

    private CheckResult finish(CheckRequest request) {
        ClientReply reply = ask(request);
        cluster.passMillis(50);
        return reply.getCheck().hasResult()
                ? reply.getCheck().getResult()
                : finish(reply.getCheck().getNext());
    }

    private ClientReply ask(CheckRequest request) {
        return cluster.ask(ClientRequest.newBuilder().setCheck(request));
    }

    private ClientReply askAs(Identity identity, ClientRequest.Builder request) {
        return cluster.send(leader, identity, request).get();
    }

    private CheckFindings findings(int node) {
        return cluster.node(node).checkFindings();
    }

    private static boolean is(PeerMessage message, Predicate<CheckFrame> kind) {
        return message instanceof CheckMessage check && kind.test(check.frame());
    }

    private static List<Integer> ids(CheckResult result, MemberCheck.State state) {
        return result.getMembersList().stream()
                .filter(member -> member.getState() == state)
                .map(MemberCheck::getNodeId)
                .toList();
    }
}
