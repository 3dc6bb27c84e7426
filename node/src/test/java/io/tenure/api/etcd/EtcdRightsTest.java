package io.tenure.api.etcd;

import static io.tenure.api.etcd.service.EtcdMessages.all;
import static io.tenure.api.etcd.service.EtcdMessages.bytes;
import static io.tenure.api.etcd.service.EtcdMessages.compact;
import static io.tenure.api.etcd.service.EtcdMessages.delete;
import static io.tenure.api.etcd.service.EtcdMessages.get;
import static io.tenure.api.etcd.service.EtcdMessages.grant;
import static io.tenure.api.etcd.service.EtcdMessages.lease;
import static io.tenure.api.etcd.service.EtcdMessages.op;
import static io.tenure.api.etcd.service.EtcdMessages.put;
import static io.tenure.api.etcd.service.EtcdMessages.range;
import static io.tenure.api.etcd.service.EtcdMessages.txn;
import static io.tenure.api.etcd.service.EtcdMessages.version;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import io.tenure.api.SecuredPorts;
import io.tenure.api.SecuredPorts.Need;
import io.tenure.api.SecuredPorts.Visitor;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.client.CallOptions;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.GrpcException;
import io.tenure.api.etcd.client.GrpcStream;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.AlarmRequest;
import io.tenure.api.etcd.proto.AuthenticateRequest;
import io.tenure.api.etcd.proto.CampaignRequest;
import io.tenure.api.etcd.proto.EmptyRequest;
import io.tenure.api.etcd.proto.HashRequest;
import io.tenure.api.etcd.proto.HeaderResponse;
import io.tenure.api.etcd.proto.HealthCheckRequest;
import io.tenure.api.etcd.proto.LeaderKey;
import io.tenure.api.etcd.proto.LeaderRequest;
import io.tenure.api.etcd.proto.LeaseResponse;
import io.tenure.api.etcd.proto.LeaseTimeToLiveRequest;
import io.tenure.api.etcd.proto.LockRequest;
import io.tenure.api.etcd.proto.MemberListRequest;
import io.tenure.api.etcd.proto.MoveLeaderRequest;
import io.tenure.api.etcd.proto.ProclaimRequest;
import io.tenure.api.etcd.proto.ResignRequest;
import io.tenure.api.etcd.proto.UnlockRequest;
import io.tenure.api.etcd.proto.WatchCreateRequest;
import io.tenure.api.etcd.proto.WatchRequest;
import io.tenure.api.etcd.proto.WatchResponse;
import io.tenure.client.KeyRange;
import io.tenure.client.recipes.FencedLock;
import io.tenure.client.recipes.HeldKey;
import io.tenure.client.recipes.KeepAlive;
import io.tenure.protocol.EtcdMemberIds;
import io.tenure.protocol.tls.TlsFiles;
import io.tenure.server.SecuredCluster;
import io.tenure.transport.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every method of the etcd port as every kind of caller, on a follower and on the leader of a secured cluster. */
@Tag("full")
final class EtcdRightsTest {
    private static final String DENIED = "etcdserver: permission denied";
    private static final long ROOTS_LEASE = 7;
    private static final long APPS_LEASE = 9;

    private record Use(Need need, Rpc<Message, ? extends Message> rpc, Message request) {}

    @TempDir
    private static Path directory;

    private static SecuredPorts secured;
    private static int leader;
    private static int follower;

    @BeforeAll
    static void start() throws IOException {
        secured = new SecuredPorts(new SecuredCluster(directory, 3, "", "", true));
        secured.addVisitors();
        leader = secured.cluster().leader();
        follower = (leader + 1) % 3;
    }

    @AfterAll
    static void stop() {
        secured.close();
    }

    private static Use use(Need need, Rpc<?, ? extends Message> rpc, Message.Builder request) {
        return new Use(need, new Rpc<>(rpc.path(), rpc.responses()), request.build());
    }

