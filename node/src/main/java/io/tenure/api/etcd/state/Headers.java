package io.tenure.api.etcd.state;

import io.tenure.api.etcd.proto.HeaderResponse;
import io.tenure.api.etcd.proto.ResponseHeader;
import io.tenure.protocol.EtcdMemberIds;

/** Builds the headers of responses, and remembers the highest revision that any of them has reported. */
public final class Headers {
    private final LocalNode node;
    private ResponseHeader last = ResponseHeader.getDefaultInstance();
    private long reported;

    public Headers(LocalNode node) {
        this.node = node;
    }

    /** A client may know this revision, so no later response of this port may show an older state. */
    long reported() {
        return reported;
    }

    public ResponseHeader at(long revision) {
        reported = Math.max(reported, revision);
        long term = node.status().term() + 1; // Clients take 0 for "none".
        if (revision != last.getRevision() || term != last.getRaftTerm() || last.getMemberId() == 0) {
            last = ResponseHeader.newBuilder()
                    .setClusterId(node.clusterId())
                    .setMemberId(EtcdMemberIds.of(node.cluster().nodeId()))
                    .setRevision(revision)
                    .setRaftTerm(term)
                    .build();
        }
        return last;
    }

    /** Returns a response that has nothing but a header. */
    public HeaderResponse only(long revision) {
        return HeaderResponse.newBuilder().setHeader(at(revision)).build();
    }

    /** The header of a response that shows no keys. */
    public ResponseHeader newest() {
        return at(Math.max(reported, node.store().appliedIndex()));
    }
}
