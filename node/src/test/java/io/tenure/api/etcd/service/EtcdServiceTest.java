package io.tenure.api.etcd.service;

import static io.tenure.api.etcd.service.EtcdMessages.get;
import static io.tenure.api.etcd.service.EtcdMessages.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.proto.ClusterMember;
import io.tenure.api.etcd.proto.EmptyRequest;
import io.tenure.api.etcd.proto.HealthCheckRequest;
import io.tenure.api.etcd.proto.HealthCheckResponse;
import io.tenure.api.etcd.proto.HealthCheckResponse.ServingStatus;
import io.tenure.api.etcd.proto.LockRequest;
import io.tenure.api.etcd.proto.MemberListRequest;
import io.tenure.api.etcd.proto.MemberListResponse;
import io.tenure.api.etcd.proto.MemberRequest;
import io.tenure.api.etcd.proto.StatusResponse;
import io.tenure.model.request.Reply;
import io.tenure.protocol.EtcdMemberIds;
import io.tenure.storage.entry.Format;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class EtcdServiceTest {
    private static final String NO_LEADER = "UNAVAILABLE etcdserver: no leader";
    private static final String BEHIND = "UNAVAILABLE etcdserver: this node is behind the leader; try another endpoint";
    private static final String CUT_OFF =
            "sent away: etcdserver: this node cannot reach a leader; try another endpoint";

    private final ScriptedNode node = new ScriptedNode();

    private RecordedCall openWithLeader(EtcdMethod method) {
        RecordedCall call = new RecordedCall(node);
        call.needsLeader = true;
        return node.open(method, call);
    }

    @Test
    void everyCallCanBeRetriedUntilTheClusterHasConverted() {
        ScriptedNode old = new ScriptedNode(1 << 20, 5);

        for (EtcdMethod method : EnumSet.complementOf(
                EnumSet.of(EtcdMethod.HEALTH_CHECK, EtcdMethod.HEALTH_WATCH, EtcdMethod.METRICS))) {
            assertThat(old.call(method, method.request().toBuilder()).end())
                    .isEqualTo("UNAVAILABLE etcdserver: the cluster is starting or being upgraded; try again");
        }
        old.upgrade(Format.LATEST);
        old.run();
        assertThat(old.call(EtcdMethod.PUT, put("a", "v")).end()).isEqualTo("OK ");
    }

    @Test
    void theServiceIsReadyOnlyAfterABarrier() {
        List<Long> readyAt = new ArrayList<>();
        node.lags = true;
        long last = node.write("v", "a");

        new EtcdService(node, new MetricsPage(false, () -> ""))
                .start(() -> readyAt.add(node.store().appliedIndex()));
        node.pass(5_000);
        node.lags = false;
        node.pass(200);

        assertThat(readyAt).containsExactly(last);
    }

    @Test
    void aNodeThatIsOutOfSyncForFiveSecondsSendsItsReadersAway() {
        RecordedCall watch = node.open(EtcdMethod.WATCH);
        RecordedCall renewals = node.open(EtcdMethod.LEASE_KEEP_ALIVE);
        node.isInSync = false;
        node.pass(4_900);
        assertThat(node.service.whyUnhealthy(true)).isEmpty();

        node.pass(200);

        assertThat(node.service.whyUnhealthy(false)).contains("behind the leader");
        assertThat(watch.end()).isEqualTo(BEHIND);
        assertThat(renewals.isOpen()).isTrue();
        assertThat(List.of(
                        node.call(EtcdMethod.RANGE, get("a").setSerializable(true)),
                        node.call(EtcdMethod.PUT, put("a", "v"))))
                .extracting(RecordedCall::end)
                .containsOnly(BEHIND.replace("UNAVAILABLE", "sent away:"));
        node.isInSync = true;
        node.pass(100);
        assertThat(node.call(EtcdMethod.RANGE, get("a").setSerializable(true)).end())
                .isEqualTo("OK ");
    }

    @Test
    void grpcsHealthServiceReportsEachChangeAndNeedsNoLeader() {
        RecordedCall watch = node.call(EtcdMethod.HEALTH_WATCH, HealthCheckRequest.newBuilder());
        node.isInSync = false;
        node.pass(7_000);
        node.isInSync = true;
        node.leader = Reply.NO_LEADER;
        node.pass(4_000);

        assertThat(watch.take(HealthCheckResponse.class))
                .extracting(HealthCheckResponse::getStatus)
                .containsExactly(ServingStatus.SERVING, ServingStatus.NOT_SERVING, ServingStatus.SERVING);
        assertThat(node.call(EtcdMethod.HEALTH_CHECK, HealthCheckRequest.newBuilder())
                        .response(HealthCheckResponse.class)
                        .getStatus())
                .isEqualTo(ServingStatus.SERVING);
        assertThat(node.call(
                                EtcdMethod.HEALTH_CHECK,
                                HealthCheckRequest.newBuilder().setService("other"))
                        .end())
                .startsWith("NOT_FOUND");
        assertThat(node.call(EtcdMethod.METRICS, EtcdMethod.METRICS.request().toBuilder())
                        .end())
                .isEqualTo("OK ");
    }

    @Test
    void aNodeIsBehindWhileItLoadsASnapshot() {
        RecordedCall watch = node.open(EtcdMethod.WATCH);
        node.lags = true;

        node.store().startLoad();
        node.pass(100);

        assertThat(watch.end()).isEqualTo(BEHIND);
    }

    @Test
    void onlyThreeSecondsWithoutALeaderFailTheCallsThatNeedOne() {
        node.leader = Reply.NO_LEADER;
        node.isInSync = false;
        node.pass(2_900);
        assertThat(openWithLeader(EtcdMethod.RANGE).request(get("a")).end()).isEqualTo(CUT_OFF);
        assertThat(node.service.whyUnhealthy(true)).contains("cannot reach a leader");

        node.pass(200);

        assertThat(node.service.whyUnhealthy(true)).isEqualTo("etcdserver: no leader");
        assertThat(node.service.whyUnhealthy(false)).isEmpty();
        for (EtcdMethod method : List.of(EtcdMethod.RANGE, EtcdMethod.WATCH, EtcdMethod.LEASE_KEEP_ALIVE)) {
            assertThat(openWithLeader(method)
                            .request(method.request().toBuilder())
                            .end())
                    .isEqualTo(NO_LEADER);
        }
    }

    @Test
    void twoSecondsWithoutALeaderEndRenewalsAndTheStreamsThatAskedForOne() {
        List<RecordedCall> streams = List.of(openWithLeader(EtcdMethod.WATCH), node.open(EtcdMethod.LEASE_KEEP_ALIVE));
        node.leader = Reply.NO_LEADER;

        node.pass(1_900);
        assertThat(streams).allMatch(RecordedCall::isOpen);
        assertThat(node.service.whyUnhealthy(true)).isEmpty();

        node.pass(200);
        assertThat(streams).extracting(RecordedCall::end).containsOnly(CUT_OFF.replace("sent away:", "UNAVAILABLE"));
    }

    @Test
    void otherWatchesAndLockCallsEndOnlyAfterHalfAMinuteWithoutALeader() {
        node.write("held", "L/1");
        List<RecordedCall> streams = List.of(
                node.open(EtcdMethod.WATCH),
                node.call(EtcdMethod.LOCK, LockRequest.newBuilder().setName(EtcdMessages.bytes("L"))));
        node.leader = Reply.NO_LEADER;
        node.isInSync = false;

        node.pass(29_900);
        assertThat(streams).allMatch(RecordedCall::isOpen);

        node.pass(200);
        assertThat(streams).extracting(RecordedCall::end).containsOnly(CUT_OFF.replace("sent away:", "UNAVAILABLE"));
    }

    @Test
    void aNodeThatIsCutOffServesOnlyWhatNeedsNoOtherNode() {
        long last = node.write("v", "a");
        node.leader = Reply.NO_LEADER;
        node.pass(2_100);

        assertThat(List.of(
                        node.call(EtcdMethod.PUT, put("a", "w")),
                        node.call(EtcdMethod.RANGE, get("a")),
                        node.call(EtcdMethod.WATCH, EtcdMethod.WATCH.request().toBuilder()),
                        node.call(
                                EtcdMethod.MEMBER_LIST,
                                MemberListRequest.newBuilder().setLinearizable(true))))
                .extracting(RecordedCall::end)
                .containsOnly(CUT_OFF);
        assertThat(node.lastIndex()).as("the client repeats the write").isEqualTo(last);
        assertThat(List.of(
                        node.call(EtcdMethod.STATUS, EmptyRequest.newBuilder()),
                        node.call(EtcdMethod.RANGE, get("a").setSerializable(true)),
                        node.call(EtcdMethod.MEMBER_LIST, MemberListRequest.newBuilder())))
                .extracting(RecordedCall::end)
                .containsOnly("OK ");

        node.leader = 0;
        node.pass(100);
        assertThat(node.call(EtcdMethod.PUT, put("a", "w")).end()).isEqualTo("OK ");
    }

    @Test
    void aMembersIdEndsWithThatOfItsNodeAndTermsCountFromOne() {
        StatusResponse status =
                node.call(EtcdMethod.STATUS, EmptyRequest.newBuilder()).response(StatusResponse.class);
        List<ClusterMember> members = node.call(
                        EtcdMethod.MEMBER_LIST, MemberListRequest.newBuilder().setLinearizable(true))
                .response(MemberListResponse.class)
                .getMembersList();

        assertThat(List.of(status.getLeader(), status.getRaftTerm())).containsExactly(0xe7cd0000L, 2L);
        assertThat(members).extracting(ClusterMember::getID).containsExactly(0xe7cd0000L, 0xe7cd0001L);
        assertThat(EtcdMemberIds.of(12)).isEqualTo(0xe7cd0012L);
        assertThat(members).extracting(ClusterMember::getClientURLsCount).containsExactly(0, 1);
    }

    @Test
    void theStatusHasTheFieldsOfItsVersion() {
        StatusResponse status =
                node.call(EtcdMethod.STATUS, EmptyRequest.newBuilder()).response(StatusResponse.class);

        assertThat(List.of(status.getVersion(), status.getStorageVersion())).containsOnly("3.7.0");
        assertThat(status.getDbSizeQuota()).isEqualTo(ScriptedNode.LEAST_DATA_BYTES_MAX);
        assertThat(status.hasDowngradeInfo()).isTrue();
        assertThat(status.getDowngradeInfo().getEnabled()).isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        MEMBER_REMOVE  | e7cd0001 | tenure://a:1      | for node-1, run "kv members remove 1"
        MEMBER_PROMOTE | e7cd0000 | tenure://a:1      | for node-0, run "kv members add 0"
        MEMBER_UPDATE  | e7cd0001 | tenure://[::1]:71 | "kv members update 1 --peer [::1]:71"
        MEMBER_UPDATE  | e7cd0001 | http://a b:1      | "kv members update 1 --peer HOST:PORT"
        MEMBER_REMOVE  | 1        | tenure://a:1      | no member has the ID 1, so run "kv members" to list them
        MEMBER_REMOVE  | e7cd0002 | tenure://a:1      | no member has the ID e7cd0002, so run "kv members" to list them
        """)
    void aRefusedChangeOfAMemberHasTheExactCommand(EtcdMethod method, String id, String url, String advice) {
        MemberRequest.Builder request =
                MemberRequest.newBuilder().setID(Long.parseLong(id, 16)).addPeerURLs(url);

        assertThat(node.call(method, request).end()).startsWith("UNIMPLEMENTED").endsWith(advice);
    }

    @Test
    void refusalsNameTheCommandThatDoesTheJob() {
        Function<String, String> end = path -> {
            EtcdMethod method = EtcdMethod.ofGrpcPath("/etcdserverpb." + path);
            return node.call(method, method.request().toBuilder()).end();
        };

        assertThat(end.apply("Cluster/MemberAdd"))
                .startsWith("UNIMPLEMENTED")
                .contains("tenure join --conf FILE --cluster n0:7100 ", "kv members add");
        assertThat(end.apply("Auth/RoleAdd")).contains("kv user");
        assertThat(end.apply("Auth/Authenticate"))
                .isEqualTo("FAILED_PRECONDITION etcdserver: authentication is not enabled");
        assertThat(List.of(end.apply("Maintenance/Alarm"), end.apply("Maintenance/Defragment")))
                .containsOnly("OK ");
    }
}
