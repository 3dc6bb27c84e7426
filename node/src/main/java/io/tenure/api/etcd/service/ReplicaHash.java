package io.tenure.api.etcd.service;

import io.tenure.api.etcd.call.EtcdException;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.exchange.Exchange;
import io.tenure.api.etcd.exchange.Rights;
import io.tenure.api.etcd.proto.HashRequest;
import io.tenure.api.etcd.proto.HashResponse;
import io.tenure.api.etcd.state.Barriers;
import io.tenure.api.etcd.state.Headers;
import io.tenure.api.etcd.state.LocalNode;
import io.tenure.api.etcd.state.PastRevisions;
import io.tenure.api.etcd.state.View;
import io.tenure.client.logic.value.Result;
import io.tenure.kv.store.KeyChange;
import io.tenure.kv.store.Versions;
import io.tenure.protocol.proto.CheckReply;
import io.tenure.protocol.proto.CheckRequest;
import io.tenure.protocol.proto.CheckResult;
import io.tenure.protocol.proto.MemberCheck;
import io.tenure.protocol.proto.StateHash;
import java.util.List;

/** Serves one Hash or HashKV: it runs a consistency check, and reports the hash that this node has had in it. */
final class ReplicaHash {
    private static final int POLL_MILLIS = 50;

    private final LocalNode node;
    private final Barriers barriers;
    private final Headers headers;
    private final long revision;
    private final Exchange exchange;

    ReplicaHash(LocalNode node, Barriers barriers, Headers headers, HashRequest request, Exchange exchange) {
        this.node = node;
        this.barriers = barriers;
        this.headers = headers;
        this.revision = request.getRevision();
        this.exchange = exchange;
    }

    void begin() {
        exchange.require(
                Rights.ADMIN,
                () -> barriers.awaitAll(barriers.unlessFuture(revision, exchange::then, applied -> {
                    requireUnchangedUpTo(applied);
                    poll(CheckRequest.getDefaultInstance());
                })));
    }

    private void poll(CheckRequest request) {
        node.check(exchange.caller(), request, exchange.onResult(Result.Check.class, done -> {
            CheckReply reply = done.reply().getCheck();
            if (reply.hasResult()) {
                respond(reply.getResult());
            } else {
                exchange.later(POLL_MILLIS, () -> poll(reply.getNext()));
            }
        }));
    }

    private void respond(CheckResult result) {
        MemberCheck own = result.getMembersList().stream()
                .filter(member -> member.getNodeId() == node.cluster().nodeId())
                .findAny()
                .orElseGet(() ->
                        MemberCheck.newBuilder().setReason("it is not a member").build());
        StateHash hash = own.getHash();
        if (hash.getState() != StateHash.State.HASHED) {
            throw new EtcdException(StatusCode.FAILED_PRECONDITION, "this node was not checked: " + own.getReason());
        }
        requireUnchangedUpTo(result.getIndex());
        exchange.respond(HashResponse.newBuilder()
                .setHeader(headers.at(result.getIndex()))
                .setHash(31 * (31 * Long.hashCode(hash.getHash()) + Long.hashCode(hash.getKeys()))
                        + Long.hashCode(hash.getExpiringKeys()))
                .setCompactRevision(View.revisionOf(new View(node.store(), result.getIndex()).findCompaction()))
                .setHashRevision(revision > 0 ? revision : result.getIndex())
                .build());
    }

    /** A check hashes only the present, which stands for an earlier revision if no key has changed since. */
    private void requireUnchangedUpTo(long applied) {
        if (revision <= 0) {
            return;
        }
        EtcdException refusal =
                PastRevisions.in(new View(node.store(), applied)).refusal(revision);
        if (refusal != null) {
            throw refusal;
        }
        Versions ring = node.store().versions();
        List<KeyChange> later = ring.from(ring.positionAfter(revision));
        if (!later.isEmpty() && later.get(0).index() <= applied) {
            throw new EtcdException(
                    StatusCode.OUT_OF_RANGE,
                    "keys have changed since revision " + revision
                            + ", and Tenure hashes only the present; run \"kv check\", which compares all members at one revision");
        }
    }
}
