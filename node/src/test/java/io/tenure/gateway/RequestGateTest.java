package io.tenure.gateway;

import static io.tenure.gateway.ClientGatewayTest.utf8;
import static io.tenure.security.TestUsers.ADMIN;
import static io.tenure.security.TestUsers.OBSERVER;
import static io.tenure.security.TestUsers.OTHER;
import static io.tenure.security.TestUsers.READER;
import static io.tenure.security.TestUsers.WRITER;
import static io.tenure.security.TestUsers.identityOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.netty.channel.embedded.EmbeddedChannel;
import io.tenure.model.request.KeyInterval;
import io.tenure.model.request.Response;
import io.tenure.protocol.AcceptHandshake;
import io.tenure.protocol.FrameDecoder;
import io.tenure.protocol.Frames;
import io.tenure.protocol.SetFrame;
import io.tenure.protocol.Spans;
import io.tenure.protocol.proto.AwaitAppliedRequest;
import io.tenure.protocol.proto.BackupRequest;
import io.tenure.protocol.proto.ChangesRequest;
import io.tenure.protocol.proto.ChannelMessage;
import io.tenure.protocol.proto.CheckRequest;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.GetManyRequest;
import io.tenure.protocol.proto.HistoryRequest;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.MemberUpdate;
import io.tenure.protocol.proto.MembersRequest;
import io.tenure.protocol.proto.OpenSessionRequest;
import io.tenure.protocol.proto.OriginsRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.PastScanRequest;
import io.tenure.protocol.proto.PublishRequest;
import io.tenure.protocol.proto.ScanRequest;
import io.tenure.protocol.proto.ScriptReply;
import io.tenure.protocol.proto.ScriptRequest;
import io.tenure.protocol.proto.SetBatch;
import io.tenure.protocol.proto.SetRequest;
import io.tenure.protocol.proto.StatusRequest;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.protocol.proto.TransferRequest;
import io.tenure.protocol.proto.UsersRequest;
import io.tenure.protocol.proto.WatchRequest;
import io.tenure.security.Caller;
import io.tenure.security.ForwardedCallers;
import io.tenure.security.Identity;
import io.tenure.security.SessionIds;
import io.tenure.security.TestUsers;
import io.tenure.security.Users;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every request is authorized, whichever way it enters the gateway. */
final class RequestGateTest {
    private static final String KEY = "app/a";
    private static final KeySpan APP = Spans.ofPrefix(utf8("app/"));

    private static final List<Identity> EVERYBODY = Stream.concat(
                    Stream.of(
                            Identity.NOBODY,
                            Identity.NEEDS_TLS,
                            Identity.UNSECURED,
                            Identity.PLAINTEXT,
                            Identity.ROOT,
                            Identity.NODE,
                            Identity.MONITOR,
                            identityOf(TestUsers.named("removed").build())),
                    Stream.of(READER, WRITER, OTHER, OBSERVER, ADMIN).map(TestUsers::identityOf))
            .toList();

    private static final String ADMINS = "unsecured plaintext root user:admin";
    private static final String WRITERS = ADMINS + " user:writer";
    private static final String READERS = WRITERS + " user:reader";
    private static final String MONITORS = ADMINS + " node monitor user:observer";
    private static final String IDENTIFIED = READERS + " node monitor user:observer user:other";

    private GatewayFixture node = newNode();
    private GatewayFixture.FakeConnection connection;

    private static GatewayFixture newNode() {
        GatewayFixture node = new GatewayFixture(new GatewayLimits(4096, 100, 64, 64, 1000));
        node.users = TestUsers.ALL;
        node.map.put(KEY, "secret");
        node.lead(4);
        node.lease();
        return node;
    }

