package io.tenure.api.etcd.client;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.netty.util.AsciiString;
import io.tenure.api.etcd.proto.AlarmRequest;
import io.tenure.api.etcd.proto.AlarmResponse;
import io.tenure.api.etcd.proto.AuthStatusResponse;
import io.tenure.api.etcd.proto.AuthenticateRequest;
import io.tenure.api.etcd.proto.AuthenticateResponse;
import io.tenure.api.etcd.proto.CampaignRequest;
import io.tenure.api.etcd.proto.CampaignResponse;
import io.tenure.api.etcd.proto.CompactionRequest;
import io.tenure.api.etcd.proto.DeleteRangeRequest;
import io.tenure.api.etcd.proto.DeleteRangeResponse;
import io.tenure.api.etcd.proto.EmptyRequest;
import io.tenure.api.etcd.proto.HashRequest;
import io.tenure.api.etcd.proto.HashResponse;
import io.tenure.api.etcd.proto.HeaderResponse;
import io.tenure.api.etcd.proto.HealthCheckRequest;
import io.tenure.api.etcd.proto.HealthCheckResponse;
import io.tenure.api.etcd.proto.LeaderRequest;
import io.tenure.api.etcd.proto.LeaderResponse;
import io.tenure.api.etcd.proto.LeaseGrantRequest;
import io.tenure.api.etcd.proto.LeaseId;
import io.tenure.api.etcd.proto.LeaseLeasesResponse;
import io.tenure.api.etcd.proto.LeaseResponse;
import io.tenure.api.etcd.proto.LeaseTimeToLiveRequest;
import io.tenure.api.etcd.proto.LeaseTimeToLiveResponse;
import io.tenure.api.etcd.proto.LockRequest;
import io.tenure.api.etcd.proto.LockResponse;
import io.tenure.api.etcd.proto.MemberListRequest;
import io.tenure.api.etcd.proto.MemberListResponse;
import io.tenure.api.etcd.proto.MoveLeaderRequest;
import io.tenure.api.etcd.proto.ProclaimRequest;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.api.etcd.proto.PutResponse;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.RangeResponse;
import io.tenure.api.etcd.proto.RangeStreamResponse;
import io.tenure.api.etcd.proto.ResignRequest;
import io.tenure.api.etcd.proto.SnapshotResponse;
import io.tenure.api.etcd.proto.StatusResponse;
import io.tenure.api.etcd.proto.TxnRequest;
import io.tenure.api.etcd.proto.TxnResponse;
import io.tenure.api.etcd.proto.UnlockRequest;
import io.tenure.api.etcd.proto.WatchRequest;
import io.tenure.api.etcd.proto.WatchResponse;

