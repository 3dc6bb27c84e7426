package io.tenure.api.etcd.service;

import io.tenure.api.etcd.call.EtcdException;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.exchange.Exchange;
import io.tenure.api.etcd.exchange.Rights;
import io.tenure.api.etcd.proto.AlarmMember;
import io.tenure.api.etcd.proto.AlarmRequest;
import io.tenure.api.etcd.proto.AlarmResponse;
import io.tenure.api.etcd.proto.AuthStatusResponse;
import io.tenure.api.etcd.proto.ClusterMember;
import io.tenure.api.etcd.proto.DowngradeInfo;
import io.tenure.api.etcd.proto.HeaderResponse;
import io.tenure.api.etcd.proto.MemberListRequest;
import io.tenure.api.etcd.proto.MemberListResponse;
import io.tenure.api.etcd.proto.MoveLeaderRequest;
import io.tenure.api.etcd.proto.ResponseHeader;
import io.tenure.api.etcd.proto.StatusResponse;
import io.tenure.api.etcd.state.Headers;
import io.tenure.api.etcd.state.LocalNode;
import io.tenure.api.etcd.state.SyncState;
import io.tenure.client.logic.value.Result;
import io.tenure.model.request.Reply;
import io.tenure.model.status.NodeStatus;
import io.tenure.protocol.EtcdMemberIds;
import io.tenure.raft.Member;
import io.tenure.security.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Serves the calls about the cluster. */
final class Maintenance {
    /** etcdctl divides by the size of the database, and etcd's is never less than a page. */
    private static final long DB_BYTES_MIN = 4096;

    /** {@code etcdctl endpoint health} lists the alarms, and must not wait long for a leader that has just died. */
    private static final int ALARM_TIMEOUT_MILLIS = 1_000;

    private final LocalNode node;
    private final Rights rights;
    private final Headers headers;
    private final SyncState sync;
    private final List<Consumer<Boolean>> askers = new ArrayList<>();

    Maintenance(LocalNode node, Rights rights, Headers headers, SyncState sync) {
        this.node = node;
        this.rights = rights;
        this.headers = headers;
        this.sync = sync;
    }

    void status(Exchange exchange) {
        NodeStatus status = node.status();
        long applied = Math.max(0, node.store().appliedIndex());
        long dbBytes = Math.max(DB_BYTES_MIN, node.store().dataBytes());
        ResponseHeader header = headers.newest();
        StatusResponse.Builder response = StatusResponse.newBuilder()
                .setHeader(header)
                .setVersion(EtcdService.VERSION)
                .setStorageVersion(EtcdService.VERSION)
                .setDowngradeInfo(DowngradeInfo.getDefaultInstance())
                .setDbSizeQuota(
                        Math.min(node.store().dataBytesMax(), status.memory().dataBytesMax()))
                .setDbSize(dbBytes)
                .setDbSizeInUse(dbBytes)
                .setRaftIndex(Math.max(status.commitIndex(), applied))
                .setRaftTerm(header.getRaftTerm())
                .setRaftAppliedIndex(applied)
                .setIsLearner(isLearner());
        if (status.leader() == Reply.NO_LEADER) {
            response.addErrors(EtcdException.noLeader().getMessage());
        } else {
            response.setLeader(EtcdMemberIds.of(status.leader()));
        }
        if (sync.isBehind()) {
            response.addErrors(EtcdException.behind().getMessage());
        }
        if (node.isFull()) {
            response.addErrors("memberID:" + header.getMemberId() + " alarm:NOSPACE ");
        }
        exchange.respond(response.build());
    }

    boolean isLearner() {
        Member self = node.cluster().members().current().member(node.cluster().nodeId());
        return self != null && !self.votes();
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
                    .setID(EtcdMemberIds.of(member.id()))
                    .setName("node-" + member.id())
                    .setIsLearner(!member.votes());
            if (rights.allow(caller, Rights.IDENTITY)) {
                listed.addPeerURLs("tenure://" + member.peerAddress());
            }
            Optional.ofNullable(node.etcdAddress(member.id())).ifPresent(each -> listed.addClientURLs(scheme + each));
        }
        return response.build();
    }

    /** An alarm ends by itself, so there is none to disarm. Only the leader knows the member with the least memory. */
    void alarm(AlarmRequest request, Exchange exchange) {
        if (request.getAction() == AlarmRequest.AlarmAction.ACTIVATE) {
            throw new EtcdException(
                    StatusCode.UNIMPLEMENTED, "Tenure raises its alarms by itself; run \"kv health\" to see problems");
        }
        int self = node.cluster().nodeId();
        int leader = node.status().leader();
        if (request.getAction() != AlarmRequest.AlarmAction.GET) {
            exchange.respond(alarms(false, self));
        } else if (node.isFull() || leader == self || leader == Reply.NO_LEADER) {
            exchange.respond(alarms(node.isFull(), self));
        } else {
            Runnable releaseMemory = exchange.call().keepMemory();
            askIfFull(leader, isLeaderFull -> {
                releaseMemory.run();
                exchange.later(0, () -> exchange.respond(alarms(isLeaderFull, leader)));
            });
        }
    }

    /** Any user may list the alarms, so all calls share one question to the leader. */
    private void askIfFull(int leader, Consumer<Boolean> then) {
        askers.add(then);
        if (askers.size() == 1) {
            node.askIfFull(leader, ALARM_TIMEOUT_MILLIS, isLeaderFull -> {
                List<Consumer<Boolean>> waiting = List.copyOf(askers);
                askers.clear();
                waiting.forEach(each -> each.accept(isLeaderFull));
            });
        }
    }

    private AlarmResponse alarms(boolean lacksSpace, int memberId) {
        AlarmResponse.Builder response = AlarmResponse.newBuilder().setHeader(headers.newest());
        if (lacksSpace) {
            response.addAlarmsBuilder().setMemberID(EtcdMemberIds.of(memberId)).setAlarm(AlarmMember.AlarmType.NOSPACE);
        }
        return response.build();
    }

    /**
     * As for a login, authentication counts as enabled for a caller who uses TLS. Strangers learn no revision of keys.
     */
    void authStatus(Exchange exchange) {
        exchange.respond(AuthStatusResponse.newBuilder()
                .setHeader(rights.allow(exchange.caller(), Rights.IDENTITY) ? headers.newest() : headers.at(0))
                .setEnabled(exchange.caller().identity().usesTls())
                .setAuthRevision(Math.max(1, node.access().users().version()))
                .build());
    }

    void moveLeader(MoveLeaderRequest request, Exchange exchange) {
        exchange.require(Rights.ADMIN, () -> {
            Member target = node.cluster().members().current().members().stream()
                    .filter(member -> member.votes() && EtcdMemberIds.of(member.id()) == request.getTargetID())
                    .findAny()
                    .orElseThrow(() -> new EtcdException(StatusCode.FAILED_PRECONDITION, "bad leader transferee"));
            Consumer<Result> then = exchange.onResult(
                    Result.Transferred.class,
                    done -> exchange.respond(HeaderResponse.newBuilder()
                            .setHeader(headers.newest())
                            .build()));
            node.transfer(exchange.caller(), target.id(), result -> {
                if (result instanceof Result.Failed failed && failed.failure() == Result.Failure.NOT_DONE) {
                    // "request timed out" would hide why the leader has stayed.
                    exchange.onFailure(new EtcdException(StatusCode.FAILED_PRECONDITION, failed.reason()));
                }
                then.accept(result);
            });
        });
    }
}
