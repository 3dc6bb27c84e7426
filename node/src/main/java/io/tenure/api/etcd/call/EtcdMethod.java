package io.tenure.api.etcd.call;

import com.google.protobuf.Message;
import io.tenure.api.etcd.proto.AlarmRequest;
import io.tenure.api.etcd.proto.AuthenticateRequest;
import io.tenure.api.etcd.proto.CampaignRequest;
import io.tenure.api.etcd.proto.CompactionRequest;
import io.tenure.api.etcd.proto.DeleteRangeRequest;
import io.tenure.api.etcd.proto.EmptyRequest;
import io.tenure.api.etcd.proto.HashRequest;
import io.tenure.api.etcd.proto.HealthCheckRequest;
import io.tenure.api.etcd.proto.LeaderRequest;
import io.tenure.api.etcd.proto.LeaseGrantRequest;
import io.tenure.api.etcd.proto.LeaseId;
import io.tenure.api.etcd.proto.LeaseTimeToLiveRequest;
import io.tenure.api.etcd.proto.LockRequest;
import io.tenure.api.etcd.proto.MemberListRequest;
import io.tenure.api.etcd.proto.MemberRequest;
import io.tenure.api.etcd.proto.MoveLeaderRequest;
import io.tenure.api.etcd.proto.ProclaimRequest;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.ResignRequest;
import io.tenure.api.etcd.proto.TxnRequest;
import io.tenure.api.etcd.proto.UnlockRequest;
import io.tenure.api.etcd.proto.WatchRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The methods of etcd's API, with their paths in gRPC and in JSON. Methods that are refused alike share a constant. */
@SuppressWarnings("ImmutableEnumChecker") // Messages and these lists are immutable.
public enum EtcdMethod {
    RANGE(RangeRequest.getDefaultInstance(), "KV/Range", "kv/range"),
    RANGE_STREAM(RangeRequest.getDefaultInstance(), "KV/RangeStream", ""),
    PUT(PutRequest.getDefaultInstance(), "KV/Put", "kv/put"),
    DELETE_RANGE(DeleteRangeRequest.getDefaultInstance(), "KV/DeleteRange", "kv/deleterange"),
    TXN(TxnRequest.getDefaultInstance(), "KV/Txn", "kv/txn"),
    COMPACT(CompactionRequest.getDefaultInstance(), "KV/Compact", "kv/compaction"),
    WATCH(WatchRequest.getDefaultInstance(), "Watch/Watch", "watch"),
    LEASE_GRANT(LeaseGrantRequest.getDefaultInstance(), "Lease/LeaseGrant", "lease/grant"),
    LEASE_REVOKE(LeaseId.getDefaultInstance(), "Lease/LeaseRevoke", "lease/revoke kv/lease/revoke"),
    LEASE_KEEP_ALIVE(LeaseId.getDefaultInstance(), "Lease/LeaseKeepAlive", "lease/keepalive"),
    LEASE_TIME_TO_LIVE(
            LeaseTimeToLiveRequest.getDefaultInstance(),
            "Lease/LeaseTimeToLive",
            "lease/timetolive kv/lease/timetolive"),
    LEASE_LEASES(EmptyRequest.getDefaultInstance(), "Lease/LeaseLeases", "lease/leases kv/lease/leases"),
    MEMBER_LIST(MemberListRequest.getDefaultInstance(), "Cluster/MemberList", "cluster/member/list"),
    STATUS(EmptyRequest.getDefaultInstance(), "Maintenance/Status", "maintenance/status"),
    ALARM(AlarmRequest.getDefaultInstance(), "Maintenance/Alarm", "maintenance/alarm"),
    DEFRAGMENT(EmptyRequest.getDefaultInstance(), "Maintenance/Defragment", "maintenance/defragment"),
    AUTHENTICATE(AuthenticateRequest.getDefaultInstance(), "Auth/Authenticate", "auth/authenticate"),
    AUTH_STATUS(EmptyRequest.getDefaultInstance(), "Auth/AuthStatus", "auth/status"),
    LOCK(LockRequest.getDefaultInstance(), "Lock/Lock", "lock/lock"),
    UNLOCK(UnlockRequest.getDefaultInstance(), "Lock/Unlock", "lock/unlock"),
    CAMPAIGN(CampaignRequest.getDefaultInstance(), "Election/Campaign", "election/campaign"),
    PROCLAIM(ProclaimRequest.getDefaultInstance(), "Election/Proclaim", "election/proclaim"),
    LEADER(LeaderRequest.getDefaultInstance(), "Election/Leader", "election/leader"),
    OBSERVE(LeaderRequest.getDefaultInstance(), "Election/Observe", "election/observe"),
    RESIGN(ResignRequest.getDefaultInstance(), "Election/Resign", "election/resign"),
    SNAPSHOT(EmptyRequest.getDefaultInstance(), "Maintenance/Snapshot", "maintenance/snapshot"),
    HASH(
            HashRequest.getDefaultInstance(),
            "Maintenance/Hash Maintenance/HashKV",
            "maintenance/hash maintenance/hashkv"),
    MOVE_LEADER(MoveLeaderRequest.getDefaultInstance(), "Maintenance/MoveLeader", "maintenance/transfer-leadership"),
    HEALTH_CHECK(HealthCheckRequest.getDefaultInstance(), "Health/Check", ""),
    HEALTH_WATCH(HealthCheckRequest.getDefaultInstance(), "Health/Watch", ""),
    /** {@code GET /metrics}. Its response is a {@code StringValue} with the page. */
    METRICS(EmptyRequest.getDefaultInstance(), "", ""),
    DOWNGRADE(EmptyRequest.getDefaultInstance(), "Maintenance/Downgrade", "maintenance/downgrade"),
    MEMBER_ADD(EmptyRequest.getDefaultInstance(), "Cluster/MemberAdd", "cluster/member/add"),
    MEMBER_REMOVE(MemberRequest.getDefaultInstance(), "Cluster/MemberRemove", "cluster/member/remove"),
    MEMBER_UPDATE(MemberRequest.getDefaultInstance(), "Cluster/MemberUpdate", "cluster/member/update"),
    MEMBER_PROMOTE(MemberRequest.getDefaultInstance(), "Cluster/MemberPromote", "cluster/member/promote"),
    ADMINISTER_USERS(
            EmptyRequest.getDefaultInstance(),
            "Auth/AuthEnable Auth/AuthDisable Auth/UserAdd Auth/UserGet Auth/UserList Auth/UserDelete"
                    + " Auth/UserChangePassword Auth/UserGrantRole Auth/UserRevokeRole Auth/RoleAdd Auth/RoleGet"
                    + " Auth/RoleList Auth/RoleDelete Auth/RoleGrantPermission Auth/RoleRevokePermission",
            "auth/enable auth/disable auth/user/add auth/user/get auth/user/list auth/user/delete"
                    + " auth/user/changepw auth/user/grant auth/user/revoke auth/role/add auth/role/get"
                    + " auth/role/list auth/role/delete auth/role/grant auth/role/revoke");