/** A method of a gRPC service, with requests of type Q and responses of type R. */
@SuppressWarnings("UnusedTypeParameter") // Q lets the compiler check the requests of a call.
public record Rpc<Q extends MessageLite, R>(AsciiString path, Parser<R> responses) {
    public static final Rpc<RangeRequest, RangeResponse> RANGE = of("/etcdserverpb.KV/Range", RangeResponse.parser());
    public static final Rpc<RangeRequest, RangeStreamResponse> RANGE_STREAM =
            of("/etcdserverpb.KV/RangeStream", RangeStreamResponse.parser());
    public static final Rpc<PutRequest, PutResponse> PUT = of("/etcdserverpb.KV/Put", PutResponse.parser());
    public static final Rpc<DeleteRangeRequest, DeleteRangeResponse> DELETE_RANGE =
            of("/etcdserverpb.KV/DeleteRange", DeleteRangeResponse.parser());
    public static final Rpc<TxnRequest, TxnResponse> TXN = of("/etcdserverpb.KV/Txn", TxnResponse.parser());
    public static final Rpc<CompactionRequest, HeaderResponse> COMPACT =
            of("/etcdserverpb.KV/Compact", HeaderResponse.parser());
    public static final Rpc<HealthCheckRequest, HealthCheckResponse> HEALTH_CHECK =
            of("/grpc.health.v1.Health/Check", HealthCheckResponse.parser());
    public static final Rpc<HealthCheckRequest, HealthCheckResponse> HEALTH_WATCH =
            of("/grpc.health.v1.Health/Watch", HealthCheckResponse.parser());
    public static final Rpc<WatchRequest, WatchResponse> WATCH =
            of("/etcdserverpb.Watch/Watch", WatchResponse.parser());
    public static final Rpc<LeaseGrantRequest, LeaseResponse> LEASE_GRANT =
            of("/etcdserverpb.Lease/LeaseGrant", LeaseResponse.parser());
    public static final Rpc<LeaseId, HeaderResponse> LEASE_REVOKE =
            of("/etcdserverpb.Lease/LeaseRevoke", HeaderResponse.parser());
    public static final Rpc<LeaseId, LeaseResponse> LEASE_KEEP_ALIVE =
            of("/etcdserverpb.Lease/LeaseKeepAlive", LeaseResponse.parser());
    public static final Rpc<LeaseTimeToLiveRequest, LeaseTimeToLiveResponse> LEASE_TIME_TO_LIVE =
            of("/etcdserverpb.Lease/LeaseTimeToLive", LeaseTimeToLiveResponse.parser());
    public static final Rpc<EmptyRequest, LeaseLeasesResponse> LEASE_LEASES =
            of("/etcdserverpb.Lease/LeaseLeases", LeaseLeasesResponse.parser());
    public static final Rpc<MemberListRequest, MemberListResponse> MEMBER_LIST =
            of("/etcdserverpb.Cluster/MemberList", MemberListResponse.parser());
    public static final Rpc<EmptyRequest, StatusResponse> STATUS =
            of("/etcdserverpb.Maintenance/Status", StatusResponse.parser());
    public static final Rpc<AlarmRequest, AlarmResponse> ALARM =
            of("/etcdserverpb.Maintenance/Alarm", AlarmResponse.parser());
    public static final Rpc<EmptyRequest, SnapshotResponse> SNAPSHOT =
            of("/etcdserverpb.Maintenance/Snapshot", SnapshotResponse.parser());
    public static final Rpc<HashRequest, HashResponse> HASH =
            of("/etcdserverpb.Maintenance/HashKV", HashResponse.parser());
    public static final Rpc<MoveLeaderRequest, HeaderResponse> MOVE_LEADER =
            of("/etcdserverpb.Maintenance/MoveLeader", HeaderResponse.parser());
    public static final Rpc<EmptyRequest, AuthStatusResponse> AUTH_STATUS =
            of("/etcdserverpb.Auth/AuthStatus", AuthStatusResponse.parser());
    public static final Rpc<EmptyRequest, HeaderResponse> DEFRAGMENT =
            of("/etcdserverpb.Maintenance/Defragment", HeaderResponse.parser());
    public static final Rpc<AuthenticateRequest, AuthenticateResponse> AUTHENTICATE =
            of("/etcdserverpb.Auth/Authenticate", AuthenticateResponse.parser());
    public static final Rpc<LockRequest, LockResponse> LOCK = of("/v3lockpb.Lock/Lock", LockResponse.parser());
    public static final Rpc<UnlockRequest, HeaderResponse> UNLOCK =
            of("/v3lockpb.Lock/Unlock", HeaderResponse.parser());
    public static final Rpc<CampaignRequest, CampaignResponse> CAMPAIGN =
            of("/v3electionpb.Election/Campaign", CampaignResponse.parser());
    public static final Rpc<ProclaimRequest, HeaderResponse> PROCLAIM =
            of("/v3electionpb.Election/Proclaim", HeaderResponse.parser());
    public static final Rpc<LeaderRequest, LeaderResponse> LEADER =
            of("/v3electionpb.Election/Leader", LeaderResponse.parser());
    public static final Rpc<LeaderRequest, LeaderResponse> OBSERVE =
            of("/v3electionpb.Election/Observe", LeaderResponse.parser());
    public static final Rpc<ResignRequest, HeaderResponse> RESIGN =
            of("/v3electionpb.Election/Resign", HeaderResponse.parser());

    public static <Q extends MessageLite, R> Rpc<Q, R> of(String path, Parser<R> responses) {
        return new Rpc<>(AsciiString.cached(path), responses);
    }
}
