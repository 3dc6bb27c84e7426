package io.tenure.replica;

import static io.tenure.replica.ClusterInMemory.settings;
import static io.tenure.security.TestUsers.ADMIN;
import static io.tenure.security.TestUsers.OTHER;
import static io.tenure.security.TestUsers.WRITER;
import static io.tenure.security.TestUsers.identityOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.gateway.GatewayFixture;
import io.tenure.protocol.Spans;
import io.tenure.protocol.proto.ChangesRequest;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.GetRequest;
import io.tenure.protocol.proto.HistoryRequest;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.OpenSessionRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.PastChange;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.SessionOpened;
import io.tenure.protocol.proto.SetRequest;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.protocol.proto.UserRecord;
import io.tenure.protocol.proto.UsersReply;
import io.tenure.protocol.proto.UsersRequest;
import io.tenure.protocol.proto.WatchRequest;
import io.tenure.raft.Input;
import io.tenure.raft.Message;
import io.tenure.raft.Role;
import io.tenure.security.Caller;
import io.tenure.security.ForwardedCallers;
import io.tenure.security.Identity;
import io.tenure.security.SessionIds;
import io.tenure.security.Users;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Users and their sessions on three whole replicas, in a fixed order of events. */
final class RevocationTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("app/a");
    private static final UsersRequest.Builder REMOVE_WRITER =
            UsersRequest.newBuilder().setName("writer").setRemove(true);

    private final ClusterInMemory cluster = new ClusterInMemory();
    private int leader;
    private int follower;

    @BeforeEach
    void start() {
        for (int id = 0; id < 3; id++) {
            cluster.start(settings(id, ""));
        }
        leader = cluster.leader();
        follower = (leader + 1) % 3;
        put(WRITER);
        put(ADMIN);
        cluster.settle();
    }

    @Test
    void aNewLeaderServesNothingToAUserWhoseRevocationIsInItsLog() {
        SessionOpened session = open(identityOf(WRITER));
        SessionOpened ofNode = open(Identity.NODE);
        assertThat(ask(leader, identityOf(WRITER), set(session, 1, "before")).getOutcome())
                .isEqualTo(Outcome.DONE);
        failOverAfter(REMOVE_WRITER);

        List<Supplier<ClientReply>> replies = List.of(
                cluster.send(follower, identityOf(WRITER), set(session, 2, "after")),
                cluster.send(follower, identityOf(WRITER), add(session, 3)),
                cluster.send(follower, Identity.NODE, forwarded(set(ofNode, 9, "after"))),
                cluster.send(follower, identityOf(WRITER), get(ReadMode.LEASE)),
                // With the sender's time, the lease alone serves a read.
                cluster.send(
                        follower,
                        identityOf(WRITER),
                        get(ReadMode.LEASE).setSentMillis(GatewayFixture.STOPPED_CLOCK_MILLIS)),
                cluster.send(follower, identityOf(WRITER), get(ReadMode.QUORUM)));

        assertThat(replies).map(Supplier::get).map(ClientReply::getOutcome).containsOnly(Outcome.BUSY);
        cluster.settle();
        assertThat(cluster.node(follower).store().get("app/a")).isEqualTo("before");
        assertThat(ask(follower, identityOf(WRITER), get(ReadMode.LEASE)).getOutcome())
                .isEqualTo(Outcome.DENIED);
    }

    @Test
    void aRemovedAdminCannotRestoreItselfAtANewLeader() {
        long version = users(leader).version();
        failOverAfter(UsersRequest.newBuilder().setName("admin").setRemove(true));

        ClientReply reply = ask(
                follower,
                identityOf(ADMIN),
                ClientRequest.newBuilder()
                        .setUsers(UsersRequest.newBuilder()
                                .setName("admin")
                                .setBasedOn(version + 1)
                                .setPut(ADMIN)));

        assertThat(reply.getOutcome()).isEqualTo(Outcome.BUSY);
    }

    /**
     * Commits a change but hides the commit from the followers. Then one of them becomes leader, with a lease and the
     * old users.
     */
    private void failOverAfter(UsersRequest.Builder change) {
        long version = users(leader).version();
        long committed = cluster.node(leader).raft().commitIndex();
        cluster.filter((from, to, message) ->
                !(message instanceof Message.AppendEntry append) || append.leaderCommit() <= committed);
        change(change);
        cluster.stop(leader);
        cluster.filter((from, to, message) -> !(message instanceof Message.RequestVote) || from == follower);
        cluster.await(() -> cluster.node(follower).raft().role() == Role.LEADER
                && cluster.node(follower).published().lease() != null);
        assertThat(users(follower).version())
                .as("the revocation is not applied")
                .isEqualTo(version);
    }

    @Test
    void aFollowerThatCatchesUpPastARevocationRevealsNoLaterDataToTheRevokedUser() {
        SessionOpened session = open(Identity.ROOT);
        long applied = cluster.node(follower).store().appliedIndex();
        cluster.filter((from, to, message) -> to != follower);
        change(REMOVE_WRITER);
        long index = ask(leader, Identity.ROOT, set(session, 1, "secret")).getIndex();

        ClientRequest.Builder sessionRead = get(ReadMode.SESSION);
        sessionRead.getGetBuilder().setLeastIndex(index);
        List<Supplier<ClientReply>> replies = List.of(
                cluster.send(follower, identityOf(WRITER), get(ReadMode.FOLLOWER)),
                cluster.send(follower, identityOf(WRITER), sessionRead),
                cluster.send(
                        follower,
                        identityOf(WRITER),
                        ClientRequest.newBuilder()
                                .setWatch(WatchRequest.newBuilder()
                                        .setSpan(Spans.ofPrefix(KEY))
                                        .setAfterIndex(applied)
                                        .setWaitMillis(1000))));
        cluster.filter((from, to, message) -> true);

        assertThat(replies).map(Supplier::get).map(ClientReply::getOutcome).containsOnly(Outcome.BUSY);
    }

    @Test
    void aFollowerClosesTheConnectionsOfARemovedUser() {
        List<String> closed = new ArrayList<>();
        cluster.node(follower).gateway().access().onRevoked(identityOf(WRITER), () -> closed.add("writer"));
        change(REMOVE_WRITER);
        cluster.await(() -> !closed.isEmpty());
        assertThat(closed).containsExactly("writer");
    }

    @Test
    void fullDisksBlockNoRevocation() {
        SessionOpened session = open(Identity.ROOT);
        cluster.setUsableBytes(settings(0, "").limits().diskReserveBytes() - 1);
        long number = 1;
        while (ask(leader, Identity.ROOT, set(session, number, "x")).getOutcome() != Outcome.DISK_FULL) {
            assertThat(++number).isLessThan(100);
            cluster.passMillis(100);
        }
        cluster.passMillis(1000);

        change(REMOVE_WRITER);
        cluster.settle();
        assertThat(ask(follower, identityOf(WRITER), get(ReadMode.SESSION)).getOutcome())
                .isEqualTo(Outcome.DENIED);
    }

    @Test
    void aUserCannotUseOrQueryTheRequestIdOfAnother() {
        put(OTHER.toBuilder().addWritePrefixes(KEY).build());
        SessionOpened session = open(identityOf(WRITER));
        assertThat(ask(leader, identityOf(OTHER), add(session, 1)).getOutcome()).isEqualTo(Outcome.SESSION_EXPIRED);

        assertThat(ask(leader, identityOf(WRITER), add(session, 1))
                        .getTransaction()
                        .getSteps(0)
                        .getNumber())
                .isEqualTo(7);
        assertThat(ask(leader, identityOf(OTHER), add(session, 1)).hasTransaction())
                .isFalse();
        assertThat(ask(leader, identityOf(WRITER), add(session, 1))
                        .getTransaction()
                        .getSteps(0)
                        .getNumber())
                .as("the owner's retry")
                .isEqualTo(7);
    }

    @Test
    void aUserWhoReusesARemovedUsersNameInheritsNeitherItsIdNorItsSessions() {
        SessionOpened old = open(identityOf(WRITER));
        change(REMOVE_WRITER);
        for (int id = 0; id < 3; id++) {
            cluster.stop(id);
            cluster.start(settings(id, ""));
        }
        leader = cluster.leader();
        put(WRITER);

        assertThat(SessionIds.ownerOf(open(identityOf(WRITER)).getSession())).isEqualTo(3);
        assertThat(ask(leader, identityOf(WRITER), set(old, 1, "x")).getOutcome())
                .isEqualTo(Outcome.SESSION_EXPIRED);
    }

    @Test
    void aDelayedDuplicateOfAUserChangeDoesNotUndoARevocation() {
        UsersRequest.Builder late =
                UsersRequest.newBuilder().setName("writer").setBasedOn(0).setPut(WRITER);
        change(REMOVE_WRITER);
        UsersReply reply = askUsers(late);
        assertThat(reply.getSettled()).isTrue();
        assertThat(reply.getUsersList()).isEmpty();
    }

    @Test
    void aLeaderThatIsCutOffDoesNotListUsersOnceItsLeaseHasEnded() {
        cluster.filter((from, to, message) -> from != leader && to != leader);
        cluster.await(() -> cluster.node(leader).published().lease() == null);
        assertThat(askUsers(UsersRequest.newBuilder()).getSettled()).isFalse();
    }

    @Test
    void aLeaderThatResignsForNewSessionIdsCausesANewTerm() {
        long term = cluster.node(leader).raft().currentTerm();
        cluster.node(leader).offer(new Input.Resign());
        cluster.await(() -> cluster.node(leader).raft().role() != Role.LEADER);
        assertThat(cluster.node(cluster.leader()).raft().currentTerm()).isGreaterThan(term);
    }

    private Users users(int node) {
        return cluster.node(node).gateway().access().users();
    }

    @Test
    void onlyAdminsSeeWhoMadeAChangeAndItIsNotAttributedToALaterUserOfTheSameName() {
        SessionOpened session = open(identityOf(WRITER));
        ask(leader, identityOf(WRITER), set(session, 1, "1"));
        ask(leader, identityOf(WRITER), add(session, 2));
        ask(leader, Identity.NODE, forwarded(set(open(Identity.NODE), 1, "forwarded")));
        ask(leader, Identity.ROOT, set(open(Identity.ROOT), 1, "root"));

        assertThat(changes(identityOf(ADMIN)))
                .allMatch(PastChange::hasUser)
                .map(PastChange::getUser)
                .containsExactly("", "", "writer", "writer");
        assertThat(changes(identityOf(WRITER))).hasSize(4).noneMatch(PastChange::hasUser);
        assertThat(changes(Identity.PLAINTEXT)).hasSize(4).noneMatch(PastChange::hasUser);
        change(REMOVE_WRITER);
        put(OTHER);
        assertThat(changes(Identity.ROOT)).map(PastChange::getUser).containsExactly("", "", "writer", "writer");
        put(WRITER);
        assertThat(changes(Identity.ROOT)).map(PastChange::getUser).containsExactly("", "", "", "");
    }

    @Test
    void aKeyExpiryIsNotAttributedToAnyUser() {
        ClientRequest.Builder write = add(open(identityOf(WRITER)), 1);
        write.getTransactionBuilder()
                .setSteps(
                        0,
                        KeyStep.newBuilder().setKind(StepKind.SET).setKey(KEY).setMillisFromNow(100));
        ask(leader, identityOf(WRITER), write);
        assertThat(changes(Identity.ROOT)).map(PastChange::getUser).containsExactly("", "writer");
    }

    @Test
    void onlyAdminsMayPurgeTheHistory() {
        ClientRequest.Builder purge = ClientRequest.newBuilder()
                .setHistory(HistoryRequest.newBuilder().setPurgeRevision(1));
        for (Identity caller : List.of(identityOf(WRITER), Identity.MONITOR, Identity.NODE)) {
            assertThat(ask(leader, caller, purge).getOutcome()).isEqualTo(Outcome.DENIED);
        }
        assertThat(ask(leader, identityOf(ADMIN), purge).getOutcome()).isEqualTo(Outcome.DONE);
    }

    private List<PastChange> changes(Identity caller) {
        cluster.passMillis(3_000);
        ChangesRequest.Builder query = ChangesRequest.newBuilder()
                .setSpan(Spans.ofPrefix(KEY))
                .setUntilRevision(cluster.node(follower).store().appliedIndex())
                .setLimit(10);
        return ask(
                        follower,
                        caller,
                        ClientRequest.newBuilder()
                                .setHistory(HistoryRequest.newBuilder().setChanges(query)))
                .getHistory()
                .getChanges()
                .getChangesList();
    }

    private void put(UserRecord user) {
        change(UsersRequest.newBuilder().setName(user.getName()).setPut(user));
    }

    /** Repeats the request, as a client does, until a response shows that the change has taken effect. */
    private void change(UsersRequest.Builder change) {
        long version = -1;
        while (true) {
            UsersReply reply = askUsers(change.clone().setBasedOn(version));
            if (reply.getSettled()
                    && reply.getUsersList().equals(change.hasPut() ? List.of(change.getPut()) : List.of())) {
                return;
            }
            version = reply.getSettled() ? reply.getVersion() : version;
            cluster.passMillis(1);
        }
    }

    private UsersReply askUsers(UsersRequest.Builder request) {
        ClientReply reply =
                ask(leader, Identity.ROOT, ClientRequest.newBuilder().setUsers(request));
        assertThat(reply.getOutcome()).as(reply.getReason()).isNotIn(Outcome.INVALID, Outcome.DENIED);
        return reply.getUsers();
    }

    private SessionOpened open(Identity identity) {
        return ask(leader, identity, ClientRequest.newBuilder().setOpenSession(OpenSessionRequest.getDefaultInstance()))
                .getSession();
    }

    private ClientReply ask(int node, Identity identity, ClientRequest.Builder request) {
        return cluster.send(node, identity, request).get();
    }

    private static ClientRequest.Builder forwarded(ClientRequest.Builder request) {
        return request.setCaller(ForwardedCallers.encode(new Caller(Caller.Port.REDIS, "test", identityOf(WRITER))));
    }

    private static ClientRequest.Builder get(ReadMode mode) {
        return ClientRequest.newBuilder()
                .setGet(GetRequest.newBuilder().setKey(KEY).setMode(mode));
    }

    private static ClientRequest.Builder set(SessionOpened session, long number, String value) {
        return ClientRequest.newBuilder()
                .setSet(SetRequest.newBuilder()
                        .setSession(session.getSession())
                        .setBirthIndex(session.getBirthIndex())
                        .setNumber(number)
                        .setKey(KEY)
                        .setValue(ByteString.copyFromUtf8(value)));
    }

    private static ClientRequest.Builder add(SessionOpened session, long number) {
        return ClientRequest.newBuilder()
                .setTransaction(TransactionRequest.newBuilder()
                        .setSession(session.getSession())
                        .setBirthIndex(session.getBirthIndex())
                        .setNumber(number)
                        .addSteps(KeyStep.newBuilder()
                                .setKind(StepKind.ADD)
                                .setKey(KEY)
                                .setAmount(7)));
    }
}