    private static List<Use> refusedToAll(String name) {
        Rpc<Message, HeaderResponse> rpc = Rpc.of("/etcdserverpb." + name, HeaderResponse.parser());
        return List.of(use(Need.IDENTITY, rpc, EmptyRequest.newBuilder()));
    }

    /** The switch has no default, so a new method does not compile until this test covers it. */
    private static List<Use> uses(EtcdMethod method) {
        EmptyRequest.Builder empty = EmptyRequest.newBuilder();
        LeaderKey.Builder won = LeaderKey.newBuilder().setKey(bytes("app/e/1")).setRev(1);
        LeaderRequest.Builder election = LeaderRequest.newBuilder().setName(bytes("app"));
        return switch (method) {
            case RANGE -> ranges(Rpc.RANGE);
            case RANGE_STREAM -> ranges(Rpc.RANGE_STREAM);
            case PUT ->
                List.of(
                        use(Need.WRITE, Rpc.PUT, put("app/t", "v")),
                        use(
                                Need.WRITE,
                                Rpc.PUT,
                                put("app/k", "").setPrevKv(true).setIgnoreValue(true)));
            case DELETE_RANGE -> deletions();
            case TXN -> transactions();
            case COMPACT -> List.of(use(Need.WRITE_ALL, Rpc.COMPACT, compact(1)));
            case WATCH ->
                List.of(
                        use(Need.READ, Rpc.WATCH, watch("app/k", "")),
                        use(Need.READ, Rpc.WATCH, watch("app/", "app0")),
                        use(Need.READ_ALL, Rpc.WATCH, watch("", "\0")));
            case LEASE_GRANT -> List.of(use(Need.SOME_WRITES, Rpc.LEASE_GRANT, grant(0, 600)));
            case LEASE_KEEP_ALIVE -> List.of(use(Need.ADMIN, Rpc.LEASE_KEEP_ALIVE, lease(ROOTS_LEASE)));
            case LEASE_REVOKE -> List.of(use(Need.ADMIN, Rpc.LEASE_REVOKE, lease(ROOTS_LEASE + 1)));
            case LEASE_TIME_TO_LIVE ->
                List.of(use(
                        Need.ADMIN,
                        Rpc.LEASE_TIME_TO_LIVE,
                        LeaseTimeToLiveRequest.newBuilder().setID(ROOTS_LEASE).setKeys(true)));
            case LEASE_LEASES -> List.of(use(Need.IDENTITY, Rpc.LEASE_LEASES, empty));
            case MEMBER_LIST -> List.of(use(Need.NOTHING, Rpc.MEMBER_LIST, MemberListRequest.newBuilder()));
            case STATUS -> List.of(use(Need.IDENTITY, Rpc.STATUS, empty));
            case ALARM -> List.of(use(Need.IDENTITY, Rpc.ALARM, AlarmRequest.newBuilder()));
            case DEFRAGMENT -> List.of(use(Need.IDENTITY, Rpc.DEFRAGMENT, empty));
            case AUTHENTICATE -> List.of(use(Need.NOTHING, Rpc.AUTHENTICATE, login(Visitor.READER.user()).toBuilder()));
            case LOCK ->
                List.of(use(
                        Need.WRITE,
                        Rpc.LOCK,
                        LockRequest.newBuilder().setName(bytes("app/l")).setLease(APPS_LEASE)));
            case UNLOCK ->
                List.of(use(Need.WRITE, Rpc.UNLOCK, UnlockRequest.newBuilder().setKey(bytes("app/l/9"))));
            case CAMPAIGN ->
                List.of(use(
                        Need.WRITE,
                        Rpc.CAMPAIGN,
                        CampaignRequest.newBuilder().setName(bytes("app/e")).setLease(APPS_LEASE)));
            case PROCLAIM ->
                List.of(use(
                        Need.WRITE, Rpc.PROCLAIM, ProclaimRequest.newBuilder().setLeader(won)));
            case RESIGN ->
                List.of(use(Need.WRITE, Rpc.RESIGN, ResignRequest.newBuilder().setLeader(won)));
            case LEADER -> List.of(use(Need.READ, Rpc.LEADER, election));
            case OBSERVE -> List.of(use(Need.READ, Rpc.OBSERVE, election));
            case SNAPSHOT -> List.of(use(Need.ADMIN, Rpc.SNAPSHOT, empty));
            case HASH -> List.of(use(Need.ADMIN, Rpc.HASH, HashRequest.newBuilder()));
            case MOVE_LEADER -> List.of(use(Need.ADMIN, Rpc.MOVE_LEADER, moveTo(leader)));
            case AUTH_STATUS -> List.of(use(Need.NOTHING, Rpc.AUTH_STATUS, empty));
            case HEALTH_CHECK -> List.of(use(Need.NOTHING, Rpc.HEALTH_CHECK, HealthCheckRequest.newBuilder()));
            case HEALTH_WATCH -> List.of(use(Need.NOTHING, Rpc.HEALTH_WATCH, HealthCheckRequest.newBuilder()));
            case METRICS -> List.of(); // It is not gRPC, so OperatorsTest has its rights.
            case DOWNGRADE -> refusedToAll("Maintenance/Downgrade");
            case MEMBER_ADD -> refusedToAll("Cluster/MemberAdd");
            case MEMBER_REMOVE -> refusedToAll("Cluster/MemberRemove");
            case MEMBER_UPDATE -> refusedToAll("Cluster/MemberUpdate");
            case MEMBER_PROMOTE -> refusedToAll("Cluster/MemberPromote");
            case ADMINISTER_USERS -> refusedToAll("Auth/UserList");
        };
    }