    /** The switch has no default, so a new operation does not compile until it is listed here. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "OPERATION_NOT_SET")
    void eachOperationIsOpenToExactlyTheExpectedCallers(ClientRequest.OperationCase operation) {
        Map<ClientRequest.Builder, String> allowed = switch (operation) {
            case GET -> Map.of(ClientGatewayTest.get(1, KEY).toBuilder(), READERS);
            case SET -> Map.of(set(1), WRITERS);
            case SET_BATCH ->
                Map.of(
                        request()
                                .setSetBatch(SetBatch.newBuilder()
                                        .setSession(1)
                                        .setFirstNumber(1)
                                        .addKeysAndValues(utf8(KEY))
                                        .addKeysAndValues(utf8("v"))),
                        WRITERS);
            case AWAIT_APPLIED ->
                Map.of(
                        request()
                                .setAwaitApplied(
                                        AwaitAppliedRequest.newBuilder().setIndex(1)),
                        IDENTIFIED);
            case GET_MANY ->
                Map.of(getMany(KEY, "app/b"), READERS, getMany(KEY, "other/b"), ADMINS, getMany(), IDENTIFIED);
            case TRANSACTION -> callersOfTransactions();
            case SCAN ->
                Map.of(
                        scan(APP),
                        READERS,
                        scan(APP.toBuilder().clearEnd().build()),
                        ADMINS,
                        scan(Spans.ofPrefix(utf8("app"))),
                        ADMINS);
            case WATCH ->
                Map.of(watch(APP), READERS, watch(APP.toBuilder().clearEnd().build()), ADMINS);
            case HISTORY -> callersOfHistory();
            case OPEN_SESSION -> Map.of(request().setOpenSession(OpenSessionRequest.getDefaultInstance()), IDENTIFIED);
            case STATUS -> Map.of(status(false), IDENTIFIED, status(true), MONITORS);
            case TRANSFER -> Map.of(request().setTransfer(TransferRequest.getDefaultInstance()), ADMINS);
            case CHECK ->
                Map.of(
                        request().setCheck(CheckRequest.getDefaultInstance()),
                        ADMINS,
                        request().setCheck(CheckRequest.newBuilder().setNumber(7)),
                        ADMINS);
            case BACKUP ->
                Map.of(
                        request().setBackup(BackupRequest.getDefaultInstance()),
                        ADMINS,
                        request().setBackup(BackupRequest.newBuilder().setDownload(7)),
                        ADMINS);
            case MEMBERS ->
                Map.of(
                        request().setMembers(MembersRequest.newBuilder().setBasedOn(-1)),
                        MONITORS,
                        request().setMembers(MembersRequest.newBuilder().setInit(true)),
                        ADMINS,
                        request().setMembers(MembersRequest.newBuilder().addRemove(0)),
                        ADMINS + " node");
            case USERS -> Map.of(request().setUsers(UsersRequest.getDefaultInstance()), "root user:admin");
            case PUBLISH -> Map.of(publish(APP.getStart()), WRITERS, publish(ByteString.EMPTY), ADMINS);
            case SCRIPT -> Map.of(request().setScript(ScriptRequest.getDefaultInstance()), ADMINS);
            case OPERATION_NOT_SET -> throw new AssertionError(operation);
        };
        allowed.forEach((request, expected) -> assertThat(EVERYBODY.stream()
                        .filter(who -> isAdmitted(who, request.build()))
                        .map(Identity::toString))
                .as("callers of %s", request)
                .containsExactlyInAnyOrder(expected.split(" ")));
    }

    private static Map<ClientRequest.Builder, String> callersOfTransactions() {
        return Map.of(
                transaction(step(StepKind.GET, KEY)), READERS,
                transaction(step(StepKind.DELETE, KEY)), WRITERS,
                transaction(step(StepKind.EXPIRE, KEY)), WRITERS,
                transaction(step(StepKind.SET, "other/b"), step(StepKind.GET, KEY)), ADMINS,
                transaction(
                                step(StepKind.SET, "other/b"),
                                step(StepKind.APPEND, KEY).setReturnPrevious(true)),
                        ADMINS,
                transaction(step(StepKind.SET, "other/b").addConditions(present(KEY))), ADMINS,
                request()
                                .setTransaction(TransactionRequest.newBuilder()
                                        .setSession(1)
                                        .setNumber(1)
                                        .addConditions(present(KEY))
                                        .addSteps(step(StepKind.SET, "other/b"))),
                        ADMINS);
    }

    private static Map<ClientRequest.Builder, String> callersOfHistory() {
        Map<ClientRequest.Builder, String> allowed = new HashMap<>();
        allowed.put(request().setHistory(HistoryRequest.newBuilder().setTimeMillis(1)), IDENTIFIED);
        Map.of(APP, READERS, APP.toBuilder().clearEnd().build(), ADMINS).forEach((span, callers) -> {
            OriginsRequest.Builder origins = OriginsRequest.newBuilder()
                    .setChanges(ChangesRequest.newBuilder().setSpan(span).setLimit(1));
            allowed.put(request().setHistory(HistoryRequest.newBuilder().setOrigins(origins)), callers);
            allowed.put(
                    request()
                            .setHistory(HistoryRequest.newBuilder()
                                    .setScan(PastScanRequest.newBuilder()
                                            .setSpan(span)
                                            .setLimit(1))),
                    callers);
            allowed.put(
                    request()
                            .setHistory(HistoryRequest.newBuilder()
                                    .setChanges(ChangesRequest.newBuilder()
                                            .setSpan(span)
                                            .setLimit(1))),
                    callers);
        });
        return allowed;
    }

    private static ClientRequest.Builder publish(ByteString channel) {
        ChannelMessage.Builder message = ChannelMessage.newBuilder().setChannel(channel);
        return request().setPublish(PublishRequest.newBuilder().addMessages(message));
    }

    static final class SilentHost implements PublishHost {

        @Override
        public boolean hasRoom(long bytes) {
            return true;
        }

        @Override
        public ClientConnection begin(List<ChannelMessage> messages, Consumer<ClientReply> onReply) {
            return onReply::accept;
        }
    }

    private boolean isAdmitted(Identity identity, ClientRequest request) {
        node = newNode();
        node.gateway.runScriptsWith((caller, script, onReply) -> onReply.accept(ScriptReply.getDefaultInstance()));
        node.gateway.publishWith(new SilentHost());
        ask(identity, request.toBuilder());
        boolean isDenied = connection.sent.stream().anyMatch(reply -> reply.getOutcome() == Outcome.DENIED);
        assertThat(connection.sent).noneMatch(reply -> reply.getOutcome() == Outcome.INVALID);
        if (isDenied) {
            assertLeftNoTrace();
        }
        return !isDenied;
    }

    private void assertLeftNoTrace() {
        assertThat(connection.sent).singleElement().asString().doesNotContain("secret");
        assertThat(node.audit.lines).singleElement().asString().startsWith("refused ");
        assertThat(node.drainRing()).isEmpty();
        assertThat(node.transfers).isEmpty();
        assertThat(node.adminCalls.isEmpty() && node.backups.isEmpty()).isTrue();
        assertThat(node.gateway.watchers()).isZero();
        assertThat(node.received).as("statements for dump.txt").isEmpty();
    }

    @Test
    void aWriteThatIsParsedWithoutProtobufHasItsPermissionsChecked() {
        FrameDecoder decoder = AcceptHandshake.newDecoder();
        decoder.expect(ClientRequest.parser(), 1024);
        decoder.readWrites();
        EmbeddedChannel channel = new EmbeddedChannel(decoder);
        channel.writeInbound(Frames.encode(set(sessionOf(1)).build(), channel.alloc()));
        node.gateway.onRequest(connect(identityOf(READER)), channel.<SetFrame>readInbound());
        assertThat(reply().getReason()).isEqualTo("user reader may not write the key \"app/a\"");
        assertLeftNoTrace();
    }

    @Test
    void aRedisGetUnderTheLeaseHasItsPermissionsChecked() {
        assertThat(EVERYBODY.stream().filter(this::readsAtOnce).map(Identity::toString))
                .containsExactlyInAnyOrder(READERS.split(" "));
    }

    private boolean readsAtOnce(Identity identity) {
        List<byte[]> found = new ArrayList<>();
        boolean isRead = node.gateway.readAtOnce(
                new Caller(Caller.Port.REDIS, "", identity), utf8(KEY).toByteArray(), 0, 0, found::add);
        assertThat(found).hasSize(isRead ? 1 : 0);
        return isRead;
    }

    @Test
    void aRequestThatDeclaresNoRequiredRightsIsRefusedEvenToRoot() {
        assertThat(node.gateway
                        .admit(new Caller(Caller.Port.REDIS, "", Identity.ROOT), "NEW", visitor -> {})
                        .reason())
                .contains("does not declare");
    }

    @Test
    void onlyMonitorsSeeTheMetricsOfAStatus() {
        assertThat(ask(identityOf(READER), status(false)).getStatus()).satisfies(status -> {
            assertThat(status.getNumbersList()).isEmpty();
            assertThat(status.getMembersList()).hasSize(3);
        });
        assertThat(ask(identityOf(OBSERVER), status(false)).getStatus().getNumbersList())
                .isNotEmpty();
    }

    @Test
    void aUserWritesOnlyUnderItsOwnSessions() {
        ask(identityOf(WRITER), request().setOpenSession(OpenSessionRequest.getDefaultInstance()));
        assertThat(node.drainRing()).containsExactly("OPEN for user 2");
        for (long foreign : List.of(
                sessionOf(1), sessionOf(SessionIds.NO_USER), sessionOf(2) | 1L << 62, sessionOf(2) | 1L << 63)) {
            ClientRequest.Builder transaction = transaction(step(StepKind.ADD, KEY));
            transaction.getTransactionBuilder().setSession(foreign);
            assertThat(ask(identityOf(WRITER), set(foreign)).getOutcome()).isEqualTo(Outcome.SESSION_EXPIRED);
            assertThat(ask(identityOf(WRITER), transaction).getOutcome()).isEqualTo(Outcome.SESSION_EXPIRED);
        }
        assertThat(node.ring.isEmpty()).isTrue();

        ask(identityOf(WRITER), set(sessionOf(2)));
        assertThat(node.drainRing()).hasSize(1);
    }

    @Test
    void theMonitorCertificateUsesNoSessionEvenForAnEmptyTransaction() {
        assertThat(ask(Identity.MONITOR, transaction()).getOutcome()).isEqualTo(Outcome.SESSION_EXPIRED);
        assertThat(node.ring.isEmpty()).isTrue();
    }

    @Test
    void aFollowerThatIsCutOffSendsAUserElsewhereInsteadOfDenyingIt() {
        node.follow(4, -1);
        ClientReply reply = ask(identityOf(READER), set(1));
        assertThat(reply.getOutcome()).isEqualTo(Outcome.NOT_LEADER);
        assertThat(reply.getReason()).contains("may not write");
        assertThat(node.ring.isEmpty()).isTrue();
    }

    @Test
    void twoUpdatesOfOneMemberAreBothAudited() {
        GatewayClient client = connect(Identity.ROOT);
        for (int priority : new int[] {1, 2}) {
            node.gateway.onRequest(
                    client,
                    request()
                            .setMembers(MembersRequest.newBuilder()
                                    .setUpdate(MemberUpdate.newBuilder()
                                            .setNodeId(1)
                                            .setPriority(priority)))
                            .build());
        }
        assertThat(node.audit.lines)
                .containsExactly(
                        "allowed root MEMBERS update 1 priority=1", "allowed root MEMBERS update 1 priority=2");
    }

    @Test
    void onlyANodeMayForwardForAnotherCallerWhosePermissionsAreCheckedAgain() {
        assertThat(ask(Identity.NODE, forwarded(identityOf(READER))).getValue()).isEqualTo(utf8("secret"));
        assertThat(ask(Identity.NODE, forwarded(identityOf(OTHER))).getOutcome())
                .isEqualTo(Outcome.DENIED);
        assertThat(ask(Identity.NODE, forwarded(Identity.NOBODY)).getOutcome()).isEqualTo(Outcome.DENIED);
        assertThat(ask(Identity.NODE, forwarded(new Identity(Identity.Kind.USER, "reader", OTHER.getTokenHashes(0))))
                        .getOutcome())
                .isEqualTo(Outcome.DENIED);
        for (Identity poser : List.of(identityOf(OTHER), Identity.MONITOR, Identity.ROOT, Identity.PLAINTEXT)) {
            assertThat(ask(poser, forwarded(Identity.ROOT)).getReason())
                    .isEqualTo("only a node may send a request for another caller");
        }
    }

    @Test
    void onlyAMonitorLearnsTheRangeOfADeletionThatWaitsForTheDisksOfFollowers() {
        ClientRequest.Builder status = request().setStatus(StatusRequest.getDefaultInstance());
        node.rangeBeingDeleted = KeyInterval.ofPrefix(utf8("app/").toByteArray());
        assertThat(ask(Identity.MONITOR, status).getStatus().getTrouble()).isEmpty();

        node.published.setDisksFull(true);

        assertThat(ask(Identity.MONITOR, status).getStatus().getTrouble()).contains("deletion waits", "app/");
        assertThat(ask(identityOf(OTHER), status).getStatus().getTrouble())
                .contains("deletion waits")
                .doesNotContain("app");
    }

    @Test
    void aRefusedUseOfALeaseIsAuditedUnderItsUser() {
        TransactionRequest.Builder transaction = TransactionRequest.newBuilder()
                .setSession(2)
                .setNumber(1)
                .setLeaseUser("other")
                .addSteps(KeyStep.newBuilder().setKind(StepKind.DELETE).setKey(utf8(KEY)));
        // The etcd port forwards a revocation as root. Nobody else can have another user blamed.
        for (Identity caller : List.of(identityOf(WRITER), Identity.ROOT)) {
            ask(Identity.NODE, forwarded(caller).setTransaction(transaction));
            node.drainRing();
            node.replies.add(new Response.Denied(node.tickets.remove(), "no"));
            node.gateway.doWork();
        }
        assertThat(node.audit.lines)
                .containsExactly("refused user:writer TRANSACTION: no", "refused user:other TRANSACTION: no");
    }

    @Test
    void aValueIsNotSentIfItsReaderIsRemovedDuringTheRead() {
        node.onFind = () -> node.users = TestUsers.table(10, WRITER);
        assertThat(ask(identityOf(READER), ClientGatewayTest.get(1, KEY).toBuilder())
                        .getOutcome())
                .isEqualTo(Outcome.BUSY);
        node.users = TestUsers.ALL;
        assertThat(readsAtOnce(identityOf(READER))).isFalse();
    }

    @Test
    void anAdminWhoseRevocationMayBeInTheLogCannotTransferLeadership() {
        node.published.setLastUserIndex(11);
        assertThat(ask(identityOf(ADMIN), request().setTransfer(TransferRequest.getDefaultInstance()))
                        .getOutcome())
                .isEqualTo(Outcome.BUSY);
        assertThat(node.transfers).isEmpty();
    }

    @Test
    void aRepeatedAdministrativeRequestIsAuditedOnceAndWithoutTokenHashes() {
        GatewayClient client = connect(Identity.ROOT);
        ClientRequest put = request()
                .setUsers(UsersRequest.newBuilder()
                        .setName("writer")
                        .setBasedOn(5)
                        .setPut(WRITER))
                .build();
        node.gateway.onRequest(client, put);
        node.gateway.onRequest(client, put);
        node.gateway.onRequest(client, set(1).build());
        assertThat(node.audit.lines).containsExactly("allowed root USERS put writer write=app/ tokens=1 on version 5");
    }

    @Test
    void theConnectionsOfARemovedTokenAreClosedAndNoOthers() {
        List<String> closed = new ArrayList<>();
        node.gateway.access().onRevoked(identityOf(READER), () -> closed.add("token"));
        node.gateway
                .access()
                .onRevoked(identityOf(READER), () -> closed.add("gone already"))
                .cancel();
        node.gateway
                .access()
                .onRevoked(
                        new Identity(Identity.Kind.USER, "reader", ByteString.EMPTY), () -> closed.add("certificate"));

        node.users = TestUsers.table(10, READER.toBuilder().clearTokenHashes().build());
        node.gateway.doWork();
        assertThat(closed).containsExactly("token");

        node.users = Users.NONE;
        node.gateway.doWork();
        assertThat(closed).containsExactly("token", "certificate");
    }

    private GatewayClient connect(Identity identity) {
        connection = new GatewayFixture.FakeConnection();
        return node.gateway.connect(new Caller(Caller.Port.CLIENT, "127.0.0.1:1", identity), connection);
    }

    /** Returns the response that is given at once, or null. */
    private ClientReply ask(Identity identity, ClientRequest.Builder request) {
        // The tests pass session 1 as a placeholder for a session of the caller.
        if (identity.kind() == Identity.Kind.USER && node.users.of(identity) != null) {
            long own = sessionOf(node.users.of(identity).number());
            if (request.getSet().getSession() == 1) {
                request.getSetBuilder().setSession(own);
            } else if (request.getTransaction().getSession() == 1) {
                request.getTransactionBuilder().setSession(own);
            }
        }
        node.gateway.onRequest(connect(identity), request.build());
        return reply();
    }