    private static final Map<String, EtcdMethod> BY_GRPC_PATH = new HashMap<>();
    private static final Map<String, EtcdMethod> BY_JSON_PATH = new HashMap<>();

    static {
        for (EtcdMethod method : values()) {
            method.grpcNames.forEach(name -> BY_GRPC_PATH.put("/" + packageOf(name) + "." + name, method));
            for (String version : List.of("/v3/", "/v3beta/", "/v3alpha/")) {
                method.jsonNames.forEach(name -> BY_JSON_PATH.put(version + name, method));
            }
        }
    }

    private final Message request;
    private final List<String> grpcNames;
    private final List<String> jsonNames;

    EtcdMethod(Message request, String grpcNames, String jsonNames) {
        this.request = request;
        this.grpcNames = wordsOf(grpcNames);
        this.jsonNames = wordsOf(jsonNames);
    }

    private static List<String> wordsOf(String text) {
        return text.isEmpty() ? List.of() : List.of(text.split(" "));
    }

    private static String packageOf(String name) {
        return switch (name.substring(0, name.indexOf('/'))) {
            case "Lock" -> "v3lockpb";
            case "Election" -> "v3electionpb";
            case "Health" -> "grpc.health.v1";
            default -> "etcdserverpb";
        };
    }

    /** The first of its names in gRPC, such as {@code etcdserverpb.KV/Range}. */
    public Optional<String> grpcName() {
        return grpcNames.stream().findFirst().map(name -> packageOf(name) + "." + name);
    }

    /** Returns the method of a path such as {@code /etcdserverpb.KV/Range}, or null. */
    public static EtcdMethod ofGrpcPath(String path) {
        return BY_GRPC_PATH.get(path);
    }

    /** Returns the method of a path such as {@code /v3/kv/range}, or null. */
    public static EtcdMethod ofJsonPath(String path) {
        return BY_JSON_PATH.get(path);
    }

    /** An empty message of the type of the method's requests. */
    public Message request() {
        return request;
    }

    public boolean streamsRequests() {
        return this == WATCH || this == LEASE_KEEP_ALIVE;
    }

    public boolean streamsResponses() {
        return streamsRequests() || this == OBSERVE || this == HEALTH_WATCH || this == SNAPSHOT || this == RANGE_STREAM;
    }
}