    private static MoveLeaderRequest.Builder moveTo(int node) {
        return MoveLeaderRequest.newBuilder().setTargetID(EtcdMemberIds.of(node));
    }

    private static List<Use> deletions() {
        return List.of(
                use(Need.WRITE, Rpc.DELETE_RANGE, delete("app/t", "").setPrevKv(true)),
                use(Need.WRITE, Rpc.DELETE_RANGE, delete("app/s", "app/t").setPrevKv(true)),
                use(Need.WRITE_ALL, Rpc.DELETE_RANGE, delete("free/x", "\0")));
    }

    private static List<Use> ranges(Rpc<?, ? extends Message> rpc) {
        return List.of(
                use(Need.READ, rpc, get("app/k")),
                use(Need.READ, rpc, range("app/", "app0").setSerializable(true)),
                use(Need.READ, rpc, range("app/", "app0").setCountOnly(true)),
                use(Need.READ_ALL, rpc, range("app/", "app1")),
                use(Need.READ_ALL, rpc, range("free/", "\0").setKeysOnly(true)),
                use(Need.READ_ALL, rpc, all()));
    }

    private static List<Use> transactions() {
        return List.of(
                use(Need.READ, Rpc.TXN, txn().addCompare(version("app/k", 1))),
                use(Need.READ, Rpc.TXN, txn().addFailure(op(txn(get("app/k"))))),
                use(Need.READ, Rpc.TXN, txn(txn().addCompare(version("app/k", 1)))),
                use(Need.READ_ALL, Rpc.TXN, txn().addCompare(version("app/", 1).setRangeEnd(bytes("b")))),
                use(Need.WRITE, Rpc.TXN, txn(put("app/t", "v"), get("app/k"))),
                use(
                        Need.WRITE,
                        Rpc.TXN,
                        txn(put("app/t", "v")).addCompare(version("app/z", 0).setRangeEnd(bytes("app/a")))),
                use(Need.WRITE, Rpc.TXN, txn().addFailure(op(put("app/t", "v")))),
                use(Need.WRITE, Rpc.TXN, txn().addFailure(op(txn(delete("app/a", "app/b"))))),
                use(Need.WRITE_ALL, Rpc.TXN, txn(put("app/t", "v"), get("zoo"))));
    }