    private ClientReply reply() {
        return connection.sent.isEmpty() ? null : connection.sent.get(0);
    }

    private static long sessionOf(int owner) {
        return SessionIds.of(owner, 4, 1);
    }

    private static ClientRequest.Builder request() {
        return ClientRequest.newBuilder().setId(1);
    }

    private static ClientRequest.Builder forwarded(Identity identity) {
        return ClientGatewayTest.get(1, KEY).toBuilder()
                .setCaller(ForwardedCallers.encode(new Caller(Caller.Port.HTTP, "", identity)));
    }

    private static ClientRequest.Builder set(long session) {
        return request()
                .setSet(SetRequest.newBuilder()
                        .setSession(session)
                        .setNumber(1)
                        .setKey(utf8(KEY))
                        .setValue(utf8("1")));
    }

    private static ClientRequest.Builder getMany(String... keys) {
        return request()
                .setGetMany(GetManyRequest.newBuilder()
                        .addAllKeys(
                                Stream.of(keys).map(ByteString::copyFromUtf8).toList()));
    }

    private static ClientRequest.Builder scan(KeySpan span) {
        return request().setScan(ScanRequest.newBuilder().setSpan(span));
    }

    private static ClientRequest.Builder watch(KeySpan span) {
        return request()
                .setWatch(WatchRequest.newBuilder()
                        .setSpan(span)
                        .setAfterIndex(10)
                        .setWaitMillis(1));
    }

    private static ClientRequest.Builder status(boolean withSlowWrites) {
        return request().setStatus(StatusRequest.newBuilder().setSlowWrites(withSlowWrites));
    }

    private static ClientRequest.Builder transaction(KeyStep.Builder... steps) {
        TransactionRequest.Builder transaction =
                TransactionRequest.newBuilder().setSession(1).setNumber(1);
        Stream.of(steps).forEach(transaction::addSteps);
        return request().setTransaction(transaction);
    }

    private static KeyStep.Builder step(StepKind kind, String key) {
        return KeyStep.newBuilder().setKind(kind).setKey(utf8(key));
    }

    private static KeyCondition.Builder present(String key) {
        return KeyCondition.newBuilder().setKey(utf8(key)).setPresent(true);
    }
}
