package io.tenure.api.etcd.service;

import com.google.protobuf.Message;
import io.tenure.api.etcd.call.EtcdException;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.proto.MemberRequest;
import io.tenure.protocol.EtcdMemberIds;
import io.tenure.raft.Member;
import java.util.List;
import java.util.Optional;

/** Refuses the methods that the port does not serve, and names the command that does the job. */
final class Refusals {
    private static final String NO_CHANGES = "Tenure does not change its members on this port; ";

    private Refusals() {}

    static EtcdException of(EtcdMethod method, Message request, List<Member> members) {
        String advice = switch (method) {
            case MEMBER_ADD ->
                NO_CHANGES + "start the new node with \"tenure join --conf FILE --cluster "
                        + members.getFirst().clientAddress()
                        + " --peer HOST:PORT --client HOST:PORT\", and then run \"kv members add\" with its ID";
            case MEMBER_REMOVE, MEMBER_PROMOTE, MEMBER_UPDATE ->
                NO_CHANGES + adviceFor(method, (MemberRequest) request, members);
            case ADMINISTER_USERS -> "Tenure does not manage users and roles on this port; run \"kv user\"";
            default -> "Tenure does not serve this method";
        };
        return new EtcdException(StatusCode.UNIMPLEMENTED, advice);
    }

    /** An unknown ID gets no command that changes anything, because {@code kv} might take it for a node's ID. */
    private static String adviceFor(EtcdMethod method, MemberRequest request, List<Member> members) {
        Optional<Integer> node = members.stream()
                .map(Member::id)
                .filter(id -> EtcdMemberIds.of(id) == request.getID())
                .findAny();
        if (node.isEmpty()) {
            return "no member has the ID " + Long.toHexString(request.getID()) + ", so run \"kv members\" to list them";
        }
        String command = switch (method) {
            case MEMBER_REMOVE -> "remove " + node.get();
            case MEMBER_PROMOTE -> "add " + node.get();
            default -> "update " + node.get() + " --peer " + peerAddressIn(request);
        };
        return "for node-" + node.get() + ", run \"kv members " + command + "\"";
    }

    /** The command gets pasted into a shell, so it repeats only a plain address. */
    private static String peerAddressIn(MemberRequest request) {
        String url = request.getPeerURLsCount() == 1 ? request.getPeerURLs(0) : "";
        return url.matches("[a-z]{1,8}://[\\w.:\\[\\]-]{1,255}:[0-9]{1,5}")
                ? url.substring(url.lastIndexOf('/') + 1)
                : "HOST:PORT";
    }
}
