package io.tenure.api.etcd.service;

import io.tenure.api.etcd.call.EtcdException;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.exchange.Exchange;
import io.tenure.api.etcd.exchange.Rights;
import io.tenure.api.etcd.proto.AlarmRequest;
import io.tenure.api.etcd.proto.ClusterMember;
import io.tenure.api.etcd.proto.HeaderResponse;
import io.tenure.api.etcd.proto.MemberListRequest;
import io.tenure.api.etcd.proto.MemberListResponse;
import io.tenure.api.etcd.proto.StatusResponse;
import io.tenure.api.etcd.state.Headers;
import io.tenure.api.etcd.state.LocalNode;
import io.tenure.api.etcd.state.SyncState;
import io.tenure.model.request.Reply;
import io.tenure.model.status.NodeStatus;
import io.tenure.raft.Member;
import io.tenure.security.Caller;
import java.util.Optional;

/** Serves the calls about the cluster, and refuses those whose job a {@code kv} command does. */
final class Maintenance {
    private final LocalNode node;
    private final Rights rights;
    private final Headers headers;
    private final SyncState sync;

    Maintenance(LocalNode node, Rights rights, Headers headers, SyncState sync) {
        this.node = node;
        this.rights = rights;
        this.headers = headers;
        this.sync = sync;
    }

    boolean isFull() {
        NodeStatus status = node.status();
        return status.disk().isFull()
                || status.disk().isScarce()
                || status.memory().isNearlyFull();
    }

    void status(Exchange exchange) {
        NodeStatus status = node.status();
        Member self = node.cluster().members().current().member(node.cluster().nodeId());
        long applied = Math.max(0, node.store().appliedIndex());
        StatusResponse.Builder response = StatusResponse.newBuilder()
                .setHeader(headers.newest())
                .setVersion(EtcdService.VERSION)
                .setDbSize(node.store().dataBytes())
                .setDbSizeInUse(node.store().dataBytes())
                .setRaftIndex(Math.max(status.commitIndex(), applied))
                .setRaftTerm(Headers.external(status.term()))
                .setRaftAppliedIndex(applied)
                .setIsLearner(self != null && !self.votes());
        if (status.leader() == Reply.NO_LEADER) {
            response.addErrors(EtcdException.noLeader().getMessage());
        } else {
            response.setLeader(Headers.external(status.leader()));
        }
        if (sync.isBehind()) {
            response.addErrors(EtcdException.behind().getMessage());
        }
        exchange.respond(response.build());
    }

    void memberList(MemberListRequest request, Exchange exchange) {
        if (request.getLinearizable()) {
            rights.catchUp(exchange.then(applied -> exchange.respond(members(exchange.caller()))));
        } else {
            exchange.respond(members(exchange.caller()));
        }
    }

    /** The URLs have the caller's own scheme, because during the move to TLS, the nodes accept both. */
    private MemberListResponse members(Caller caller) {
        String scheme = caller.identity().usesTls() ? "https://" : "http://";
        MemberListResponse.Builder response = MemberListResponse.newBuilder().setHeader(headers.at(0));
        for (Member member : node.cluster().members().current().members()) {
            ClusterMember.Builder listed = response.addMembersBuilder()
                    .setID(Headers.external(member.id()))
                    .setName("node-" + member.id())
                    .setIsLearner(!member.votes());
            if (rights.allow(caller, Rights.IDENTITY)) {
                listed.addPeerURLs("tenure://" + member.peerAddress());
            }
            Optional.ofNullable(node.etcdAddress(member.id())).ifPresent(each -> listed.addClientURLs(scheme + each));
        }
        return response.build();
    }

    /** There is never an alarm, so there is none to list or to disarm. */
    void alarm(AlarmRequest request, Exchange exchange) {
        if (request.getAction() == AlarmRequest.AlarmAction.ACTIVATE) {
            throw new EtcdException(
                    StatusCode.UNIMPLEMENTED, "Tenure has no alarms; run \"kv health\" to see problems");
        }
        exchange.respond(HeaderResponse.newBuilder().setHeader(headers.newest()).build());
    }

    static EtcdException refusal(EtcdMethod method) {
        String advice = switch (method) {
            case SNAPSHOT -> "Tenure writes no snapshots for etcd; run \"kv backup\"";
            case HASH -> "Tenure computes no hashes for etcd; run \"kv check\" to compare the replicas";
            case MOVE_LEADER -> "Tenure does not move its leader on this port; run \"kv transfer\"";
            case CHANGE_MEMBERS -> "Tenure does not change its members on this port; run \"kv members\"";
            case ADMINISTER_USERS -> "Tenure does not manage users and roles on this port; run \"kv user\"";
            default -> "Tenure does not serve this method";
        };
        return new EtcdException(StatusCode.UNIMPLEMENTED, advice);
    }
}