    private static WatchRequest.Builder watch(String key, String end) {
        return WatchRequest.newBuilder()
                .setCreateRequest(
                        WatchCreateRequest.newBuilder().setKey(bytes(key)).setRangeEnd(bytes(end)));
    }

    private static AuthenticateRequest login(String name) {
        return AuthenticateRequest.newBuilder()
                .setName(name)
                .setPassword(secured.token(Visitor.READER))
                .build();
    }

    private static GrpcClient connect(Visitor visitor, int node) {
        SecuredCluster cluster = secured.cluster();
        TlsFiles files = switch (visitor) {
            case ROOT -> cluster.root();
            case MONITOR -> cluster.certificates().monitor();
            default -> cluster.certificates().anonymous();
        };
        return cluster.connectEtcd(node, files);
    }

    private static CallOptions with(String token) {
        CallOptions options = CallOptions.NONE.withTimeout(Await.TIMEOUT);
        return token == null ? options : options.with("token", token);
    }

    /** Returns the first response, or the error. */
    private static String ask(GrpcClient client, String token, Use use) throws Exception {
        try (GrpcStream<Message, ? extends Message> call = client.open(use.rpc(), with(token))) {
            call.sendLast(use.request());
            Message response = call.next(Await.TIMEOUT);
            // A renewal is refused without an error, which would end the other renewals of its stream.
            return response instanceof LeaseResponse lease && lease.getTTL() == 0 ? DENIED : "OK " + response;
        } catch (GrpcException e) {
            return e.code() + " " + e.getMessage();
        }
    }

    private static void prepare() throws Exception {
        secured.storeSecrets();
        try (GrpcClient root = connect(Visitor.ROOT, leader)) {
            for (long id : List.of(ROOTS_LEASE, ROOTS_LEASE + 1, APPS_LEASE)) {
                assertThat(ask(root, null, use(Need.ADMIN, Rpc.LEASE_GRANT, grant(id, 600))))
                        .containsAnyOf("OK", "already exists");
            }
            assertThat(ask(
                            root,
                            null,
                            use(Need.ADMIN, Rpc.PUT, put("app/leased", "v").setLease(APPS_LEASE))))
                    .startsWith("OK");
        }
    }

    @ParameterizedTest
    @EnumSource
    void everyMethodNeedsItsRights(Visitor visitor) throws Exception {
        List<Use> all = Stream.of(EtcdMethod.values())
                .flatMap(each -> uses(each).stream())
                .toList();
        for (int node : List.of(follower, leader)) {
            prepare();
            List<String> before = secured.contents();
            try (GrpcClient client = connect(visitor, node)) {
                for (Use use :
                        all.stream().filter(each -> !visitor.has(each.need())).toList()) {
                    assertThat(ask(client, secured.token(visitor), use))
                            .as("%s", use)
                            .contains(visitor == Visitor.NOBODY ? "etcdserver: user name is empty" : DENIED)
                            .doesNotContain("secret");
                }
                assertThat(secured.contents()).isEqualTo(before);
                for (Use use :
                        all.stream().filter(each -> visitor.has(each.need())).toList()) {
                    assertThat(ask(client, secured.token(visitor), use))
                            .as("%s", use)
                            .matches("(?s)(OK|UNIMPLEMENTED) .*|.*(not leader|has been compacted)")
                            .doesNotContain("cancel_reason");
                }
            }
        }
    }

    @Test
    void aWaiterForTheSdksLockIsNoContenderOfAnElectionWithTheSameName() throws Exception {
        Use whoLeads = use(Need.READ, Rpc.LEADER, LeaderRequest.newBuilder().setName(bytes("shared")));
        try (GrpcClient root = connect(Visitor.ROOT, follower);
                KeepAlive keepAlive = new KeepAlive(secured.root(), Duration.ofMinutes(5))) {
            FencedLock lock = new FencedLock(keepAlive, "shared", "sdk");
            HeldKey first = lock.tryAcquire().orElseThrow();
            FutureTask<Optional<HeldKey>> second = new FutureTask<>(() -> lock.acquire(Await.TIMEOUT));
            new Thread(second).start();
            Await.until("the waiter", () -> secured.root().count(KeyRange.prefix("shared")) == 2);

            String response = ask(root, null, whoLeads);
            first.close();

            assertThat(second.get()).isPresent();
            assertThat(response).endsWith("election: no leader");
        }
    }

    @Test
    void aPasswordIsTheUsersOwnTokenAndCountsOnlyForItsCall() throws Exception {
        Use read = uses(EtcdMethod.RANGE).get(0);
        try (GrpcClient client = connect(Visitor.NOBODY, follower)) {
            assertThatThrownBy(() -> client.await(Rpc.AUTHENTICATE, login(Visitor.ADMIN.user())))
                    .hasMessage("etcdserver: authentication failed, invalid user ID or password");
            String token =
                    client.await(Rpc.AUTHENTICATE, login(Visitor.READER.user())).getToken();
            assertThat(ask(client, token, read)).startsWith("OK");
            assertThat(ask(client, null, read)).isEqualTo("INVALID_ARGUMENT etcdserver: user name is empty");
            assertThat(ask(client, "old.12", read)).isEqualTo("UNAUTHENTICATED etcdserver: invalid auth token");
            assertThat(client.await(Rpc.RANGE, get("app/x").build(), with(null).with("authorization", token))
                            .getCount())
                    .isZero();
        }
    }

    @Test
    void aPasswordMayEndWithTheLineBreakOfItsTokenFile() throws Exception {
        AuthenticateRequest exact = login(Visitor.READER.user());
        try (GrpcClient client = connect(Visitor.NOBODY, follower)) {
            AuthenticateRequest asInFile =
                    exact.toBuilder().setPassword(exact.getPassword() + "\r\n").build();
            assertThat(client.await(Rpc.AUTHENTICATE, asInFile).getToken()).isEqualTo(exact.getPassword());
        }
    }

    @Test
    void aCertificateNamesItsUser() throws Exception {
        Use write = use(Need.WRITE, Rpc.PUT, put("carl/k", "v"));
        try (GrpcClient client = secured.cluster()
                .connectEtcd(follower, secured.cluster().certificates().user("carl"))) {
            assertThat(ask(client, null, write)).contains(DENIED);
            secured.addUser("carl", "carl/");
            assertThat(ask(client, null, write)).startsWith("OK");
            assertThat(ask(client, null, uses(EtcdMethod.RANGE).get(0))).contains(DENIED);
        }
    }

    @Test
    void removingATokenEndsItsWatchesAndConnections() throws Exception {
        String token = secured.addUser("dora", "dora/");
        try (GrpcClient client = connect(Visitor.NOBODY, follower);
                GrpcStream<WatchRequest, WatchResponse> own = client.open(Rpc.WATCH, with(token));
                GrpcClient shared = connect(Visitor.ROOT, follower);
                GrpcStream<WatchRequest, WatchResponse> roots = shared.open(Rpc.WATCH, with(null))) {
            for (GrpcStream<WatchRequest, WatchResponse> stream : List.of(own, roots)) {
                stream.send(watch("dora/k", "").build());
                assertThat(stream.next(Await.TIMEOUT).getCreated()).isTrue();
            }
            shared.await(Rpc.RANGE, get("dora/k").build(), with(token));

            secured.removeToken("dora");

            assertThatThrownBy(() -> own.next(Await.TIMEOUT)).isInstanceOf(GrpcException.class);
            assertThatThrownBy(() -> roots.next(Await.TIMEOUT)).hasMessage("etcdserver: server stopped");
            assertThat(ask(client, token, uses(EtcdMethod.STATUS).get(0))).endsWith("invalid auth token");
        }
    }
}
